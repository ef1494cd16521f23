// The contractor's document view. The anonymization step loads it on demand.

import { passagesIn } from "../../view/stored.js";
import { button, element, refill, say } from "../../view/ui.js";
import { Viewer } from "../../view/viewer.js";
import { boxAt, drawBox } from "./boxes.js";
import { partyName } from "./answers.js";
import { fitting, originals } from "./choose.js";
import { all, at } from "./dom.js";
import { draft, isOnDevice, start, stored } from "./draft.js";
import { run } from "./engine.js";
import { card, colors, describe, list } from "./panel.js";
import { addBox, addTexts, folded, history, isGraphic, isUndecided, newRow, parties, undo } from "./plan.js";
import { makeCopies, names } from "./prepare.js";
import { earlierPassages, showReadings } from "./reader.js";
import { current, fileOf, idOf, inputs, keyOf, searchKey } from "./state.js";
import { showTask } from "./task.js";

export { Unavailable, warmUp } from "./engine.js";
export { checkCopies, makeCopies } from "./prepare.js";
export { readCopies, showAnonymity } from "./reader.js";
export { sendDecisions } from "./decisions.js";

/** @typedef {import("./state.js").Row} Row */

const PAGES_PER_UPLOAD = 3;

/** @type {import("./choose.js").Original[]} */
let files = [];
/** @type {Map<string, Row>} */
let rows = new Map();
/** The ID of a row of the party whose controls are shown. */
let chosen = "";
let showsCopy = false;
/** On the device, the files can be read while their plan is being made. */
let isPlanning = false;
/** What the pane shows, and when it will have loaded. */
let opened = { inputs: "", key: "", version: "", loaded: Promise.resolve() };
/** @type {Set<string>} The IDs of the rows whose values the copy in the pane has. */
let inPane = new Set();
/** While a button is held down, replacing it would swallow the click. */
let isPointerDown = false;

const viewer = new Viewer(at("view"), {
  describeRow: (value) => ({ ...describe(rows.get(value) ?? newRow("term", value, "keep")), pending: pendingText(rows.get(value)) }),
  onMark: ({ row }) => row !== undefined && choose(row),
  onSurface: showBoxes,
});
const controls = element("div", { id: "view-card", tabIndex: -1, role: "group" });
const entries = element("div", { id: "view-parties", tabIndex: -1 });
const sides = [say("view-original"), say("view-copy")].map((label, side) => {
  return button(label, () => switchTo(side === 1), { id: side === 1 ? "view-copy" : "view-original" });
});
const undoButton = button(say("view-undo"), undo, { id: "view-undo" });
const nextButton = button("", nextSuggestion, { id: "view-next", className: "" });

const openFile = () => files[viewer.files.selectedIndex];
/** @param {Row[]} party */
const isChosen = (party) => party.some((row) => idOf(row) === chosen);

/**
 * @param {Row | undefined} row
 * @returns {string | undefined} What the next copy will have in the place of a value that the shown one still has.
 */
function pendingText(row) {
  if (!row || !showsCopy || row.action === "keep" || isGraphic(row) || !inPane.has(idOf(row))) return undefined;
  return row.action === "redact" ? "[REDACTED]" : row.stand_in || "…";
}

/** Loads the chosen file, unless the pane has it with the current highlights. */
function showFile() {
  const [original, { prepared }] = [openFile(), stored];
  if (original === undefined || !(isPlanning || prepared?.inputs === inputs())) return opened.loaded;
  const key = keyOf(original);
  const copy = prepared?.files.find((it) => it.original === key);
  const isStale = showsCopy && current() === null;
  const version = showsCopy ? `${copy?.digest} ${isStale}` : searchKey(draft.rows);
  if (key === opened.key && version === opened.version) return opened.loaded;
  const file = showsCopy ? copy && { name: copy.path, file: copy.file } : original;
  const head = { ...names(), isCopy: showsCopy };
  const isHere = (/** @type {Row} */ row) => ["", original.name.trim()].includes(fileOf(row));
  /** @type {import("../../view/pixels.js").Source} */
  const source = {
    ask: (render) => run("view", { ...head, render, plan: { rows: render.length > 0 ? [] : draft.rows.filter(isHere) } }, file ? [file] : []),
    pagesAtOnce: isOnDevice() ? 1 : PAGES_PER_UPLOAD,
  };
  const isSameFile = key === opened.key;
  opened = { ...opened, key, version };
  if (isStale && isSameFile) viewer.pane.element.ariaBusy = "true";
  else if (isStale || !file) viewer.close(isStale ? say("view-loading") : say("view-no-copy"));
  else {
    const kept = new Set(draft.rows.filter(({ action }) => action === "keep").map(idOf));
    opened.loaded = viewer.open(source, isSameFile, () => (inPane = kept));
  }
  if (isStale) dispatchEvent(new Event("copies-wanted"));
  return opened.loaded;
}

/** @param {boolean} isCopy */
function switchTo(isCopy) {
  showsCopy = isCopy;
  show();
}

