// The document view: a toolbar, the document and a side panel. The contractor's editor and the review page add their own controls.

import { letters, rounded } from "./items.js";
import { itemsOf, linesBetween, readOutline } from "./model.js";
import { Pane, titleOf } from "./pane.js";
import { rangeOf, selected } from "./selection.js";
import { button, element, pause, say } from "./ui.js";

/** @typedef {import("./model.js").Mark} Mark */
/**
 * @typedef {object} Options
 * @property {(value: string) => {style: string, title: string, pending?: string}} [describeRow] `pending` is shown over the value.
 * @property {(mark: Mark) => void} [onMark] A highlight was clicked.
 * @property {(content: HTMLElement) => void} [onContent] A chunk or a page has been put on the page.
 * @property {(surface: HTMLElement) => void} [onSurface] An image or a page is shown, or needs a new look.
 */

const SEVERITIES = ["critical", "high", "medium", "low", undefined];
const SELECTED_MAX = 20_000;
const SELECTION_PAUSE_MS = 80;
const CHUNKS_AT_ONCE = 50;
/** @type {import("./model.js").Outline} */
const NOTHING = { sections: [], marks: [], unread: null, isCut: false };

/** @param {Mark} mark */
const nameOf = ({ finding, hidden }) => finding ?? (say(`view-hidden-${hidden}`) || say(`place-${hidden}`) || say("place-other"));

