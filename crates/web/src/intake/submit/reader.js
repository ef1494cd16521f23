// The second reader: the operator's language model reads the copies, and its passages become suggestions.

import { element, say } from "../../view/ui.js";
import { appendSome, at } from "./dom.js";
import { draft, start, stored } from "./draft.js";
import { upload } from "./engine.js";
import { makeCopies } from "./prepare.js";
import { ask, place } from "./service.js";
import { current, idOf } from "./state.js";

/** @typedef {import("./state.js").Copy} Copy */
/** @typedef {{quote: string, kind: string, reason: string, wording: string, original?: string}} Passage */
/**
 * @typedef {object} Reading What the model said of one copy.
 * @property {string} submission For which the receipt is valid.
 * @property {string} digest
 * @property {Passage[]} passages
 * @property {string | object | null} unread Why it was not read in full.
 * @property {string | null} [error] What the provider said about that.
 * @property {boolean} [isRecognized] Whether the model gave a guess at the client.
 * @property {string} receipt
 * @property {string[]} earlier The receipts of earlier readings that quoted or recognized something.
 */

/** @type {Map<string, string[]>} The guesses at the client, by the hash of a copy. They are never saved. */
const guesses = new Map();

/** @param {Copy} copy Whether it is part of a repository's history, which is not sent. */
const isHistory = ({ path }) => /(^|\/)\.git\//.test(path);

/** @param {Copy} copy The second reader's last reading of this copy, or of an earlier one of its original. */
export function readingOf({ original = "" }) {
  const reading = stored.readings?.[original];
  return reading?.submission === draft.submission ? reading : undefined;
}

/**
 * @param {import("./state.js").Prepared} prepared
 * @returns {"recognized" | "unread" | "not-recognized" | "unchecked"} What the second reader made of the files as they are now.
 */
function verdictOn({ files }) {
  // Extracted text repeats its source.
  const own = files.filter(({ file, original }) => file.size > 0 && !original?.endsWith("/"));
  const readings = own.map((copy) => (readingOf(copy)?.digest === copy.digest ? readingOf(copy) : undefined));
  if (readings.some((reading) => reading?.isRecognized) || own.some(({ digest }) => stored.recognized?.includes(digest))) return "recognized";
  if (!own.some(readingOf)) return "unchecked";
  return readings.every((reading) => reading?.unread === null) ? "not-recognized" : "unread";
}

/** @param {import("./state.js").Prepared} prepared Says before signing whether a reader still recognizes the client, and how much is undecided. */
export function showAnonymity(prepared) {
  const verdict = verdictOn(prepared);
  const remaining = new Set(readable().flatMap(({ remains }) => remains?.values ?? []));
  const undecided = draft.rows.filter((row) => row.is_suggestion && remaining.has(idOf(row))).length;
  at("anonymity").className = verdict === "recognized" ? "ask" : "inset";
  at("anonymity-unchecked").hidden = verdict !== "unchecked";
  at("anonymity-waits").hidden ||= verdict === "not-recognized";
  at("anonymity-findings").replaceChildren(
    ...(verdict === "unchecked" ? [] : [element("p", {}, element(verdict === "recognized" ? "strong" : "span", {}, say(`view-anonymity-${verdict}`)))]),
    ...(undecided > 0 ? [element("p", {}, say("view-anonymity-undecided", undecided))] : []),
  );
}

/** @returns {Copy[]} The anonymized files. Extracted text repeats its source, and a file that is submitted unchanged is an original. */
const readable = () => stored.prepared?.files.filter((copy) => copy.remains && !isHistory(copy)) ?? [];

/** @param {Copy} copy Whether reading it could tell more. Images stay unread however often it is sent. */
function isDue(copy) {
  const reading = readingOf(copy);
  return reading?.digest !== copy.digest || (reading.unread !== null && reading.unread !== "no-text");
}

/** Sends the copies that the model has not read as they are now. */
export async function readCopies() {
  const [copies, { submission }] = [readable().filter(isDue), draft];
  if (current() === null || copies.length === 0) return;
  const consent = new URLSearchParams({ submission, provider: start.reader ?? "" });
  const response = await upload(`read?${consent}`, {}, copies.map(({ path, role, file }) => ({ name: role === "request" ? path.slice(path.indexOf("/") + 1) : path, file })));
  /** @type {(Reading & {clients: string[]})[]} */
  const answers = JSON.parse(await response.text());
  for (const [number, { clients, passages, unread, error, receipt }] of answers.entries()) {
    const { original = "", digest } = copies[number];
    // A failed attempt must not take the place of what the reviewer is to see.
    const earlier = readingOf(copies[number]);
    const receipts = [...(earlier?.earlier ?? []), ...(earlier?.passages.length || earlier?.isRecognized ? [earlier.receipt] : [])];
    const isRecognized = clients.length > 0 || (earlier?.digest === digest && earlier.isRecognized);
    if (clients.length > 0) guesses.set(digest, clients);
    stored.readings = { ...stored.readings, [original]: { submission, digest, passages, unread, error, isRecognized, receipt, earlier: receipts } };
  }
  const nameOf = (/** @type {Copy} */ { original = "" }) => original.slice(original.indexOf("/") + 1);
  stored.passages = answers.flatMap(({ passages }, number) => passages.map((passage) => ({ ...passage, original: nameOf(copies[number]) })));
  if (stored.passages.length > 0) await makeCopies(false);
}