function showPanel() {
  if (isPointerDown) return;
  const known = parties();
  const [party, open] = [known.find(isChosen), known.filter((it) => it.some(isUndecided)).length];
  const typing = at("view-stand-in");
  if (typing === null || typing.value === typing.defaultValue) refill(controls, party ? card(party, known, () => reveal(party)) : []);
  refill(entries, list(known, party, goTo));
  nextButton.textContent = isPlanning ? say("view-planning") : say("view-next", open);
  [nextButton.disabled, undoButton.disabled] = [open === 0 || isPlanning, history.length === 0];
  sides.forEach((side, number) => (side.ariaPressed = `${showsCopy === (number === 1)}`));
}

/** Brings the view up to date with the files and the plan. */
export function show() {
  if (opened.inputs !== inputs()) {
    const candidates = originals().filter(({ name }) => !/(^|\/)\.git\//.test(name));
    const fits = fitting(originals());
    files = candidates.filter(({ file, isPasted }) => isPasted || fits.has(file));
    viewer.files.replaceChildren(...files.map(() => new Option()));
    const again = files.findIndex((file) => keyOf(file) === opened.key);
    viewer.files.selectedIndex = again >= 0 ? again : Math.max(files.findIndex(({ part }) => part === "deliverable"), 0);
    opened = { ...opened, inputs: inputs(), key: "" };
  }
  const paths = new Map(showsCopy ? stored.prepared?.files.map(({ original, path }) => [original, path]) : []);
  files.forEach((file, number) => {
    const [option, name] = [viewer.files.options[number], paths.get(keyOf(file)) ?? (file.part === "deliverable" ? file.name : keyOf(file))];
    if (option.textContent !== name) option.textContent = name;
  });
  rows = new Map(draft.rows.map((row) => [idOf(row), row]));
  // The page lists the contractor and their employer by itself, and those need not occur.
  const own = `${start.signer} ${draft.replies.party?.[0] === "client" ? "" : partyName(draft.replies)}`;
  const notFound = stored.prepared?.notFound?.filter((name) => !own.includes(name)) ?? [];
  Object.assign(at("not-found"), { hidden: notFound.length === 0, textContent: say("view-names-not-found", notFound.join(", ")) });
  showPanel();
  showTask();
  showReadings();
  viewer.restyle();
  showFile();
}

/** @param {string} value */
export function choose(value) {
  chosen = value;
  viewer.status.textContent = "";
  showPanel();
}

/** @param {Row[]} party Scrolls to its next occurrence, in this file or another. */
async function reveal(party) {
  const values = new Set(party.map(idOf));
  const [{ kind, value, context }] = party;
  const isWanted = (/** @type {import("../../view/model.js").Mark} */ { row = "" }) => values.has(row) || (kind === "area" && row !== "" && value.startsWith(row));
  await showFile();
  if (kind !== "area" && (await viewer.reveal(isWanted, false))) return;
  const places = new Set(party.flatMap((row) => stored.prepared?.places?.get(row.value) ?? []).map(({ path }) => path[0]));
  // A passage that a reviewer marked has no place, and is found in the copies.
  const holders = new Set(stored.prepared?.files.filter(({ remains }) => remains?.values.some((id) => values.has(id))).map(({ original }) => original));
  const from = viewer.files.selectedIndex + 1;
  const next = [...files.slice(from), ...files.slice(0, from)].find((file) => {
    return kind === "area" ? context === keyOf(file) : places.has(file.name) || holders.has(keyOf(file)) || fileOf(party[0]) === file.name.trim() || (kind === "image" && context.startsWith(file.name));
  });
  if (next) viewer.files.selectedIndex = files.indexOf(next);
  await showFile();
  const page = viewer.pane.slots.find(({ section }) => section.page && value.startsWith(`${section.page[0]} page ${section.number} `));
  if (page) viewer.pane.scrollTo(page.element, 0.1);
  else await viewer.reveal(isWanted, true);
}

/** @param {string} value Opens a row's controls, and shows where it occurs. */
export async function goTo(value) {
  choose(value);
  const party = parties().find(isChosen);
  controls.focus({ preventScroll: true });
  viewer.rewind();
  // A copy no longer has what was removed, and only a copy has the stand-ins in a passage.
  if (party && showsCopy && (party[0].action === "redact" || party[0].kind === "image")) switchTo(false);
  else if (party?.[0].kind === "passage" && party[0].action !== "redact" && !showsCopy) switchTo(true);
  if (party) await reveal(party);
}

function nextSuggestion() {
  const isUrgent = (/** @type {Row[]} */ [row]) => Number(isGraphic(row) || row.group === "named" || row.group === "unapplied");
  const known = parties().sort((one, other) => isUrgent(other) - isUrgent(one));
  const from = known.findIndex(isChosen) + 1;
  const next = [...known.slice(from), ...known.slice(0, from)].find((party) => party.some(isUndecided));
  if (next) goTo(idOf(next[0]));
}

/** @param {string} action */
async function applyToText(action) {
  const lines = viewer.text.value.split(/[\n\t]/).map((line) => line.trim().replace(/^[\s,;:.]+|[\s,;:]+$/g, "")).filter(folded);
  if (lines.length === 0 || lines.some((line) => folded(line).length < 2)) {
    viewer.status.textContent = say("view-too-short");
    return viewer.text.focus();
  }
  viewer.markPassage();
  getSelection()?.removeAllRanges();
  viewer.text.value = "";
  choose(addTexts(lines.length === 1 ? await viewer.asStored(lines[0]) : lines, action));
}

/** @param {HTMLElement} surface */
function showBoxes(surface) {
  for (const old of surface.querySelectorAll(":scope > .box")) old.remove();
  const isEditable = !showsCopy && surface.dataset.editable !== undefined;
  const [target, existing] = [`${surface.dataset.target} `, surface.parentElement?.querySelector(".draw")];
  if (!isEditable) return existing?.remove();
  for (const { value } of draft.rows.filter((row) => row.kind === "area" && row.value.startsWith(target))) {
    surface.appendChild(boxAt(value.slice(target.length).split(" ").map(Number))).onclick = (event) => {
      event.stopPropagation();
      choose(value);
    };
  }
  if (existing) return;
  const draw = button(say("view-box"), async () => {
    const key = opened.key;
    viewer.status.textContent = say("view-box-how");
    const edges = await drawBox(surface);
    viewer.status.textContent = "";
    if (edges) addBox((chosen = target + edges.map((edge) => Math.abs(edge).toFixed(4)).join(" ")), key);
    if (document.activeElement === document.body) draw.focus({ preventScroll: true });
  }, { className: "link draw" });
  surface.after(draw);
}

/**
 * @param {string | undefined} name
 * @param {Blob | undefined} content
 */
function download(name, content) {
  if (content === undefined) return void (viewer.status.textContent = current() ? say("view-no-copy") : say("view-not-applied"));
  // As a document, a blob would have this page's origin.
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  element("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** The passages that a reviewer marked are quoted beside the comments, and become suggestions. */
const passages = Promise.all(all(at("describe"), "[data-comment]").map(async (comment) => {
  const lines = await passagesIn(draft.submission, start.earlier?.files ?? [], comment.textContent ?? "").catch(() => []);
  comment.after(...lines.map((line) => element("blockquote", { dir: "auto" }, element("mark", {}, line))));
  return lines.filter((line) => folded(line).length >= 2);
}));

/** Reads new files; on the device, the copies follow while the view is shown. Earlier decisions stay, but can no longer be undone. */
export async function readFiles() {
  for (const value of (await passages).flat()) {
    const known = draft.rows.find((row) => folded(row.value) === folded(value));
    if (known && (known.action !== "keep" || known.addedBy === "reviewer")) continue;
    const suggestion = { ...newRow("passage", value, "keep"), reason: "Marked by the reviewer", is_suggestion: true, isDecided: false };
    draft.rows = [...draft.rows.filter((row) => row !== known), { ...suggestion, addedBy: "reviewer" }];
  }
  stored.passages = [...(stored.passages ?? []), ...(await earlierPassages())];
  history.length = 0;
  isPlanning = viewer.panel.inert = isOnDevice();
  // The pane may hold the error of an earlier attempt.
  opened.version = "";
  const planned = makeCopies(true, isPlanning).finally(() => (isPlanning = viewer.panel.inert = false));
  if (isPlanning) show();
  await planned;
}

const copyOfFile = () => current()?.files.find(({ original }) => original === opened.key);
const downloads = element("details", {}, element("summary", {}, say("view-download")), element("div", { className: "view-buttons" },
  button(say("view-download-copy"), () => download(copyOfFile()?.path.split("/").pop(), copyOfFile()?.file), { id: "view-download-copy" }),
  button(say("view-download-plan"), () => download("plan.csv", current()?.plan), { id: "view-download-plan" })));
controls.setAttribute("aria-labelledby", "view-card-title");
for (const findings of [controls, entries]) findings.dataset.findings = "";
viewer.files.onchange = showFile;
viewer.tools.append(element("div", { className: "view-switch" }, ...sides), undoButton, nextButton);
viewer.pane.element.before(colors());
viewer.actions.prepend(
  button(say("view-replace"), () => applyToText("replace"), { id: "view-replace" }),
  button(say("view-redact"), () => applyToText("redact"), { id: "view-redact" }),
);
viewer.panel.append(controls, element("div", { className: "view-lists" }, entries, viewer.legend, downloads));
viewer.panel.onpointerdown = (/** @type {PointerEvent} */ { target }) => (isPointerDown = /** @type {Element} */ (target).closest("button") !== null);
for (const type of ["click", "pointercancel", "keydown"]) {
  addEventListener(type, () => {
    if (isPointerDown) setTimeout(showPanel);
    isPointerDown = false;
  }, { capture: true });
}
addEventListener("keydown", (event) => {
  const [target, key] = [/** @type {Element} */ (event.target), event.key?.toLowerCase()];
  if (target.matches("input, textarea, select") || !at("view").checkVisibility() || at("view").inert || event.altKey || event.shiftKey) return;
  const hasControl = event.ctrlKey || event.metaKey;
  if (hasControl && key === "z") undo();
  else if (!hasControl && key === "n" && at("view").contains(target)) nextSuggestion();
  else return;
  event.preventDefault();
});
