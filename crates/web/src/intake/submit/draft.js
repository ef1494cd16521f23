// The draft: everything that was typed or chosen. It stays in this browser's database until the submission is in the log.

import { at } from "./dom.js";
import { form, inStore, isEmptied, sending, thumbprint } from "./service.js";

/** @typedef {Record<string, string[]>} Replies Answers by question ID. */
/** @typedef {{role: string, path: string, size: number, type: string, sha256: string, url?: string}} EarlierFile */
/**
 * @typedef {object} Draft
 * @property {string} id
 * @property {string} thumbprint
 * @property {string} page
 * @property {string} submission
 * @property {number} changed
 * @property {boolean} isSent Whether the log may have its statements.
 * @property {number | null} [amends] The version that it was last sent to replace.
 * @property {Record<string, string>} [renamed] The paths of submitted copies, by the keys of their originals.
 * @property {Replies} replies
 * @property {string} request The pasted task request.
 * @property {string} [criteria] The typed rubric.
 * @property {string[]} [promptFiles] The names of the files that the contractor said are the instructions.
 * @property {string} names Client names, as typed.
 * @property {Record<string, string>} [roles] The other names, by their heading in a deny list.
 * @property {import("./state.js").Row[]} rows The anonymization plan.
 * @property {Record<string, import("./removals.js").Removals>} [done] What was removed from the earlier version's files, by size and path.
 * @property {Record<string, string>} reasons Why findings are kept.
 * @property {Record<string, string>} refused What to do with each file that could not be anonymized.
 * @property {boolean} [hasUploaded] Whether originals have been sent to the service.
 * @property {boolean} [usesService] Whether the contractor chose that because the module did not run.
 * @property {string[]} visited IDs of steps.
 */
/**
 * @typedef {object} Stored The large part of a draft, which is written only when it changes.
 * @property {Record<string, [string, File | null][]>} [parts] Chosen files by part; null for one that is too large to keep.
 * @property {(string | number)[][]} [tooLarge] Identifies the chosen files that a reload does not keep.
 * @property {import("./state.js").SecondPass} [secondPass]
 * @property {import("./state.js").Prepared | null} [prepared]
 * @property {Record<string, import("./reader.js").Reading>} [readings] By the key of an original.
 * @property {string[]} [recognized] The hashes of the earlier version's files for which the second reader gave a guess.
 * @property {import("./reader.js").Passage[]} [passages] The second reader's, until the plan has them.
 */

/**
 * @type {{
 *   earlier: {submission: string, version: number | null, replies: Replies, reasons: Record<string, string>, files: EarlierFile[]} | null,
 *   handed: {submission: string, revision: string, title: string | null, occupation: string | null, files: EarlierFile[]} | null,
 *   remembered: {profile: Replies, employers: Replies[]}, blocking: string[], harmless: string[],
 *   module: {wasm: string, sha256: string, script: string, rules: string} | null,
 *   signer: string | null, allowsOriginals: boolean, hasModel: boolean, hasOcr: boolean,
 *   reader: string | null, requiresDecisions: boolean, requiresApproval: boolean, hasExclusions: boolean,
 * }}
 */
export const start = JSON.parse(form.dataset.start);
const here = location.pathname + (start.handed?.revision ?? "");

// A page that is being reloaded releases its lock within this time.
const LOCK_WAIT_MS = 500;

/**
 * Locks a draft for as long as this page is open, so that two tabs never share one.
 * @param {string} id
 * @returns {Promise<boolean>}
 */
function claim(id) {
  return new Promise((resolve) => {
    const hold = () => new Promise(() => resolve(true));
    navigator.locks.request(`draft ${id}`, { signal: AbortSignal.timeout(LOCK_WAIT_MS) }, hold).catch(() => resolve(false));
  });
}

/**
 * @param {string} store
 * @param {(records: IDBObjectStore) => IDBRequest} action
 * @returns {Promise<any>} Undefined if the browser refuses, as it may in private windows or on a full disk.
 */
function access(store, action) {
  return inStore(store, "readwrite", action).catch(() => undefined);
}

/** @param {string} id */
async function remove(id) {
  for (const store of ["drafts", "chosen"]) await access(store, (records) => records.delete(id));
}

/**
 * A draft whose receipts were lost is done. One that is partly in the log is finished as an amendment, where new files cannot replace it by accident.
 * @param {Draft} found
 * @returns {Promise<boolean>}
 */
async function belongsHere(found) {
  const { page, submission, isSent } = found;
  if (start.earlier !== null) {
    const { submission: amended, version } = start.earlier;
    return submission === amended && !(isSent && version !== null && version !== found.amends && (await retire(found)));
  }
  if (page !== here) return false;
  if (!isSent) return true;
  const response = await fetch(`/api/v1/submissions/${submission}`).catch(() => null);
  if (response?.status === 404) return true;
  const isWhole = (await response?.json().catch(() => null))?.missing?.length === 0;
  const notice = at(isWhole ? "received" : "unfinished");
  notice.hidden = false;
  notice.querySelector("a")?.setAttribute("href", `/submissions/${submission}${isWhole ? "" : "/amend"}`);
  if (isWhole) await retire(found);
  return false;
}

/**
 * @param {Draft} logged Only its plan is kept.
 * @returns {Promise<boolean>} False if another tab has it open.
 */
async function retire(logged) {
  if (!(await claim(logged.id))) return false;
  await keepPlan(logged, await access("chosen", (records) => records.get(logged.id)));
  await remove(logged.id);
  return true;
}

