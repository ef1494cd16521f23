// Makes the copies, and has the service check them.

import { unframe } from "../../view/model.js";
import { pause, say } from "../../view/ui.js";
import { partyName } from "./answers.js";
import { fitting, originals } from "./choose.js";
import { draft, isOnDevice, start, stored } from "./draft.js";
import { Crash, run, upload } from "./engine.js";
import { hashed, listsOf } from "./hash.js";
import { sum } from "./removals.js";
import { decisions, denyList, idOf, inputs, keyOf, lacksStandIn, roleOf, searchKey, title, unchecked } from "./state.js";

/** @typedef {import("./choose.js").Original} Original */
/** @typedef {import("./state.js").Row} Row */

/** Bars change what OCR reads, so an image is read again after each round of them. */
const ROUNDS_MAX = 4;
/** Equals no key of state.js. */
const STALE = "stale";

/** @type {Map<File, string>} Files that end the worker, with the cause. */
const failed = new Map();

/** @returns {object} What the deny list is made of. */
export const names = () => ({ names: denyList(), party: partyName(draft.replies), signer: start.signer ?? "" });

/** @param {{part: string, name: string}} file */
const mayStay = (file) => start.allowsOriginals && !start.requiresDecisions && draft.refused[keyOf(file)] === "unchanged";
/** @param {Original} file */
const isPrompt = ({ part, name, isPasted }) => part === "prompt" && (isPasted || draft.promptFiles?.includes(name));

/**
 * @param {object} head
 * @param {Original[]} files
 */
function copy(head, files) {
  return run("copies", head, files.filter(({ file }) => !failed.has(file)).map((one) => ({ ...one, mayStay: mayStay(one), isPrompt: isPrompt(one) })));
}

/**
 * Finds the files that end the worker, by halving.
 * @param {object} head
 * @param {Original[]} files
 */
async function isolate(head, files) {
  const half = Math.ceil(files.length / 2);
  for (const some of [files.slice(0, half), files.slice(half)].filter(({ length }) => length > 0)) {
    await copy(head, some).catch(async (error) => {
      if (!(error instanceof Crash)) throw error;
      if (some.length > 1) await isolate(head, some);
      else failed.set(some[0].file, error.name.startsWith("Not") ? "unreadable" : "crashed");
    });
  }
}

/**
 * @param {import("./state.js").Refused & {cause?: string}} file
 * @returns {import("./state.js").Refused} With the cause and the next step in the reader's language, where they are known.
 */
function explained(file) {
  const [cause, next] = [say(`view-cause-${file.cause}`), say(`view-remedy-${file.cause}`) || say("view-remedy-other")];
  return cause ? { ...file, reason: `${cause} ${next}` } : { ...file, lang: "en", reason: `${file.reason} ${file.cause ? next : ""}` };
}

/**
 * @param {Row[]} rows
 * @param {boolean} findsNames
 * @param {"plan" | "copies" | undefined} only
 * @returns {Promise<{rows: Row[], invalid?: string[], prepared: Omit<import("./state.js").Prepared, "decisions">}>}
 */
