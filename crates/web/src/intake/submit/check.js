// The last step. The service drafts the statements; the page checks that they are about its own files, shows them, and uploads
// the files once they are signed (sign.js).

import { ready } from "./anonymize.js";
import { endClient, endClientName, partyName, refuse } from "./answers.js";
import { EXTRACTED, originals } from "./choose.js";
import { all, appendSome, at, messageOf, say } from "./dom.js";
import { draft, finishSubmitted, isFinished, save, start } from "./draft.js";
import { reasons } from "./findings.js";
import { ask, askJson, element, hex, passes, place, problems, sendFiles, sending, sha256, typeset, whenSigning } from "./service.js";
import { ROLES, keyOf, originalsOf } from "./state.js";

/** @typedef {import("./state.js").Prepared} Prepared */
/** @typedef {{title: string, content: string, is_notice: boolean}} Text */
/**
 * @typedef {{title: string, subject: string, sha256: string, bytes: string, facts: string, texts: Text[], warnings: string[],
 *   fact_lines: [string, string[]][]}} Statement
 */

const REFUSED = 422;
const TYPING_PAUSE_MS = 400;
// The files of a draft that was left for too long are deleted, and its ID cannot be used again.
const ABANDONED = "urn:attestry:problem:abandoned";
// The service drafts with this in place of the employer's or client's name, which stays on the device until the signature.
const PLACEHOLDER = crypto.randomUUID();

/** @type {{asked: string, prepared: Prepared, reportDigest: string} | null} What the statements on the page were made of. */
let drafted = null;
let attempts = 0;

export const isSigning = () => at("to-sign").dataset.signing !== undefined;

/**
 * @param {Prepared} prepared
 * @returns {string}
 */
function requestFor(prepared) {
  const { lists, report, removals, title } = prepared;
  const openings = lists.map((list) => new TextDecoder().decode(list.openings));
  const replies = { ...draft.replies, title: [title], "party-name": [PLACEHOLDER], "end-client": undefined, "end-client-name": undefined };
  return JSON.stringify({ submission: draft.submission, openings, report, reasons: reasons(prepared), removals, replies, originals: originalsOf(prepared) });
}

/**
 * @param {Prepared} prepared
 * @returns {string} Changes whenever the summary has to.
 */
const summaryKey = (prepared) => JSON.stringify([partyName(draft.replies), endClient(), endClientName()]) + requestFor(prepared);

/**
 * @param {string} text The service's answer.
 * @returns {Promise<any>} The answer with the names that the service was not told.
 */
async function withNames(text) {
  const name = partyName(draft.replies);
  const answer = JSON.parse(text, (key, value) => {
    return typeof value === "string" ? value.replaceAll(PLACEHOLDER, () => (key === "bytes" ? JSON.stringify(name).slice(1, -1) : name)) : value;
  });
  if (endClient()) answer.rows?.push(["describe", say("end-client"), endClientName() || say(`end-client-${endClient()}`)]);
  for (const statement of answer.statements ?? []) statement.sha256 = hex(await sha256(new TextEncoder().encode(statement.bytes)));
  return answer;
}

/**
 * @param {Statement} statement
 * @param {Prepared} prepared
 * @param {string} reportDigest
 * @returns {boolean} Whether it is about this submission, these files and this report.
 */
function isOurs({ bytes }, { lists }, reportDigest) {
  const { envelope: { subject, manifests }, body } = JSON.parse(bytes);
  const isListed = (/** @type {import("./hash.js").FileList} */ list) => manifests.some((/** @type {typeof list} */ named) => {
    return named.role === list.role && named.commitment === list.commitment && named.count === list.count;
  });
  const isReported = (body.scan?.tool.report_sha256 ?? reportDigest) === reportDigest;
  return subject === draft.submission && manifests.length === lists.length && lists.every(isListed) && isReported;
}

/**
 * @param {string} label
 * @param {string | HTMLElement} value
 * @returns {HTMLElement}
 */
function row(label, value) {
  return element("div", {}, element("dt", {}, label), element("dd", { dir: "auto" }, value));
}

/**
 * @param {Text} text
 * @returns {HTMLElement} The declaration in full, or a notice behind its title.
 */
function documentOf({ title, content, is_notice: isNotice }) {
  const source = element("pre", { lang: "en" }, content);
  const shown = isNotice ? element("details", { className: "more" }, element("summary", {}, title), source) : element("div", {}, source);
  typeset(source);
  return shown;
}

/**
 * @param {Prepared["files"]} files
 * @returns {Set<Prepared["files"][number]>} The copies of the pasted request and the typed rubric, and what was extracted from them.
 */
