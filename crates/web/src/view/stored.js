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
 * @param {StoredFile} file
 * @param {string} comment
 * @returns {[number, number][]}
 */
export function referencesTo({ role, path }, comment) {
  const found = comment.split(`[${role}/${path} #`).slice(1).map((rest) => /^(\d+)-(\d+)\]/.exec(rest));
  return found.filter((it) => it !== null).map(([, start, end]) => [Number(start), Number(end)]);
}

/**
 * @param {string} submission
 * @param {StoredFile[]} files
 * @param {string} comment
 * @returns {Promise<string[]>} The text of the passages that a reviewer's comment refers to.
 */
export async function passagesIn(submission, files, comment) {
  const lines = [];
  for (const file of files.filter((it) => referencesTo(it, comment).length > 0)) {
    const outline = await readOutline(await sourceOf(submission, file).ask([]));
    lines.push(...referencesTo(file, comment).flatMap((passage) => linesBetween(outline, ...passage)));
  }
  return lines;
}