async function anonymize(rows, findsNames, only) {
  const [chosen, sent] = [originals(), inputs()];
  const fits = fitting(chosen);
  const files = chosen.filter(({ file }) => fits.has(file));
  const secondPass = isOnDevice() ? stored.secondPass : undefined;
  const head = { ...names(), title: title(), plan: { rows }, findsNames, only, forView: true, secondPass: secondPass?.found, passages: stored.passages };
  const response = await copy(head, files).catch(async (error) => {
    if (!(error instanceof Crash)) throw error;
    // If it fails without any file too, no file is to blame.
    await copy(head, []);
    await isolate(head, files);
    return copy(head, files);
  });
  const { head: { copies, rows: planned, groups, proposals, invalid, csv, ...result }, take } = await unframe(response);
  if (result.title === null) throw new Error(say("view-title"));
  await pause();
  /** @type {{path: string[], reason: string}[]} */
  const notRead = JSON.parse(result.report).notRead;
  const unread = Map.groupBy(notRead.filter(({ reason }) => reason === "no-ocr"), ({ path }) => path[0]);
  const [byKey, refused] = [new Map(files.map((one) => [keyOf(one), one.file])), new Set(result.refused.map(keyOf))];
  /** @type {NonNullable<typeof draft.done>} */
  const done = {};
  /** @type {import("./state.js").Copy[]} */
  const made = await hashed(copies.map((/** @type {any} */ { part, original: name, path, size, removals, remains }) => {
    const original = keyOf({ part, name });
    const earlier = draft.done?.[`${byKey.get(original)?.size} ${original}`];
    done[`${size} ${part === "deliverable" ? keyOf({ part, name: path }) : path}`] = earlier ? sum([earlier, removals]) : removals;
    // Extracted text has no original.
    const file = new File([take(size)], path, { type: byKey.get(original)?.type ?? (path.endsWith(".json") ? "application/json" : "text/plain") });
    const images = new Set(unread.get(path)?.map((entry) => entry.path.join(" › ").replace(/ › \w+\/media\//, " › ")));
    return { role: roleOf(part), path, file, original, isUnchanged: refused.has(original), unread: [...images], remains };
  }));
  const left = chosen.filter(({ file }) => !fits.has(file) || failed.has(file));
  const known = new Map(rows.map((row) => [idOf(row), row]));
  /** @type {Row[]} */
  const all = planned.map((/** @type {Row} */ row, /** @type {number} */ at) => {
    const earlier = known.get(idOf(row));
    // A kept item is planned anew once it is named as a party.
    const isReopened = groups[at] === "unapplied" || (earlier?.action === "keep" && (row.action !== "keep" || groups[at] === "named"));
    return { ...earlier, ...row, group: groups[at], proposal: proposals[at] ?? earlier?.proposal, ...(isReopened && { isDecided: false }) };
  });
  // The contractor gives their own reason for what they chose to keep.
  const kept = Object.entries(result.kept).filter(([, at]) => !all[at].isDecided).map(([id, at]) => [id, all[at].reason]);
  const prepared = {
    ...result, inputs: sent, files: made, lists: await listsOf(made), done, removals: sum(Object.values(done)),
    refused: [...result.refused, ...left.map(({ part, name, file }) => ({ part, name, cause: failed.get(file) ?? "too-large" }))].map(explained),
    kept: Object.fromEntries(kept), places: new Map(all.map((row, at) => [idOf(row), result.places[at]])), plan: new Blob([csv], { type: "text/csv" }),
    coverage: start.hasModel ? result.coverage ?? secondPass?.coverage ?? stored.prepared?.coverage : "no-model",
  };
  const thumbnails = { ...stored.prepared?.thumbnails, ...result.thumbnails };
  const { places, hasOtherStandIns, unlisted, notFound } = only === "copies" && stored.prepared ? stored.prepared : prepared;
  return { rows: all, invalid, prepared: { ...prepared, places, thumbnails, hasOtherStandIns, unlisted, notFound, surveyed: searchKey(all) } };
}

/**
 * Makes the copies, and again if a decision was made meanwhile.
 * @param {boolean} hasNewEvidence Whether what stays only by default is judged again.
 * @param {boolean} [stopsAtPlan]
 */
export async function makeCopies(hasNewEvidence, stopsAtPlan = false) {
  if (hasNewEvidence) failed.clear();
  for (const consented = inputs(); consented === inputs(); ) {
    const [before, decided] = [draft.rows, decisions()];
    const isStale = () => before !== draft.rows || decided !== decisions();
    const isSettled = (/** @type {Row} */ row) => row.isDecided || row.action !== "keep" || row.addedBy === "reviewer" || row.kind === "passage" || row.group === "passage";
    const isSurveyed = !hasNewEvidence && !stored.passages?.length && stored.prepared?.surveyed === searchKey(before) && !before.some(lacksStandIn);
    const only = stopsAtPlan ? "plan" : isSurveyed ? "copies" : undefined;
    const made = await anonymize(hasNewEvidence ? before.filter(isSettled) : before, hasNewEvidence, only).catch((error) => {
      if (!isStale()) throw error;
    });
    if (made === undefined || isStale()) continue;
    // A suggestion stays one until it is decided.
    const suggested = new Set(before.filter((row) => row.is_suggestion).map(idOf));
    const isSuggested = (/** @type {Row} */ row) => row.action === "keep" && suggested.has(idOf(row));
    draft.rows = made.rows.map((row) => (isSuggested(row) ? { ...row, is_suggestion: true } : row));
    stored.passages = [];
    stored.prepared = { ...made.prepared, decisions: stopsAtPlan || made.invalid ? STALE : decisions() };
    if (made.invalid) throw Object.assign(new Error(`“${made.invalid[0].split("\n")[0]}”: ${made.invalid[1]}.`), { value: made.invalid[0] });
    return;
  }
}

/** The second pass. Its requests hold the copies and their anonymized names and title, and nothing else. */
export async function checkCopies() {
  const state = (/** @type {Row} */ { value, action, is_suggestion: isSuggestion }) => `${action} ${isSuggestion} ${value}`;
  // Each round plans the undecided rows anew, which drops their marks.
  const known = new Set(draft.rows.filter(({ addedBy }) => addedBy !== "second-pass").map(state));
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const { prepared, secondPass: before } = stored;
    if (!prepared || prepared.inputs !== inputs()) return;
    const [copies, findsNames] = [unchecked(prepared), before?.inputs !== prepared.inputs];
    if (copies.length === 0) return;
    const files = copies.map(({ path, file }) => ({ name: path, file }));
    const response = await upload("check", { findsNames, title: findsNames ? prepared.title : "" }, files);
    const { head: { found, coverage } } = await unframe(response);
    stored.secondPass = {
      found: { ocr: found.ocr, readings: { ...before?.found?.readings, ...found.readings }, names: { ...before?.found?.names, ...found.names } },
      inputs: prepared.inputs, coverage: findsNames ? coverage : before?.coverage, sent: [...(before?.sent ?? []), ...copies.map(({ digest }) => digest)],
    };
    // The copies are out of date until the results are in them.
    Object.assign(prepared, { decisions: STALE, surveyed: STALE });
    await makeCopies(true);
    const isNew = (/** @type {Row} */ row) => !known.has(state(row)) && !row.isDecided && (row.action !== "keep" || row.is_suggestion);
    draft.rows = draft.rows.map((row) => (isNew(row) ? { ...row, addedBy: "second-pass" } : row));
  }
}
