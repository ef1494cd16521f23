// Whether the files to submit still match what was chosen and decided, and what they are waiting for.

import { endClientName, partyName } from "./answers.js";
import { fitting, originals } from "./choose.js";
import { draft, isOnDevice, start, stored } from "./draft.js";

/**
 * A row of the plan. Rows and their list are replaced, never changed, so that earlier lists can be restored.
 * @typedef {object} Row
 * @property {string} kind
 * @property {string} value
 * @property {number} count
 * @property {string} action
 * @property {string} stand_in
 * @property {string} reason
 * @property {string} context
 * @property {string} [party]
 * @property {boolean} [is_suggestion]
 * @property {string | null} [group] Why it is listed, if it stays without a decision.
 * @property {boolean} [isDecided] Whether the contractor has decided about it.
 * @property {"contractor" | "reviewer" | "second-pass"} [addedBy]
 * @property {string} [place] Where a passage was quoted.
 * @property {string} [proposal] The stand-in of a suggestion, should it be accepted.
 * @property {string} [column] The column whose suggestions are decided together with it.
 */
/** @typedef {import("./hash.js").Hashed & {original?: string, isUnchanged?: boolean, unread?: string[], remains?: Remains | null}} Copy */
/** @typedef {{values: string[], named: string[], standIns: string[]}} Remains The IDs of the rows that a copy has. */
/** @typedef {{part: string, name: string, reason: string, isFile: boolean, lang?: string}} Refused */
/**
 * @typedef {object} Prepared The files to submit, and what is known about them.
 * @property {string} inputs What they were made from; see `inputs`.
 * @property {string | null} decisions See `decisions`; null for files that the command-line tool scanned.
 * @property {string} title
 * @property {Copy[]} files
 * @property {import("./hash.js").FileList[]} lists One for each role that has files.
 * @property {import("./task.js").Task | null} [task]
 * @property {string} report
 * @property {import("./removals.js").Removals} removals
 * @property {import("./draft.js").Draft["done"]} [done] The same for each file.
 * @property {Record<string, string>} kept Blocking findings that the plan keeps by default, with its reasons.
 * @property {string[]} settled
 * @property {Record<string, string>} values What the report masks, by finding.
 * @property {Refused[]} refused
 * @property {{path: string[], message: string}[]} notes
 * @property {Map<string, import("./findings.js").Place[]>} [places] By the value of a row.
 * @property {Record<string, string>} [thumbnails] PNG files in base64, by the value of an image's row.
 * @property {string} [surveyed] What the plan was last counted for; see `searchKey`.
 * @property {Blob} [plan] As a file for the command-line tool.
 * @property {boolean} [hasOtherStandIns] Whether some files were anonymized with a plan that this browser lacks.
 * @property {number} [unlisted] Items for which the plan had no room.
 * @property {string[]} [notFound] The listed names that occur in no form.
 * @property {string} [coverage] How much the name model read.
 */
/**
 * @typedef {object} SecondPass
 * @property {{ocr: string | null, readings: object, names: object}} [found]
 * @property {string} [coverage]
 * @property {string} [inputs] For which the model has read the copies.
 * @property {string} [skipped] Inputs for which the contractor went on without it.
 * @property {string[]} [sent] Hashes of the copies that the service has read.
 */

export const ROLES = ["request", "deliverable"];

/** @param {string} part */
export const roleOf = (part) => (part === "deliverable" ? part : "request");
/** @param {{part: string, name: string}} file */
export const keyOf = ({ part, name }) => `${part}/${name}`;
/** @param {Row} row As `Row::id` in the anonymizer. */
export const idOf = ({ kind, value, place = "" }) => (kind === "passage" ? `${value}\n${place}` : value);
export const title = () => draft.replies.title?.[0] ?? "";
/** @param {Row} row The name of the original in which a passage was quoted; empty if it applies to all. */
export const fileOf = ({ place = "" }) => place.replace(/\|[^|]*\|[^|]*$/, "").trim();

/** @returns {string} The typed names, each under the heading of its role. */
export function denyList() {
  const sections = Object.entries({ client: `${draft.names}\n${endClientName()}`, ...draft.roles }).filter(([, names]) => names.trim() !== "");
  return sections.map(([heading, names]) => `[${heading}]\n${names.trim()}`).join("\n");
}

/** @returns {string} Changes whenever the files have to be read again. */
export function inputs() {
  const chosen = originals();
  const fits = fitting(chosen);
  const files = chosen.filter(({ file }) => fits.has(file)).map((one) => [keyOf(one), one.file.size, one.file.lastModified]);
  return JSON.stringify([files, stored.tooLarge, draft.request, draft.criteria, draft.promptFiles, title(), partyName(draft.replies), denyList(), isOnDevice(), start.allowsOriginals]);
}

/** @param {Row} row */
export const lacksStandIn = (row) => row.action === "replace" && row.kind !== "image" && row.stand_in === "";

/** @type {WeakMap<Row[], string>} */
const summaries = new WeakMap();

/** @returns {string} Changes whenever the copies have to be made again. */
export function decisions() {
  const { rows, refused } = draft;
  if (!summaries.has(rows)) summaries.set(rows, JSON.stringify(rows.map((row) => [idOf(row), row.action, row.stand_in, row.party])));
  return summaries.get(rows) + JSON.stringify(Object.keys(refused).filter((key) => refused[key] === "unchanged"));
}

/**
 * @param {Row[]} rows
 * @returns {string} Changes whenever the files have to be searched again, for counts and highlights.
 */
export function searchKey(rows) {
  const key = (/** @type {Row} */ { kind, value, party, action }) => (kind === "image" ? value : [kind, value, party, action === "keep"]);
  return JSON.stringify(rows.filter(({ kind }) => kind !== "area").map(key));
}

/** @returns {Prepared | null} The files to submit, unless something has changed since they were made. */
export function current() {
  const { prepared } = stored;
  return prepared?.inputs === inputs() && (prepared.decisions === null || prepared.decisions === decisions()) ? prepared : null;
}

/**
 * @param {Row} row
 * @returns {boolean} Whether no copy may leave before it is settled: an image or a listed name that stays only by default,
 *   a decision that did not take effect, any undecided item if the program requires decisions, or a box whose file has been replaced by another version.
 */
export function isBlocking({ kind, action, count, context, group, is_suggestion: isSuggestion }) {
  if (kind === "area") return count === 0 && Boolean(stored.prepared?.files.some(({ original }) => original === context));
  return (kind === "image" || group === "named" || group === "unapplied" || start.requiresDecisions) && action === "keep" && count > 0 && Boolean(isSuggestion);
}

/**
 * @param {Prepared} prepared
 * @returns {Copy[]} The copies that the second pass still has to read.
 */
export function unchecked(prepared) {
  const { inputs: checked, skipped, sent = [] } = stored.secondPass ?? {};
  if (!isOnDevice() || prepared.decisions === null || skipped === prepared.inputs) return [];
  const needsModel = start.hasModel && checked !== prepared.inputs;
  const needsOcr = (/** @type {Copy} */ { unread, digest }) => start.hasOcr && Boolean(unread?.length) && !sent.includes(digest);
  return prepared.files.filter((copy) => !copy.isUnchanged && (needsModel || needsOcr(copy)));
}

/**
 * @param {Prepared} prepared
 * @returns {string | null} What the `redaction-check` says of the originals; null if this page cannot know.
 */
export function originalsOf(prepared) {
  if (draft.hasUploaded || prepared.files.some(({ isUnchanged }) => isUnchanged)) return "uploaded";
  return prepared.decisions === null ? null : "not-uploaded";
}
