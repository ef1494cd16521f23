// Each copy beside its original, as text, and a link to download it.

import { appendSome, at, say } from "./dom.js";
import { element } from "./service.js";

/** @typedef {{text: string, hidden: string, isCut: boolean}} Preview */
/** @typedef {import("./hash.js").Hashed & {original?: string, previews?: Preview[] | null}} Copy */

const WORD = /([\p{L}\p{N}]+)/u;

/** @type {string[]} */
let addresses = [];

/**
 * @param {string} heading
 * @param {Preview} preview
 * @param {Preview} other Words that it does not have are marked.
 * @returns {HTMLElement}
 */
function side(heading, { text, hidden, isCut }, other) {
  const shared = new Set(`${other.text} ${other.hidden}`.split(WORD));
  const shown = element("pre", { tabIndex: 0, dir: "auto" });
  const whole = hidden.trim() ? `${text}\n\n` : text || say("file-no-text");
  const append = (/** @type {string} */ words) => words.split(WORD).forEach((part, number) => {
    shown.append(number % 2 === 1 && text !== "" && !shared.has(part) ? element("mark", {}, part) : part);
  });
  append(whole);
  if (hidden.trim()) {
    shown.append(element("strong", {}, `${say("file-overlooked")}\n`));
    append(hidden);
  }
  shown.normalize();
  return element("div", {}, element("h2", {}, heading), shown, element("p", { className: "small" }, isCut ? say("file-cut") : ""));
}

/**
 * @param {Copy} copy
 * @returns {HTMLDetailsElement} Its content is made when it is first opened.
 */
function comparison({ path, file, original = path, previews }) {
  const title = path.endsWith(original) ? path : `${original} → ${path}`;
  const details = element("details", {}, element("summary", { dir: "auto" }, title));
  details.addEventListener("toggle", () => {
    // The type keeps a browser from showing the file as a page of this origin.
    const href = URL.createObjectURL(new Blob([file], { type: "application/octet-stream" }));
    addresses.push(href);
    details.append(element("p", {}, element("a", { href, download: path.split("/").pop() }, say("anonymize-download"))));
    if (!previews) return;
    const [before, after] = previews;
    details.append(element("div", { className: "pair" }, side(say("anonymize-before"), before, after), side(say("anonymize-after"), after, before)));
  }, { once: true });
  return details;
}

/** @param {Copy[]} copies */
export function showCopies(copies) {
  for (const address of addresses) URL.revokeObjectURL(address);
  addresses = [];
  at("copies").replaceChildren();
  appendSome(at("copies"), copies, comparison);
  at("copies").querySelectorAll("details").forEach((details, number) => (details.open = number < 2));
}
