// The view of a submitted file, and references to passages in it. A reference has offsets and no quotation, so a review
// holds nothing of a file that may later be erased.

import { linesBetween, readOutline } from "./model.js";
import { say } from "./ui.js";

/** @typedef {{role: string, path: string, sha256: string}} StoredFile */

/**
 * @param {string} submission
 * @param {StoredFile} file
 * @returns {import("./pixels.js").Source}
 */
export function sourceOf(submission, { sha256 }) {
  const ask = async (/** @type {import("./pixels.js").Target[]} */ targets) => {
    const query = targets.length > 0 ? `?render=${encodeURIComponent(JSON.stringify(targets))}` : "";
    const url = `/review/${submission}/files/${sha256}/view${query}`;
    const response = await fetch(url, { redirect: "manual", headers: { accept: "application/json" } }).catch(() => null);
    if (response?.ok) return response.blob();
    const problem = await response?.json().catch(() => null);
    throw new Error(problem?.detail ?? (response?.type === "opaqueredirect" ? say("view-signed-out") : say("view-offline")));
  };
  return { ask, pagesAtOnce: 1 };
}

/**
 * @param {StoredFile} file
 * @param {[number, number]} passage
 * @param {string} place
 * @returns {string} Such as `[deliverable/memo.pdf #120-135] Page 2`.
 */
export function reference({ role, path }, [start, end], place) {
  return `[${role}/${path} #${start}-${end}] ${place}`.trim();
}

/**
 * @param {string} submission
 * @param {StoredFile[]} files
 * @param {string} comment
 * @returns {Promise<string[]>} The text of the passages that a reviewer's comment refers to.
 */
export async function passagesIn(submission, files, comment) {
  const lines = [];
  const references = comment.matchAll(/\[((?:request|deliverable)\/.+?) #(\d+)-(\d+)\]/g);
  for (const [name, own] of Map.groupBy(references, (found) => found[1])) {
    const file = files.find(({ role, path }) => `${role}/${path}` === name);
    if (file === undefined) continue;
    const outline = await readOutline(await sourceOf(submission, file).ask([]));
    lines.push(...own.flatMap(([, , start, end]) => linesBetween(outline, Number(start), Number(end))));
  }
  return lines;
}