/** @returns {Promise<Passage[]>} What was quoted from the version that is amended. The service counts it as undecided if this fails. */
export async function earlierPassages() {
  if (!start.earlier) return [];
  const answer = await ask(place("decisions"), { method: "GET" }).then((it) => it.json()).catch(() => ({ files: [] }));
  const paths = new Set(answer.files.flatMap((/** @type {{path: string, recognized?: boolean}} */ file) => (file.recognized ? [file.path] : [])));
  stored.recognized = start.earlier.files.filter(({ path }) => paths.has(path)).map(({ sha256 }) => sha256);
  /** @type {Passage[]} */
  const passages = answer.files.flatMap((/** @type {{passages: Passage[]}} */ file) => file.passages);
  // What an edit left of a passage stands between ellipses.
  return passages.map((passage) => ({ ...passage, quote: passage.quote.replace(/^… (.*) …$/u, "$1") }));
}

/**
 * @param {Copy} copy
 * @returns {(string | Node)[][]} What there is to say of it.
 */
function lines(copy) {
  const [reading, name] = [readingOf(copy), () => element("bdi", {}, `${copy.path}: `)];
  if (reading?.digest !== copy.digest) return [[name(), reading ? say("view-reader-changed") : say("view-reader-not-sent")]];
  const { passages, unread, error } = reading;
  const cause = say(`view-unread-${typeof unread === "string" ? unread : "status"}`);
  return [
    ...(unread === null ? [] : [[name(), element("strong", {}, say("view-reader-unread", cause)), error ? ` ${say("view-reader-error", error)}` : ""]]),
    ...passages.map(({ quote, kind, reason }) => [name(), element("q", { dir: "auto" }, quote), ` ${say(`view-concern-${kind}`)} `, element("span", { lang: "en" }, reason)]),
  ];
}

/** What the results were last drawn from. They are a live region, so they change only with it. */
let drawn = "";

/** Shows the results, and offers to send what is due. */
export function showReadings() {
  if (!start.reader) return;
  const copies = readable();
  const isJudged = copies.length > 0 && copies.every((copy) => !isDue(copy) && readingOf(copy)?.unread === null);
  at("substance").hidden = isJudged && stored.prepared?.files.every(({ isUnchanged }) => !isUnchanged) === true;
  at("reader-offer").hidden = !copies.some(isDue);
  const key = JSON.stringify(copies.map((copy) => [copy.digest, readingOf(copy)?.receipt]));
  if (key === drawn) return;
  drawn = key;
  if (!copies.some(readingOf)) return at("reader-results").replaceChildren();
  const [list, said] = [element("ul", {}), copies.flatMap(lines)];
  if (stored.prepared?.files.some(isHistory)) said.push([element("strong", {}, say("view-reader-history"))]);
  const clients = [...new Set(copies.flatMap(({ digest }) => guesses.get(digest) ?? []))];
  appendSome(list, said, (line) => element("li", {}, ...line));
  const hasPassages = copies.some((copy) => readingOf(copy)?.digest === copy.digest && readingOf(copy)?.passages.length);
  const verdict = stored.prepared ? verdictOn(stored.prepared) : "unchecked";
  const wasRecognized = verdict === "unread" && copies.some((copy) => readingOf(copy)?.isRecognized);
  const headline = say(`view-reader-${wasRecognized ? "was-recognized" : verdict}`, "");
  at("reader-results").replaceChildren(
    ...(verdict === "unread" && !wasRecognized ? [] : [element("p", { id: "reader-verdict" }, element("strong", {}, headline))]),
    ...(clients.length > 0 ? [element("p", { className: "inset", dir: "auto" }, say("view-reader-guess", clients.join(" / ")))] : []),
    said.length > 0 ? list : element("p", {}, say("view-reader-nothing")),
    ...(hasPassages ? [element("p", {}, say("view-reader-passages"))] : []),
  );
}