function madeFromTypedText(files) {
  const keys = new Set(originals().filter(({ isPasted }) => isPasted).map(keyOf));
  const copies = files.filter(({ original }) => keys.has(original ?? ""));
  // As `is_extracted_from` in crates/task/src/paths.rs: the criteria of all rubric files share one JSON file.
  const isExtractedFrom = (/** @type {string} */ path, /** @type {string} */ source) => {
    return path.endsWith(".json") ? source.startsWith("rubric/") : path === source.replace(/\.txt$/, " (extracted from txt).txt");
  };
  const extracted = files.filter(({ role, path }) => role === "request" && EXTRACTED.test(path));
  return new Set([...copies, ...extracted.filter(({ path }) => copies.some((copy) => isExtractedFrom(path, copy.path)))]);
}

/** @param {Prepared["files"]} files Lists them under their paths in a release, those with typed text first. */
function showReleased(files) {
  const typed = madeFromTypedText(files);
  const others = ROLES.flatMap((role) => files.filter((file) => file.role === role && !typed.has(file)));
  at("released-files").replaceChildren();
  appendSome(at("released-files"), [...typed, ...others], (file) => {
    const note = typed.has(file) ? [" ", element("strong", {}, `(${say("sign-consumers-typed")})`)] : [];
    return element("li", {}, element("bdi", {}, `${file.role}/${file.path}`), ...note);
  });
}

/**
 * @param {{statements: Statement[], rows: [string, string, string][]}} answer
 * @param {Prepared} prepared
 */
function render({ statements, rows }, { files }) {
  for (const list of all(at("summary"), "[data-rows]")) {
    const own = rows.filter(([step]) => step === list.dataset.rows).map(([, label, value]) => row(label, value));
    for (const role of list.dataset.rows === "describe" ? ["deliverable", "request"] : []) {
      const names = element("div", {});
      appendSome(names, files.filter((file) => file.role === role), ({ path }) => element("div", {}, path));
      own.splice(1, 0, row(say(`role-${role}`), names));
    }
    list.replaceChildren(...own);
  }
  const warnings = [...new Set(statements.flatMap((statement) => statement.warnings))];
  all(at("warnings"), "ul")[0].replaceChildren(...warnings.map((warning) => element("li", {}, warning)));
  at("warnings").hidden = warnings.length === 0;
  const texts = statements.flatMap((statement) => statement.texts);
  at("declaration").replaceChildren(...texts.filter((text) => !text.is_notice).map(documentOf));
  at("notices").replaceChildren(...texts.filter((text) => text.is_notice).map(documentOf));
  const facts = statements.flatMap((statement) => statement.fact_lines).flatMap(([label, parts]) => {
    const value = parts.map((part, number) => (number % 2 === 1 ? element("code", {}, part) : part));
    return [element("dt", {}, label), element("dd", {}, ...value)];
  });
  showReleased(files);
  all(at("for-consumers"), "dl")[0].replaceChildren(...facts);
  at("statements").replaceChildren(...statements.map(({ title, subject, sha256: digest, facts: signedFacts, bytes }) => {
    const payload = element("pre", { className: "payload", lang: "en", tabIndex: 0 }, bytes);
    const article = element("article", { className: "statement" }, element("h2", {}, title), payload);
    Object.assign(article.dataset, { subject, sha256: digest, facts: signedFacts });
    return article;
  }));
}

/**
 * Puts new statements on the page, unless they would say the same or a later attempt has begun.
 * @param {Prepared} prepared
 * @param {() => boolean} isLatest
 */
async function redraft(prepared, isLatest) {
  const asked = summaryKey(prepared);
  // Statements that are already signed must stay, so that each is logged once.
  if (asked === drafted?.asked) return;
  const request = { headers: { "content-type": "application/json" }, body: requestFor(prepared), outcomes: [REFUSED] };
  const response = await ask("/submissions/new/statements", request).catch((/** @type {any} */ error) => {
    if (error.type !== ABANDONED || start.handed) throw error;
    sending.submission = draft.submission = crypto.randomUUID();
  });
  if (response === undefined) return redraft(prepared, isLatest);
  const answer = await withNames(await response.text());
  const reportDigest = hex(await sha256(new TextEncoder().encode(prepared.report)));
  if (!isLatest()) return;
  if (response.status === REFUSED) throw Object.assign(new Error(answer.detail), { step: answer.step, faults: answer.faults });
  /** @type {Statement[]} */
  const statements = answer.statements;
  const isWhole = statements.length > prepared.lists.length && statements.every((one) => isOurs(one, prepared, reportDigest));
  if (!isWhole) throw new Error(say("submit-changed"));
  render(answer, prepared);
  drafted = { asked, prepared, reportDigest };
}