/** @returns {Promise<Draft | undefined>} */
async function restore() {
  /** @type {Draft[]} */
  const drafts = (await access("drafts", (records) => records.getAll())) ?? [];
  const oldest = Date.now() - 1000 * Number(form.dataset.keptSeconds);
  const isUsable = (/** @type {Draft} */ found) => found.changed >= oldest && found.replies !== undefined;
  for (const found of drafts) if (!isUsable(found)) await remove(found.id);
  const rank = (/** @type {Draft} */ found) => (location.search.includes(found.id) ? Infinity : found.changed);
  for (const found of drafts.filter(isUsable).sort((one, other) => rank(other) - rank(one))) {
    if (found.thumbprint === thumbprint && (await belongsHere(found)) && (await claim(found.id))) return found;
  }
}

const restored = await restore();
/** @type {Draft} */
export const draft = restored ?? {
  id: crypto.randomUUID(), thumbprint, page: here, submission: (start.earlier ?? start.handed)?.submission ?? crypto.randomUUID(),
  changed: 0, isSent: false, replies: { ...start.remembered.profile, ...start.earlier?.replies }, request: "", names: "",
  rows: [], reasons: {}, refused: {}, visited: start.earlier ? ["check"] : [],
};
if (!restored && start.earlier) Object.assign(draft, (await access("chosen", (records) => records.get(`plan ${draft.submission}`)))?.plan);
if (!restored && start.handed?.title) draft.replies.title = [start.handed.title];
if (!restored && start.handed?.occupation && start.handed.occupation !== draft.replies.occupation?.[0]) {
  draft.replies.occupation = [start.handed.occupation];
  // The contractor sees what the portal proposes, even if their profile is remembered.
  draft.visited.push("profile");
}
if (!restored) await claim(draft.id);
/** @type {Stored} */
export const stored = (await access("chosen", (records) => records.get(draft.id))) ?? {};
sending.submission = draft.submission;
// Earlier releases made all copies on the service, and did not note it.
if (Array.isArray(stored.prepared?.places) && stored.prepared.decisions !== null) draft.hasUploaded = true;

export const isOnDevice = () => start.module !== null && !(draft.usesService && start.allowsOriginals);

export let isFinished = false;
let isSaved = restored !== undefined;
let areFilesSaved = true;
let isDirty = false;
/** @type {Promise<void> | null} */
let writing = null;

function showSaved() {
  at("kept").hidden = !isSaved;
}

/** @returns {boolean} Whether leaving the page would lose something. */
export function isAtRisk() {
  return !isFinished && draft.changed > 0 && !(isSaved && areFilesSaved);
}

async function write() {
  while (isDirty && !isEmptied && !isFinished) {
    isDirty = false;
    isSaved = (await access("drafts", (records) => records.put(draft))) !== undefined && !isEmptied;
  }
  showSaved();
}

/** @returns {Promise<void>} Resolves once the draft as it is now has been written. */
export function save() {
  [isDirty, draft.changed] = [true, Date.now()];
  writing ??= write().finally(() => (writing = null));
  return writing;
}

/** Writes `stored` too. Without room for the files, their names are kept. */
export async function saveFiles() {
  await save();
  if (isEmptied || isFinished) return;
  const put = (/** @type {Stored} */ record) => access("chosen", (records) => records.put({ ...record, id: draft.id }));
  areFilesSaved = false;
  const hasAll = Object.values(stored.parts ?? {}).every((files) => files.every(([, file]) => file !== null));
  // Files that the command-line tool scanned are the chosen ones, of any size.
  const prepared = hasAll || stored.prepared?.decisions ? stored.prepared : null;
  if ((await put({ ...stored, prepared })) !== undefined) {
    areFilesSaved = hasAll || Boolean(prepared);
    return;
  }
  const names = Object.entries(stored.parts ?? {}).map(([part, files]) => [part, files.map(([path]) => [path, null])]);
  await put({ parts: Object.fromEntries(names) });
}

/**
 * Keeps the plan until sign-out, so that an amendment gets the same stand-ins.
 * @param {Draft} submitted
 * @param {Stored} [files]
 */
async function keepPlan({ rows: all, names, roles, submission, renamed: earlier }, files) {
  const renamed = { ...earlier, ...Object.fromEntries(files?.prepared?.files.map(({ original, path }) => [original, path]) ?? []) };
  const rows = all.filter((row) => row.isDecided || row.action !== "keep").map((row) => ({ ...row, context: "", addedBy: undefined }));
  await access("chosen", (records) => records.put({ id: `plan ${submission}`, plan: { rows, names, roles, renamed, done: files?.prepared?.done } }));
}

/** Deletes all of the draft but its plan. */
export async function finishSubmitted() {
  if (!isEmptied) await keepPlan(draft, stored);
  await finish();
}

/** Deletes the draft, and saves nothing from here on. */
async function finish() {
  isFinished = true;
  await writing;
  await remove(draft.id);
}

at("restored").hidden = restored === undefined;
at("forget").addEventListener("click", async () => {
  await finish();
  location.replace(location.pathname);
});
// Signing out in another tab deletes the database. The draft is saved again once the same key has a session.
addEventListener("emptied", () => {
  isSaved = false;
  showSaved();
  at("signed-out").hidden = isFinished;
});
addEventListener("resumed", () => {
  at("signed-out").hidden = true;
  saveFiles();
});
showSaved();
