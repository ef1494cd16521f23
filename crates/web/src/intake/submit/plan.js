// The contractor's decisions about the plan, and their history.

import { draft, save, stored } from "./draft.js";
import { idOf, isBlocking } from "./state.js";

/** @typedef {import("./state.js").Row} Row */

const NAMES = ["person", "organization", "term", "place"];
const UNDO_MAX = 100;
/** A plan file needs a reason for each kept row. This one is never signed: a blocking finding asks for the contractor's own. */
const KEPT = "Kept by the contractor";

/** @type {Row[][]} */
export const history = [];

/** @param {Row} row */
export const isName = ({ kind }) => NAMES.includes(kind);
/** @param {Row} row */
export const isGraphic = ({ kind }) => kind === "image" || kind === "area";
/** @param {Row} row An amount or a date, which is offered but needs no decision. */
export const isFact = ({ group, isDecided }) => !isDecided && (group === "amount" || group === "date");
/** @param {Row} row */
export const isUndecided = (row) => isBlocking(row) || (!row.isDecided && Boolean(row.is_suggestion || row.addedBy || (row.kind === "image" && !row.party)));

/**
 * Rows that no longer occur stay in the plan, in case they come back.
 * @returns {Row[][]} One list for each decision: a party's rows, its main one first, a column's rows, or a single row.
 */
export function parties() {
  const isMain = (/** @type {Row} */ { party, value }) => Number(party === value);
  const refusals = stored.prepared?.refused.map(({ reason }) => reason).join() ?? "";
  /** @param {Row} row */
  const needsAttention = (row) => (row.kind === "area" ? isBlocking(row) : row.addedBy === "contractor");
  const shown = draft.rows.filter((row) => row.count > 0 || refusals.includes(`“${row.value}”`) || needsAttention(row));
  const groups = Map.groupBy(shown, (row) => (row.column ? `${row.column} ${row.action} ${isUndecided(row)}` : (!isGraphic(row) && row.party) || idOf(row)));
  return [...groups.values()].map((rows) => rows.sort((one, other) => isMain(other) - isMain(one)));
}

/** @param {string} text Whether it has a stand-in, so that only a copy can have it. */
const isFromCopy = (text) => stored.prepared?.files.some(({ remains }) => remains?.standIns.some((it) => text.includes(it) && text !== it));

/** @param {Row[]} rows */
function publish(rows) {
  draft.rows = rows;
  save();
  dispatchEvent(new Event("decided"));
}

/** @param {Row[]} rows */
function commit(rows) {
  if (history.push(draft.rows) > UNDO_MAX) history.shift();
  publish(rows);
}

export function undo() {
  const rows = history.pop();
  if (rows) publish(rows);
}

/**
 * @param {Row[]} rows
 * @param {(row: Row) => Partial<Row>} change
 */
function edit(rows, change) {
  const ids = new Set(rows.map(idOf));
  commit(draft.rows.map((row) => {
    if (!ids.has(idOf(row))) return row;
    const changed = { ...row, ...change(row), isDecided: true, is_suggestion: false, group: null };
    return isGraphic(row) ? { ...changed, party: "" } : { ...changed, reason: reasonAfter(row, changed.action) };
  }));
}

/**
 * A listed item keeps its reason. From it the anonymizer knows to replace a kept item once it is named as a party, to confirm an
 * accepted one in the copy, and how to replace an amount or a date.
 * @param {Row} row
 * @param {string} action
 */
function reasonAfter({ group, reason }, action) {
  if (action !== "keep") return reason === KEPT ? "" : reason;
  return group && reason && !["amount", "date", "passage", "named", "unapplied"].includes(group) ? reason : KEPT;
}

/**
 * An abbreviation that goes takes its undecided long form with it, and the other way round.
 * @param {Row[]} rows
 * @param {string} action
 */
export function decide(rows, action) {
  const initials = (/** @type {Row} */ { value }) => value.match(/(?<!\p{L})\p{Lu}/gu)?.join("");
  const [values, short] = [new Set(rows.map(({ value }) => value)), new Set(rows.map(initials))];
  const isOtherForm = (/** @type {Row} */ other) => !rows[0].column && (short.has(other.value) || values.has(initials(other) ?? ""));
  const others = draft.rows.filter((row) => action !== "keep" && row.action === "keep" && !row.isDecided && isName(row) && isOtherForm(row));
  edit([...rows, ...others], (row) => ({ action, stand_in: row.stand_in || (action === "replace" && row.proposal) || "" }));
}

/**
 * The party's other names, domains and addresses get new stand-ins that match.
 * @param {Row[]} rows
 * @param {string} standIn Empty to have one invented.
 */
export function rename(rows, standIn) {
  const follows = (/** @type {Row} */ row) => isName(row) || row.kind === "domain" || row.kind === "email";
  edit(rows, (row) => (row.value === rows[0].value ? { stand_in: standIn } : follows(row) ? { stand_in: "" } : {}));
}

/**
 * @param {Row[]} rows
 * @param {Row} main
 */
export const merge = (rows, { party, action }) => edit(rows, () => ({ party, action }));
/** @param {Row} row */
export const separate = (row) => edit([row], () => ({ party: isName(row) ? row.value : "", column: "" }));
/** @param {Row} row */
export const remove = (row) => commit(draft.rows.filter((other) => idOf(other) !== idOf(row)));

/**
 * @param {string} text
 * @returns {string} Its letters and digits, by which a plan matches it. A figure matches only as it is written.
 */
export const folded = (text) => (/\p{L}/u.test(text) || !/\d/.test(text) ? letters(text) : text);
/** @param {string} text */
const letters = (text) => text.normalize("NFKD").toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");

/**
 * @param {string} kind
 * @param {string} value
 * @param {string} action
 * @returns {Row}
 */
export function newRow(kind, value, action) {
  return { kind, value, action, count: 1, stand_in: "", reason: "", context: "", party: "", isDecided: true, addedBy: "contractor" };
}

/**
 * Replaces or redacts texts everywhere.
 * @param {string[]} texts
 * @param {string} action
 * @returns {string} The ID of the first one's row.
 */
export function addTexts(texts, action) {
  const wanted = new Map(texts.map((text) => [folded(text), text]));
  const keys = [...wanted.keys()];
  const rows = draft.rows.flatMap((row) => {
    // The anonymizer finds what is left of a passage.
    if (row.kind === "passage") return keys.includes(folded(row.value)) ? [] : row;
    const key = isGraphic(row) ? "" : folded(row.value);
    // A longer value that stays would shield the text inside it.
    if (!keys.includes(key)) return row.action === "keep" && keys.some((it) => key.includes(it)) ? [] : row;
    wanted.delete(key);
    // A name that is also a word is replaced only in some places, but a term in all.
    const kind = isName(row) && !/\s/.test(row.value) ? "term" : row.kind;
    return { ...row, kind, action, reason: "", column: "", party: row.party === row.value || row.action === action ? row.party : "", isDecided: true, is_suggestion: false, group: null };
  });
  commit([...rows, ...[...wanted.values()].map((text) => newRow(isFromCopy(text) ? "passage" : "term", text, action))]);
  return draft.rows.filter(({ value }) => folded(value) === keys[0]).map(idOf)[0] ?? "";
}

/**
 * @param {string} value
 * @param {string} file The key of the original that it was drawn on.
 */
export const addBox = (value, file) => commit([...draft.rows.filter((row) => row.value !== value), { ...newRow("area", value, "redact"), context: file }]);
