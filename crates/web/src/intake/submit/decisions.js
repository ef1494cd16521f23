// Tells the service, for the reviewer, what was decided about the text that the submitted copies still have.

import { draft } from "./draft.js";
import { readingOf } from "./reader.js";
import { askJson, place } from "./service.js";
import { idOf } from "./state.js";

/** The service's limits for each list, and for each text in it. */
const ITEMS_MAX = 200;
const ITEM_BYTES_MAX = 240;
/** A request is sent once it has this much, which keeps it below the 1 MiB that nginx allows by default. */
const REQUEST_BYTES = 256 << 10;

/** @param {string} text */
const bytesOf = (text) => new TextEncoder().encode(text).length;
/** @param {string[]} values */
const shown = (values) => values.filter((value) => bytesOf(value) <= ITEM_BYTES_MAX).slice(0, ITEMS_MAX);

/** @param {import("./state.js").Prepared} prepared Its files are stored. */
export async function sendDecisions({ files: copies }) {
  const rows = new Map(draft.rows.map((row) => [idOf(row), row]));
  const textOf = (/** @type {string} */ id) => rows.get(id)?.value ?? id;
  const isOpen = (/** @type {string} */ value) => Boolean(rows.get(value)?.is_suggestion);
  const entries = copies.flatMap((copy) => {
    if (!copy.remains) return [];
    const [{ values, named, standIns }, reading] = [copy.remains, readingOf(copy)];
    const undecided = shown(values.filter(isOpen).map(textOf));
    // A party that the contractor keeps is no listed item, but the second reader may have quoted its name.
    const quotes = reading?.digest === copy.digest ? reading.passages.map(({ quote }) => quote) : [];
    const kept = new Set([...quotes, ...values].filter((value) => !isOpen(value) && rows.get(value)?.isDecided).map(textOf));
    const decisions = {
      sha256: copy.digest, undecided, undecided_others: [...values, ...named].filter(isOpen).length - undecided.length,
      kept: shown([...kept]), stand_ins: standIns,
    };
    return (reading ? [...reading.earlier, reading.receipt] : [undefined]).map((receipt) => ({ ...decisions, reading: receipt }));
  });
  for (let [files, bytes] = [/** @type {object[]} */ ([]), 0]; entries.length > 0; ) {
    bytes += bytesOf(JSON.stringify(entries[0]));
    files.push(...entries.splice(0, 1));
    if (bytes < REQUEST_BYTES && entries.length > 0) continue;
    await askJson(place("decisions"), { files });
    [files, bytes] = [[], 0];
  }
}
