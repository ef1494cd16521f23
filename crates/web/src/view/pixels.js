// Fetches and paints the images and pages that are near the visible part of the view.

import { unframe } from "./model.js";
import { pause, say } from "./ui.js";

/** @typedef {[string, number]} Target The ID of an image or a PDF file, and the page. */
/**
 * @typedef {object} Source Where one file's view comes from.
 * @property {(render: Target[]) => Promise<Blob>} ask Without targets, it gives the outline.
 * @property {number} pagesAtOnce More than one where each request has to carry the file.
 */

const CACHED = 48;
/** Finding an image takes a reading of its whole file, so several are asked for together. */
const IMAGES_AT_ONCE = 6;

export class Painter {
  /** @type {Map<string, Blob>} PNG files. An ID is a hash of the content, so no entry goes stale. */
  #cache = new Map();
  /** @type {Map<HTMLCanvasElement, {source: Source, target: Target, isPage: boolean}>} */
  #waiting = new Map();
  #isRunning = false;

  /** @param {HTMLElement} viewport */
  constructor(viewport) {
    this.viewport = viewport;
  }

  /**
   * @param {HTMLCanvasElement} canvas
   * @param {Source} source
   * @param {Target} target
   * @param {boolean} isPage
   */
  async paint(canvas, source, target, isPage) {
    this.#waiting.set(canvas, { source, target, isPage });
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (this.#waiting.size > 0) {
      await pause();
      await this.#next();
    }
    this.#isRunning = false;
  }

  async #next() {
    for (const canvas of this.#waiting.keys()) if (!canvas.isConnected) this.#waiting.delete(canvas);
    const middle = (/** @type {Element} */ it) => it.getBoundingClientRect().top + it.clientHeight / 2;
    const distance = (/** @type {Element} */ canvas) => Math.abs(middle(canvas) - middle(this.viewport));
    const nearest = [...this.#waiting].sort(([one], [other]) => distance(one) - distance(other));
    if (nearest.length === 0) return;
    const [[, { source, isPage }]] = nearest;
    const batch = nearest.filter(([, it]) => it.source === source).slice(0, isPage ? source.pagesAtOnce : IMAGES_AT_ONCE);
    const problem = await this.#fetch(source, batch.map(([, { target }]) => target)).then(() => "", (error) => error.message);
    for (const [canvas, { target }] of batch) {
      this.#waiting.delete(canvas);
      const image = await createImageBitmap(this.#cache.get(`${target}`) ?? new Blob()).catch(() => null);
      canvas.parentElement?.setAttribute(image ? "data-painted" : "data-failed", image ? "" : problem || say("view-no-pixels"));
      if (image) Object.assign(canvas, { width: image.width, height: image.height }).getContext("bitmaprenderer")?.transferFromImageBitmap(image);
    }
    for (const key of [...this.#cache.keys()].slice(0, -CACHED)) this.#cache.delete(key);
  }

  /**
   * @param {Source} source
   * @param {Target[]} targets
   */
  async #fetch(source, targets) {
    const missing = targets.filter((target) => !this.#cache.has(`${target}`));
    if (missing.length === 0) return;
    const { head: sizes, take } = await unframe(await source.ask(missing));
    missing.forEach((target, at) => sizes[at] > 0 && this.#cache.set(`${target}`, take(sizes[at])));
  }
}
