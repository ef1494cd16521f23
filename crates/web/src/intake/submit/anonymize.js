// The anonymization step. It turns the originals into the files to submit, and shows what they are still waiting for.

import { endClientName, partyName } from "./answers.js";
import { fitting, originals } from "./choose.js";
import { all, appendSome, at, messageOf, radios, say, toggle } from "./dom.js";
import { draft, isOnDevice, save, saveFiles, start, stored } from "./draft.js";
import { placeLines, showFindings } from "./findings.js";
import { element, form } from "./service.js";
import { ROLES, current, idOf, inputs, isBlocking, keyOf, lacksStandIn, unchecked } from "./state.js";

/** @typedef {import("./state.js").Prepared} Prepared */

/** Decisions are applied after a pause of at most this, and less if the copies are quickly made. Where that takes a slow upload, the contractor says when. */
const APPLY_PAUSE_MS = 300;
const SLOW_MS = 5000;
const LARGE_BYTES = 256 << 10;

const nameFields = [at("names"), ...all(at("roles"), "textarea")];

/** @type {typeof import("./editor.js") | undefined} */
let editor;
let [isBusy, isPlanning, isSlow, timer, lastMs] = [false, false, false, 0, 0];

/** @param {unknown} cause A browser does not repeat a failed import. */
const notLoaded = (cause) => Promise.reject(new Error(say("anonymize-reload"), { cause }));
const loadEditor = async () => (editor ??= await import("./editor.js").catch(notLoaded));
const hasView = () => stored.prepared?.inputs === inputs() && stored.prepared.decisions !== null;
const blocking = () => (hasView() ? draft.rows.find(isBlocking) : undefined);

/** @returns {Prepared | null} The files to submit, if nothing about them is left to do. */
export function ready() {
  const prepared = isBusy ? null : current();
  return prepared?.lists.length === ROLES.length && unchecked(prepared).length === 0 && !blocking() ? prepared : null;
}

/**
 * @param {import("./state.js").Refused} refused
 * @param {number} number
 * @returns {HTMLElement}
 */
function refusal(refused, number) {
  /** @type {[string, string][]} */
  const options = [["omit", say("anonymize-omit")], ["unchanged", say("anonymize-unchanged")]];
  const offered = options.slice(0, refused.isFile && start.allowsOriginals && !start.requiresDecisions ? 2 : 1);
  const choices = radios(`refused-${number}`, offered, draft.refused[keyOf(refused)], (value) => {
    draft.refused[keyOf(refused)] = value;
    save();
    decided();
  });
  const reason = element("p", { className: "hint", lang: refused.lang ?? document.documentElement.lang }, refused.reason);
  return element("fieldset", { className: "field entity" }, element("legend", { dir: "auto" }, refused.name), reason, ...choices);
}

/**
 * @template T
 * @param {string} id An element with a list, which is hidden without items.
 * @param {T[]} items
 * @param {(item: T) => (string | Node)[]} content
 */
function showList(id, items, content) {
  const [list] = all(at(id), "ul");
  at(id).hidden = items.length === 0;
  list.replaceChildren();
  appendSome(list, items, (item) => element("li", { dir: "auto" }, ...content(item)));
}

/** @param {Prepared} prepared */
function render(prepared) {
  const [{ removals: { cleaned }, notes, coverage }, waiting, focused] = [prepared, unchecked(prepared), document.activeElement];
  showFindings(prepared, waiting.length > 0);
  if (prepared.decisions === null) at("minor").setAttribute("open", "");
  at("refused-files").replaceChildren(...prepared.refused.map(refusal));
  if (focused?.isConnected === false) at(focused.id)?.focus();
  const unlisted = prepared.unlisted ? say("anonymize-unlisted", prepared.unlisted) : "";
  at("names-note").textContent = [say(`names-${coverage}`), prepared.hasOtherStandIns ? say("anonymize-other-stand-ins") : "", unlisted].join(" ").trim();
  at("names-note").hidden = at("names-note").textContent === "";
  const removed = new Set(cleaned.map((channel) => say(`place-${channel}`) || say("place-other")));
  at("cleaned").textContent = removed.size > 0 ? say("anonymize-removed", [...removed].join(", ")) : "";
  showList("notes", notes, (note) => [`${placeLines([note])}: `, element("span", { lang: "en" }, note.message)]);
  showList("unread", waiting.flatMap(({ unread }) => unread ?? []), (name) => [name]);
}

