// The scrolling document. Each chunk or page has a slot, which holds elements only while it is near the visible part.

import { columnHeadings, marked, render, sheetWidth } from "./items.js";
import { itemsOf } from "./model.js";
import { Painter } from "./pixels.js";
import { element, pause, say } from "./ui.js";

/** @typedef {import("./model.js").Section} Section */
/**
 * @typedef {object} Slot
 * @property {HTMLElement} element
 * @property {Section} section
 * @property {import("./model.js").Chunk[]} chunks
 * @property {Promise<void>} [filled]
 * @property {boolean} [isNear]
 */

const LINE_EM = 1.75;
const SECTIONS_AT_ONCE = 100;

/**
 * @param {Section} section
 * @returns {string}
 */
export function titleOf({ kind, path, name, number }) {
  const isNumbered = kind === "page" || kind === "slide" || name !== "";
  return [...path, isNumbered ? say(`place-${kind}`, name || number) : say(`view-section-${kind}`)].filter(Boolean).join(" › ");
}

export class Pane {
  element = element("div", { className: "view-pane", id: "view-pane", tabIndex: 0, role: "region", ariaLabel: say("view-document") });
  /** @type {Slot[]} */
  slots = [];
  /** @type {Map<Element, Slot>} */
  #slotOf = new Map();
  /** @type {import("./pixels.js").Source | undefined} */
  #source;
  #painter = new Painter(this.element);
  #isFilling = false;
  #observer = new IntersectionObserver((entries) => {
    for (const { target, isIntersecting } of entries) Object.assign(this.#slotOf.get(target) ?? {}, { isNear: isIntersecting });
    this.#follow();
  }, { root: this.element, rootMargin: "50% 10000%" });

  /** @param {(content: HTMLElement) => void} decorate Called with each slot's new content. */
  constructor(decorate) {
    this.decorate = decorate;
  }

  /**
   * @param {Section[]} sections
   * @param {import("./pixels.js").Source} [source]
   */
  async show(sections, source) {
    this.#observer.disconnect();
    this.#slotOf.clear();
    this.#source = source;
    this.slots = [];
    const { slots } = this;
    this.element.replaceChildren();
    this.element.scrollTo(0, 0);
    for (const [at, section] of sections.entries()) {
      if (at > 0 && at % SECTIONS_AT_ONCE === 0) await pause();
      if (slots !== this.slots) return;
      this.element.append(this.#section(section));
    }
  }

  /** @param {Section} section */
  #section(section) {
    const { kind, page, chunks } = section;
    const title = titleOf(section);
    const body = element("div", { className: `view-${kind}` }, ...(kind === "sheet" ? [element("div", { className: "view-columns" })] : []));
    if (kind === "sheet") body.style.width = sheetWidth(section);
    for (const own of page ? [chunks] : chunks.map((chunk) => [chunk])) {
      const slot = { element: body.appendChild(element("div", { className: "slot" })), section, chunks: own };
      if (page) slot.element.style.aspectRatio = `${page[1]} / ${page[2]}`;
      else slot.element.style.height = `${own[0].lines * LINE_EM}em`;
      this.slots.push(slot);
      this.#slotOf.set(slot.element, slot);
      this.#observer.observe(slot.element);
    }
    return element("div", { className: "view-section" }, ...(title ? [element("h2", { dir: "auto" }, title)] : []), body);
  }

  /** Fills the near slots, one in each frame, and empties the others. */
  async #follow() {
    if (this.#isFilling) return;
    this.#isFilling = true;
    for (let slot; (slot = this.slots.find(({ isNear, filled }) => isNear && !filled)); await pause()) {
      this.#emptyFar();
      await this.fill(slot);
    }
    this.#isFilling = false;
  }

  #emptyFar() {
    const isInUse = (/** @type {HTMLElement} */ it) => it.contains(document.activeElement) || it.contains(getSelection()?.anchorNode ?? null);
    const far = this.slots.filter((slot) => slot.filled && !slot.isNear && !isInUse(slot.element));
    const heights = far.map((slot) => slot.element.getBoundingClientRect().height);
    far.forEach((slot, at) => {
      if (!slot.section.page) slot.element.style.height = `${heights[at]}px`;
      slot.element.replaceChildren();
      slot.filled = undefined;
    });
  }

  /**
   * @param {import("./pixels.js").Target} target
   * @param {string} label
   * @param {boolean} isPage
   */
  #surface(target, label, isPage) {
    const canvas = element("canvas", { role: "img", ariaLabel: label });
    const surface = element("div", { className: "surface" }, canvas);
    surface.dataset.target = target.join(" page ");
    if (this.#source) this.#painter.paint(canvas, this.#source, target, isPage);
    return surface;
  }

  /** @param {import("./model.js").Item} item */
  #figure({ image = "", label, mark, isEditable }) {
    const surface = marked(this.#surface([image, 1], label ?? say("view-image"), false), mark);
    surface.toggleAttribute("data-editable", isEditable === true);
    return element("figure", {}, surface, ...(label ? [element("figcaption", { dir: "auto" }, label)] : []));
  }

  /** @param {Slot} slot */
  fill(slot) {
    return (slot.filled ??= this.#render(slot));
  }

  /** @param {Slot} slot */
  async #render({ element: holder, section, chunks }) {
    const { page, number } = section;
    const content = page ? holder.appendChild(this.#surface([page[0], number], titleOf(section), true)) : holder;
    content.toggleAttribute("data-editable", page !== undefined);
    holder.parentElement?.querySelector(".view-columns:empty")?.append(columnHeadings(section));
    for (const [at, chunk] of chunks.entries()) {
      if (at > 0) await pause();
      content.append(...render(section, itemsOf(chunk), (item) => this.#figure(item)));
    }
    holder.style.height = "";
    this.decorate(holder);
  }

  /** @param {Slot} slot Scrolls to it, unless it is near, and waits for its content. */
  async reach(slot) {
    if (!slot.isNear) this.scrollTo(slot.element, 0);
    slot.isNear = true;
    await this.fill(slot);
  }

  /**
   * Scrolls the pane, but not the page around it.
   * @param {Element | Range} target
   * @param {number} share How far down the pane the target's top is to be.
   */
  scrollTo(target, share) {
    const [own, { top, left, right }] = [this.element.getBoundingClientRect(), target.getBoundingClientRect()];
    const isBeside = left < own.left || (right > own.right && right - left < own.width);
    this.element.scrollBy(isBeside ? left - own.left - own.width / 5 : 0, top - own.top - share * own.height);
  }

  /** @returns {() => Promise<void>} Scrolls another version of the same file to the place that is visible now. */
  bookmark() {
    const [{ top, height }, { scrollLeft, scrollTop }] = [this.element.getBoundingClientRect(), this.element];
    const first = this.slots.find((slot) => slot.element.getBoundingClientRect().bottom > top);
    if (first === undefined || scrollTop + scrollLeft === 0) return async () => {};
    const alike = () => this.slots.filter(({ section }) => section.kind === first.section.kind);
    const [position, share] = [alike().indexOf(first), (first.element.getBoundingClientRect().top - top) / height];
    return async () => {
      const slot = alike()[position] ?? alike().at(-1);
      if (slot === undefined) return;
      await this.reach(slot);
      this.scrollTo(slot.element, share);
      this.element.scrollLeft = scrollLeft;
    };
  }
}
