// Converts between the browser's selection and offsets in the document's text.

/** Letters and digits of scripts that put spaces between words. */
const IN_WORD = /[\p{Script=Latin}\p{Script=Cyrillic}\p{Script=Greek}\p{M}\d]/u;

/** @param {HTMLElement} root */
const spansOf = (root) => /** @type {HTMLElement[]} */ ([...root.querySelectorAll("[data-start]")]);

/**
 * @param {HTMLElement} span
 * @param {Node} node
 * @param {number} offset
 * @param {number} step -1 for the start of a selection, 1 for its end.
 * @returns {number} The offset of a boundary, moved outwards to the edge of its word.
 */
function offsetOf(span, node, offset, step) {
  const [text, before] = [span.textContent ?? "", new Range()];
  before.selectNodeContents(span);
  if (span.contains(node)) before.setEnd(node, offset);
  let at = span.contains(node) || step > 0 ? before.toString().length : 0;
  if (span.dataset.length) return Number(span.dataset.start) + ((step > 0 ? at > 0 : at === text.length) ? Number(span.dataset.length) : 0);
  while (IN_WORD.test(text[at - 1] ?? "") && IN_WORD.test(text[at] ?? "")) at += step;
  return Number(span.dataset.start) + at;
}

/**
 * @param {HTMLElement} root
 * @returns {[number, number] | null}
 */
export function selected(root) {
  const selection = getSelection();
  if (!selection || selection.isCollapsed || !root.contains(selection.anchorNode)) return null;
  const range = selection.getRangeAt(0);
  const spans = spansOf(root).filter((span) => range.intersectsNode(span));
  if (spans.length === 0) return null;
  return [offsetOf(spans[0], range.startContainer, range.startOffset, -1), offsetOf(spans[spans.length - 1], range.endContainer, range.endOffset, 1)];
}

/**
 * @param {HTMLElement} root
 * @param {number} start
 * @param {number} end
 * @returns {Range} As much of the text as is on the page.
 */
export function rangeOf(root, start, end) {
  const range = new Range();
  for (const span of spansOf(root)) {
    const walker = document.createTreeWalker(span, NodeFilter.SHOW_TEXT);
    for (let at = Number(span.dataset.start); at < end && walker.nextNode(); ) {
      const node = /** @type {Text} */ (walker.currentNode);
      if (range.collapsed && start < at + node.length) range.setStart(node, Math.max(start - at, 0));
      if (start < at + node.length) range.setEnd(node, Math.min(end - at, node.length));
      at += node.length;
    }
  }
  return range;
}