/** @param {unknown} error */
function explain(error) {
  const { step, faults = [] } = /** @type {{step?: string, faults?: [string, string][]}} */ (error);
  for (const [question, message] of faults) refuse(question, message);
  // page.js leads to the first step that has a problem.
  if (faults.length > 0) return dispatchEvent(new Event("refused"));
  const link = step ? element("a", { href: `#${step}` }, at(`${step}-title`).textContent) : "";
  at("draft-problem").replaceChildren(`${messageOf(error)} `, link);
  at("redraft").hidden = Boolean(step);
}

/** @param {Prepared} prepared Files that were not anonymized on this page are unchecked. */
async function showAnonymity(prepared) {
  at("anonymity").className = "inset";
  at("anonymity-unchecked").hidden = false;
  at("anonymity-waits").hidden = !start.requiresApproval;
  at("anonymity-findings").replaceChildren();
  if (prepared.decisions !== null) (await import("./editor.js")).showAnonymity(prepared);
}

/** Shows what the current answers would sign. */
export async function refresh() {
  const prepared = ready();
  if (prepared === null || isSigning() || isFinished) return;
  const attempt = ++attempts;
  const isLatest = () => attempt === attempts;
  const show = (/** @type {boolean} */ isShown) => (at("summary").hidden = at("documents").hidden = !isShown);
  at("redraft").hidden = true;
  at("draft-problem").textContent = at("drafting").textContent = "";
  // A dispute that is not complete gives no statements. Pressing the button says what is missing.
  at("signature").disabled = problems(at("check")).length === 0;
  if (!at("signature").disabled) return;
  at("drafting").textContent = say("submit-drafting");
  // The summary stays while a dispute is typed below it.
  if (!at("disputes").contains(document.activeElement)) show(summaryKey(prepared) === drafted?.asked);
  try {
    await showAnonymity(prepared);
    await redraft(prepared, isLatest);
    if (!isLatest()) return;
    show(true);
    at("signature").disabled = false;
  } catch (error) {
    if (!isLatest()) return;
    explain(error);
  }
  at("drafting").textContent = "";
}

async function upload() {
  if (drafted === null) return;
  const { prepared: { files, lists, report }, reportDigest } = drafted;
  if (partyName(draft.replies) && !start.earlier) {
    const list = await (await ask("/api/v1/exclusions", { method: "GET" })).json();
    const refusal = list.digests.length > 0 && await (await import("./exclusions.js")).refusalBy(list);
    if (refusal) throw new Error(refusal);
  }
  draft.hasUploaded = originalsOf(drafted.prepared) === "uploaded";
  await save();
  /** @type {Map<string, Blob>} */
  const blobs = new Map(files.map(({ digest, file }) => [digest, file]));
  for (const list of lists) blobs.set(list.sha256, new Blob([list.openings]));
  blobs.set(reportDigest, new Blob([report]));
  sending.files = files.map(({ file }) => file);
  const total = [...blobs.values()].reduce((sum, { size }) => sum + size, 0);
  let sent = 0;
  await sendFiles(blobs, (/** @type {number} */ bytes) => {
    at("sign-status").textContent = say("submit-sending", Math.floor((100 * (sent += bytes)) / total));
  }, !draft.isSent && !start.earlier && !start.handed);
  await Promise.all(lists.map((list) => askJson(place(`manifests/${list.commitment}`), { openings: list.sha256 }, "PUT")));
  if (drafted.prepared.decisions !== null) await (await import("./editor.js")).sendDecisions(drafted.prepared);
  if (endClient()) await askJson(place("end-client"), { end_client: endClientName() ? { named: endClientName() } : endClient() }, "PUT");
  Object.assign(draft, { isSent: true, amends: start.earlier?.version });
  await save();
  at("sign-status").textContent = at("to-sign").dataset.busy ?? "";
  if (at("next").dataset.advance === undefined) at("next").setAttribute("href", `/submissions/${draft.submission}`);
  at("signed-copy").setAttribute("href", `/submissions/${draft.submission}/declaration.pdf`);
}

whenSigning(upload, finishSubmitted);
// Only statements of the current answers are signed.
at("signature").addEventListener("click", (event) => {
  if (event.target !== at("sign")) return;
  const prepared = ready();
  if (passes(at("check")) && prepared !== null && summaryKey(prepared) === drafted?.asked) return;
  event.stopPropagation();
  refresh();
}, { capture: true });
let typing = 0;
at("disputes").addEventListener("input", () => {
  clearTimeout(typing);
  typing = setTimeout(refresh, TYPING_PAUSE_MS);
});
at("redraft").addEventListener("click", () => {
  at("check").focus();
  refresh();
});