/** Shows the parts of the step that apply now. */
export function update() {
  const [isViewed, now] = [hasView(), isBusy ? null : current()];
  const absent = ROLES.find((role) => now?.lists.every((list) => list.role !== role));
  const needsCheck = now !== null && unchecked(now).length > 0;
  at("upload").hidden = isViewed || isPlanning;
  at("device-hint")?.toggleAttribute("hidden", draft.hasUploaded === true);
  // Once the contractor has chosen to upload, only the button with that consent remains.
  if (draft.usesService && !isOnDevice()) [at("on-device").hidden, at("on-service").hidden] = [true, false];
  for (const control of all(at("upload"), "button, input")) control.disabled = isBusy;
  for (const field of nameFields) field.readOnly = isBusy;
  at("anonymize-progress").hidden = !isBusy;
  at("view").hidden = !isViewed && !isPlanning;
  toggle(at("refused"), isViewed && Boolean(stored.prepared?.refused.length));
  toggle(at("outcome"), isViewed || now !== null);
  at("task").hidden = !isViewed;
  at("reader")?.toggleAttribute("hidden", !isViewed || needsCheck || absent !== undefined);
  at("reader-go")?.toggleAttribute("disabled", now === null);
  at("apply").hidden = !isViewed || now !== null || isBusy || timer !== 0;
  at("second-pass").hidden = !needsCheck || absent !== undefined;
  at("anonymized").hidden = now === null || needsCheck || absent !== undefined;
  const found = draft.rows.filter(({ addedBy, isDecided, count }) => addedBy === "second-pass" && !isDecided && count > 0).length;
  const outcome = isViewed ? (found > 0 ? say("anonymize-found", found) : "") : now ? say("anonymize-scanned") : "";
  const text = isBusy ? say("anonymize-busy") : absent ? say("anonymize-empty", say(`role-${absent}`)) : outcome;
  if (at("anonymize-status").textContent !== text) at("anonymize-status").textContent = text;
}

/** @param {unknown} error */
function complain(error) {
  const { value } = /** @type {{value?: string}} */ (error);
  at("anonymize-problem").textContent = messageOf(error);
  if (value && hasView()) {
    editor?.choose(value);
    at("view-status").textContent = messageOf(error);
  }
  if (editor && error instanceof editor.Unavailable && start.allowsOriginals) at("on-service").hidden = false;
}

/** Called when the step is opened, and when its files or decisions have changed. */
export function enter() {
  // The clients that were named in the first step are on the deny list anyway. They are shown until the contractor types.
  const named = [draft.replies.party?.[0] === "client" ? partyName(draft.replies) : "", endClientName()].filter(Boolean);
  if (draft.names === "" && document.activeElement !== at("names")) at("names").value = named.map((name) => `${name}\n`).join("");
  update();
  if (hasView() && location.hash === "#anonymize") loadEditor().then((loaded) => hasView() && loaded.show()).catch(complain);
}

/** @param {(loaded: NonNullable<typeof editor>) => Promise<unknown>} task */
async function run(task) {
  if (isBusy) return;
  isBusy = true;
  at("anonymize-problem").textContent = "";
  at("anonymize-progress").removeAttribute("value");
  update();
  const began = performance.now();
  await loadEditor().then(task).catch(complain);
  const isLarge = [...fitting(originals())].reduce((sum, { size }) => sum + size, 0) > LARGE_BYTES;
  lastMs = performance.now() - began;
  [isBusy, isPlanning, isSlow] = [false, false, !isOnDevice() && isLarge && lastMs > SLOW_MS];
  if (stored.prepared) render(stored.prepared);
  saveFiles();
  enter();
}