export class Viewer {
  outline = NOTHING;
  /** @type {[number, number] | null} The offsets of the text that was last selected or found. */
  passage = null;
  pane = new Pane((content) => this.restyle(content));
  files = element("select", { id: "view-file", ariaLabel: say("view-file") });
  #parts = element("select", { id: "view-part", ariaLabel: say("view-go-to"), hidden: true });
  #zoom = button(say("view-zoom"), () => (this.#zoom.ariaPressed = `${this.pane.element.classList.toggle("zoomed")}`), { ariaPressed: "false" });
  #notice = element("p", { className: "view-notice", id: "view-notice", role: "status" });
  tools = element("div", { className: "view-tools" }, this.files, this.#parts, this.#zoom);
  text = element("textarea", { id: "view-text", rows: 1, dir: "auto", spellcheck: false });
  actions = element("div", { className: "view-buttons" }, button(say("view-find"), () => this.find(), { id: "view-find" }));
  status = element("p", { className: "small", id: "view-status", role: "status", dir: "auto" });
  /** The findings and hidden content of the open file. */
  legend = element("div", { id: "view-legend" });
  panel = element("div", { className: "view-panel" }, element("div", { className: "view-selection" },
    element("label", { htmlFor: this.text.id }, say("view-select")), this.text, this.actions, this.status));
  #loads = 0;
  /** The slot and the position in it of the highlight that was last revealed. */
  #cursor = [0, -1];

  /**
   * @param {HTMLElement} root
   * @param {Options} options
   */
  constructor(root, options) {
    this.options = options;
    root.classList.add("view");
    root.replaceChildren(this.tools, element("div", { className: "view-main" }, this.#notice, this.pane.element), this.panel);
    for (const content of [this.pane.element, this.legend]) content.dataset.findings = "";
    this.#zoom.hidden = true;
    this.#parts.onchange = () => this.pane.scrollTo(this.pane.element.children[Number(this.#parts.value)], 0);
    this.#parts.onblur = () => (this.#parts.selectedIndex = 0);
    this.text.oninput = () => (this.passage = null);
    this.text.onkeydown = (event) => {
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      this.find();
    };
    this.pane.element.onclick = ({ target }) => {
      const clicked = /** @type {HTMLElement} */ (target).closest("[data-mark]");
      if (clicked && getSelection()?.isCollapsed) options.onMark?.(this.#point([clicked]));
    };
    let timer = 0;
    document.addEventListener("selectionchange", () => {
      clearTimeout(timer);
      timer = setTimeout(() => this.#takeSelection(), SELECTION_PAUSE_MS);
    });
  }

  #takeSelection() {
    const passage = selected(this.pane.element);
    if (passage === null) return;
    this.passage = passage[1] - passage[0] > SELECTED_MAX ? null : passage;
    this.text.value = this.passage ? linesBetween(this.outline, ...passage).join("\n") : "";
    this.status.textContent = this.passage ? "" : say("view-too-long");
  }

  /** @param {(string | Node)[]} notice Shown in place of a file. */
  close(...notice) {
    this.#loads++;
    [this.outline, this.passage, this.pane.element.ariaBusy] = [NOTHING, null, "false"];
    this.pane.show([]);
    this.#describe();
    this.#notice.replaceChildren(...notice);
  }

  /**
   * @param {import("./pixels.js").Source} source
   * @param {boolean} keepsPlace Whether it is another version of the open file.
   * @param {() => void} [onLoad] Called just before it is shown.
   */
  async open(source, keepsPlace, onLoad) {
    if (!keepsPlace) this.close(say("view-loading"));
    const load = ++this.#loads;
    this.pane.element.ariaBusy = "true";
    try {
      const outline = await readOutline(await source.ask([]));
      if (load !== this.#loads) return;
      const restore = this.pane.bookmark();
      onLoad?.();
      [this.outline, this.passage, this.#cursor] = [outline, null, [0, -1]];
      this.#describe();
      await this.pane.show(outline.sections, source);
      if (load === this.#loads) await restore();
      if (load === this.#loads) this.pane.element.ariaBusy = "false";
    } catch (error) {
      const retry = button(say("view-retry"), () => this.open(source, false), { className: "link" });
      if (load === this.#loads) this.close(`${/** @type {Error} */ (error).message} `, retry);
    }
  }

  #describe() {
    const { sections, unread, unreadPart, isCut } = this.outline;
    const isEmpty = sections.every(({ kind }) => kind === "details");
    const cause = unread ? say(`view-cause-${unread}`) || say("view-cause-other") : say("view-empty");
    this.#notice.textContent = isEmpty ? cause : isCut ? say("view-cut") : unread ? say("view-partial", unreadPart ? `(${unreadPart})` : "") : "";
    const parts = sections.map((section, at) => new Option(titleOf(section), `${at}`)).filter(({ text }) => text !== "");
    this.#parts.replaceChildren(Object.assign(new Option(say("view-go-to"), "", true, true), { disabled: true }), ...parts);
    this.#parts.hidden = parts.length < 2;
    this.#zoom.hidden = true;
    const entries = [...Map.groupBy(this.findings(), nameOf)].map(([name, marks]) => {
      const [{ severity }] = marks;
      const entry = button("", () => this.reveal((mark) => marks.includes(mark), true), { className: "view-entry" });
      const tag = element("span", { className: `tag ${severity ?? "concealed"}` }, severity ? say(`severity-${severity}`) : say("view-hidden"));
      entry.append(tag, element("span", severity ? { lang: "en" } : {}, name), element("small", {}, `×${marks.reduce((sum, { count }) => sum + count, 0)}`));
      return entry;
    });
    if (this.outline.marks.some(({ isStandIn, count }) => isStandIn && count > 0)) {
      const entry = button(say("view-is-stand-in"), () => this.reveal(({ isStandIn }) => Boolean(isStandIn), true), { className: "view-entry" });
      entry.dataset.style = "stand-in";
      entries.push(entry);
    }
    this.legend.replaceChildren(...(entries.length > 0 ? [element("h2", {}, say("view-in-file")), ...entries] : []));
  }

  /** @returns {Mark[]} The open file's findings, the most severe first, and then its hidden content. */
  findings() {
    const marks = this.outline.marks.filter(({ row, isStandIn, count }) => row === undefined && !isStandIn && count > 0);
    return marks.sort((one, other) => SEVERITIES.indexOf(one.severity) - SEVERITIES.indexOf(other.severity));
  }

  /** @param {Element} highlight */
  #markOf(highlight) {
    return this.outline.marks[Number(highlight.getAttribute("data-mark"))];
  }

  /** @param {HTMLElement} content Its highlights get the look of the current decisions. */
  restyle(content = this.pane.element) {
    if (!content.isConnected) return;
    /** @type {Element | undefined} */
    let last;
    for (const highlight of content.querySelectorAll("[data-mark]")) {
      const mark = this.#markOf(highlight);
      // On a PDF page, each word has a highlight of its own.
      const runsOn = last !== undefined && this.#markOf(last) === mark && /\s$/.test(last.textContent ?? "");
      last = highlight;
      const standIn = mark.isStandIn ? { style: "stand-in", title: say("view-is-stand-in"), pending: undefined } : undefined;
      const described = mark.row === undefined ? standIn : this.options.describeRow?.(mark.row);
      highlight.setAttribute("data-style", described?.style ?? mark.severity ?? "concealed");
      highlight.setAttribute("title", described?.title ?? nameOf(mark));
      if (described?.pending) highlight.setAttribute("data-pending", runsOn ? "" : described.pending);
      else highlight.removeAttribute("data-pending");
    }
    this.options.onContent?.(content);
    this.#zoom.hidden &&= content.querySelector(".surface") === null;
    for (const surface of content.querySelectorAll(".surface")) this.options.onSurface?.(/** @type {HTMLElement} */ (surface));
  }

  /**
   * Makes an occurrence the current one.
   * @param {Element[]} parts Its highlights; on a PDF page, one for each word.
   * @returns {Mark}
   */
  #point(parts) {
    for (const other of this.pane.element.querySelectorAll(".current")) other.classList.remove("current");
    for (const part of parts) part.classList.add("current");
    const offsets = parts.flatMap((part) => {
      const [span, before] = [part.closest("[data-start]"), new Range()];
      if (span === null) return [];
      before.setStart(span, 0);
      before.setEnd(part, 0);
      const start = Number(span.getAttribute("data-start")) + before.toString().length;
      return [start, start + (part.textContent ?? "").length];
    });
    const mark = this.#markOf(parts[0]);
    if (offsets.length > 0 && mark.row === undefined) {
      this.passage = [offsets[0], offsets[offsets.length - 1]];
      this.text.value = linesBetween(this.outline, ...this.passage).join("\n");
      this.status.textContent = [nameOf(mark), this.placeOf(offsets[0])].filter(Boolean).join(" · ");
    }
    return mark;
  }

  /** Highlights the selected text as decided, until the file is shown again with its new marks. */
  markPassage() {
    if (this.passage) CSS.highlights?.set("decided", new Highlight(rangeOf(this.pane.element, ...this.passage)));
  }

  /** Makes the next `reveal` start at the top. */
  rewind() {
    this.#cursor = [0, -1];
  }

  /**
   * Scrolls to the next occurrence of some marks.
   * @param {(mark: Mark) => boolean} isWanted
   * @param {boolean} wraps Whether the first follows the last.
   * @returns {Promise<boolean>} Whether there is one.
   */
  async reveal(isWanted, wraps) {
    const [{ slots }, { marks }, [from, after]] = [this.pane, this.outline, this.#cursor];
    for (const [number, slot] of slots.entries()) {
      if (number < from || !slot.chunks.some((chunk) => chunk.marks.some((mark) => isWanted(marks[mark])))) continue;
      await this.pane.reach(slot);
      if (slots !== this.pane.slots) return true;
      const all = [...slot.element.querySelectorAll("[data-mark]")];
      const first = all.findIndex((it, at) => (number > from || at > after) && isWanted(this.#markOf(it)));
      if (first < 0) continue;
      const runsOn = (/** @type {number} */ at) => all[at].matches("mark") && /\s$/.test(all[at].textContent ?? "") && at + 1 < all.length;
      let last = first;
      while (slot.section.page && runsOn(last)) last++;
      this.#cursor = [number, last];
      this.#point(all.slice(first, last + 1));
      this.pane.scrollTo(all[first], 0.3);
      return true;
    }
    this.rewind();
    return wraps && this.reveal(isWanted, false);
  }

  /**
   * @param {string} text
   * @returns {Promise<string[]>} The stored numbers that the open file's cells show as this text, or else the text.
   */
  async asStored(text) {
    const found = new Set();
    const sheets = this.outline.sections.filter(({ kind }) => kind === "sheet" && /\d/.test(text));
    for (const [number, chunk] of sheets.flatMap(({ chunks }) => chunks).entries()) {
      if (number % CHUNKS_AT_ONCE === CHUNKS_AT_ONCE - 1) await pause();
      for (const item of itemsOf(chunk)) if (rounded(item.text) === text || item.displayed === text) found.add(item.text);
    }
    return found.size > 0 ? [...found] : [text];
  }

  /**
   * Finds the typed text after the last passage. The browser's own search sees only the chunks that are on the page.
   * @returns {Promise<boolean>}
   */
  async find() {
    const [text] = await this.asStored(this.text.value.trim());
    const words = text.split(/\s+/).filter(Boolean).map((word) => word.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&"));
    if (words.length === 0) return false;
    const [pattern, { slots }] = [new RegExp(words.join("\\s*"), "giu"), this.pane];
    for (const from of new Set([this.passage?.[1] ?? 0, 0])) {
      for (const [number, slot] of slots.entries()) {
        if (number % CHUNKS_AT_ONCE === CHUNKS_AT_ONCE - 1) await pause();
        if (slots !== this.pane.slots) return false;
        const start = slot.chunks[0]?.start ?? 0;
        pattern.lastIndex = Math.max(from - start, 0);
        const found = pattern.exec(slot.chunks.flatMap(itemsOf).map(({ text }) => text).join(""));
        if (found === null) continue;
        await this.pane.reach(slot);
        this.passage = [start + found.index, start + pattern.lastIndex];
        const range = rangeOf(slot.element, ...this.passage);
        CSS.highlights?.set("found", new Highlight(range));
        this.pane.scrollTo(range, 0.3);
        this.status.textContent = titleOf(slot.section);
        return true;
      }
    }
    this.status.textContent = say("view-not-found");
    return false;
  }

  /**
   * @param {number} offset
   * @returns {string} Its page, slide, cell or line. Names of sheets and entries are left out, because they are content.
   */
  placeOf(offset) {
    const section = this.outline.sections.findLast(({ chunks }) => chunks[0]?.start <= offset);
    const chunk = section?.chunks.findLast(({ start }) => start <= offset);
    if (!section || !chunk) return "";
    const [row, column] = itemsOf(chunk).findLast(({ start }) => start <= offset)?.cell ?? [0, 0];
    if (section.kind === "sheet") return say("place-cell", letters(column) + row);
    return section.kind === "code" ? say("place-line", row) : titleOf({ ...section, path: [] });
  }
}