function apply() {
  clearTimeout(timer);
  timer = 0;
  if (hasView() && current() === null) run((loaded) => loaded.makeCopies(false));
  update();
}

function decided() {
  clearTimeout(timer);
  timer = isSlow && !draft.rows.some(lacksStandIn) ? 0 : setTimeout(apply, isOnDevice() ? Math.min(APPLY_PAUSE_MS, lastMs / 4) : APPLY_PAUSE_MS);
  at("anonymize-problem").textContent = "";
  if (at("view-status")) at("view-status").textContent = "";
  enter();
}

/** @param {boolean} isUpload Whether the contractor has just consented to uploading the originals. */
async function readFiles(isUpload) {
  if (originals().length > Number(form.dataset.searchFiles)) {
    at("by-tool").setAttribute("open", "");
    return complain(new Error(say("anonymize-large")));
  }
  if (isUpload) Object.assign(draft, { hasUploaded: true, usesService: start.module !== null });
  at("anonymize-state").focus();
  const focusView = () => {
    at("view").scrollIntoView();
    at("view-file").focus({ preventScroll: true });
  };
  await run(async (loaded) => {
    // That the originals were uploaded is saved before it happens.
    if (isUpload) await save();
    isPlanning = !isUpload;
    update();
    if (isPlanning) focusView();
    await loaded.readFiles();
  });
  if (!hasView()) at("anonymize-state").focus();
  else if (isUpload) focusView();
  else apply();
}

/**
 * @param {Event} event
 * @returns {boolean} Whether the copies may leave. If not, it leads to the open decision.
 */
function isDecided(event) {
  const row = blocking();
  if (row === undefined) return true;
  event.preventDefault();
  event.stopPropagation();
  at("view").scrollIntoView();
  editor?.goTo(idOf(row));
  at("view-status").textContent = at("anonymize-problem").textContent = say("anonymize-decide");
  return false;
}

for (const go of all(at("upload"), "button")) go.addEventListener("click", () => readFiles(at("on-service").contains(go)));
at("apply").addEventListener("click", () => {
  // Enter in a field presses the hidden button too.
  if (!at("apply").hidden) apply();
  else if (!at("anonymized").hidden) at("anonymized").click();
});
at("anonymized").addEventListener("click", isDecided);
at("check-go").addEventListener("click", async (event) => {
  if (!isDecided(event)) return;
  at("anonymize-state").focus();
  // The consent is for the copies as they are now, so no decision may add to them between the rounds.
  at("view").inert = true;
  await run((loaded) => loaded.checkCopies());
  [at("view").inert, at("check-skip").hidden] = [false, at("second-pass").hidden];
});
at("reader-go")?.addEventListener("click", async (event) => {
  if (!isDecided(event)) return;
  at("anonymize-state").focus();
  at("view").inert = true;
  await run((loaded) => loaded.readCopies());
  at("view").inert = false;
});
at("check-skip").addEventListener("click", () => run(async () => (stored.secondPass = { ...stored.secondPass, skipped: inputs() })));
at("report").addEventListener("change", () => {
  const [file] = at("report").files ?? [];
  // The same report can be chosen again once it has been made again.
  at("report").value = "";
  if (file) run(async () => (stored.prepared = await (await import("./report.js").catch(notLoaded)).takeReport(file)));
});
for (const field of nameFields) {
  const { role } = field.dataset;
  field.value = role ? draft.roles?.[role] ?? "" : draft.names;
  field.addEventListener("input", () => {
    Object.assign(draft, role ? { roles: { ...draft.roles, [role]: field.value } } : { names: field.value });
    at("anonymize-problem").textContent = "";
    save();
    enter();
  });
}
addEventListener("decided", decided);
addEventListener("copies-wanted", apply);

loadEditor().then((loaded) => loaded.warmUp(), () => {});
if (stored.prepared) render(stored.prepared);
// A reload may have come between a decision and its copies.
if (location.hash === "#anonymize") apply();
