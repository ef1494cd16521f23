// The task as an agent will get it, and the contractor's corrections. A correction changes the originals, so that it is
// anonymized like them.

import { button, element, say } from "../../view/ui.js";
import { originals, parts } from "./choose.js";
import { SHOWN, appendSome, at } from "./dom.js";
import { draft, isOnDevice, stored } from "./draft.js";
import { keyOf } from "./state.js";

/**
 * @typedef {object} Task As in crates/scrub/src/task/mod.rs.
 * @property {string | null} prompt
 * @property {string[]} prompt_files
 * @property {string[]} reference_files
 * @property {string | null} rubric
 * @property {{score: number, criterion: string}[]} criteria
 * @property {[string, string][]} guessed
 * @property {string[]} unread
 * @property {string[]} [unread_lines]
 * @property {string[]} with_rubric
 */
/** @typedef {{original: import("./choose.js").Original, path: string, was: string, select: HTMLSelectElement}} Choice */

const PARTS = ["prompt", "reference", "rubric", "omit"];

/** What is on the page, which must not be redrawn under a correction that is being typed. */
let shown = "";
let isEdited = false;

/** @param {string} path */
const nameOf = (path) => path.slice(path.indexOf("/") + 1);

/**
 * @param {string} text
 * @param {string} label
 */
function quoted(text, label) {
  const box = element("div", { className: "task-text", dir: "auto", tabIndex: 0, role: "group", ariaLabel: label }, text);
  box.dataset.findings = "";
  return box;
}

/**
 * @param {string} label
 * @param {HTMLElement} control
 */
const field = (label, control) => element("div", { className: "field" }, element("label", { htmlFor: control.id, dir: "auto" }, label), control);

/**
 * @param {Task} task
 * @returns {HTMLElement[]}
 */
function rubricOf({ rubric, criteria, unread_lines: lines = [] }) {
  if (rubric === null) return [];
  const heading = element("h3", {}, say("view-task-grader"));
  const warning = criteria.length > 0 ? say("view-task-unscored") : say("view-task-doubtful");
  const unread = lines.length > 0 ? [element("p", { className: "inset" }, warning), quoted(lines.join("\n"), warning)] : [];
  const free = unread.length > 0 ? unread : [element("p", { className: "hint" }, say("view-task-free"))];
  if (criteria.length === 0) return [heading, quoted(rubric, say("view-task-rubric")), ...free];
  const head = element("tr", {}, ...[say("view-task-criterion"), say("view-task-points")].map((text) => element("th", { scope: "col" }, text)));
  const rows = criteria.map(({ criterion, score }) => element("tr", {}, element("td", { dir: "auto" }, criterion), element("td", {}, `${score}`)));
  return [heading, element("table", {}, element("thead", {}, head), element("tbody", {}, ...rows)), ...unread];
}

/** @returns {Choice[]} One for each chosen file of the request that has a copy. */
function choices() {
  const paths = new Map(stored.prepared?.files.map(({ original, path }) => [original, path]));
  const files = originals().filter((one) => one.part !== "deliverable" && !one.isPasted && paths.has(keyOf(one)));
  return files.map((original, number) => {
    const path = paths.get(keyOf(original)) ?? "";
    const [was] = path.split("/");
    const options = PARTS.map((part) => new Option(say(`view-task-${part}`), part, part === was, part === was));
    return { original, path, was, select: element("select", { id: `task-file-${number}` }, ...options) };
  });
}

/** @param {Choice[]} chosen Moves each file to the part that is selected for it. */
function moveFiles(chosen) {
  const moved = new Set(chosen.map(({ original }) => original.file));
  for (const part of parts) part.files = new Map([...part.files].filter(([, file]) => !moved.has(file)));
  draft.promptFiles = [];
  for (const { original, select: { value: part } } of chosen) {
    const files = parts.find(({ name }) => name === part)?.files;
    let { name } = original;
    while (files?.has(name)) name = `request/${name}`;
    files?.set(name, original.file);
    if (part === "prompt") draft.promptFiles.push(name);
    // Boxes belong to a file by its key.
    draft.rows = draft.rows.map((row) => (row.context === keyOf(original) ? { ...row, context: keyOf({ part, name }) } : row));
  }
}

/**
 * @param {Choice[]} chosen
 * @param {HTMLTextAreaElement[]} texts The prompt and the rubric.
 */
function apply(chosen, [prompt, rubric]) {
  if (prompt.value !== prompt.defaultValue) at("request").value = draft.request = prompt.value;
  if (rubric.value !== rubric.defaultValue) at("criteria").value = draft.criteria = rubric.value;
  isEdited = false;
  moveFiles(chosen);
  for (const part of parts) part.changed();
  // page.js leads back to the first step if the request is empty now.
  dispatchEvent(new Event("hashchange"));
  if (location.hash !== "#anonymize" || at("upload").hidden) return;
  // Uploading the originals again needs the contractor's consent again.
  if (isOnDevice()) at("anonymize-go").click();
  else at("on-service").querySelector("button")?.focus();
}

/**
 * @param {Task} task
 * @param {Choice[]} chosen
 */
function corrections(task, chosen) {
  const criteria = task.criteria.map(({ score, criterion }) => `[${score < 0 ? "" : "+"}${score}] ${criterion}`).join("\n");
  const texts = Object.entries({ prompt: task.prompt, rubric: (!task.unread_lines?.length && criteria) || task.rubric }).map(([part, text]) => {
    const area = element("textarea", { id: `task-${part}`, rows: 6, dir: "auto", defaultValue: text?.replace(/\r/g, "\n") ?? "" });
    // Corrected text replaces the files that it came from. A document stays as a reference file, for its figures.
    area.oninput = () => {
      for (const { was, path, select } of chosen.filter((it) => it.was === part && it.select.value === part)) {
        if (area.value !== area.defaultValue) select.value = was === "prompt" && task.reference_files.includes(path) ? "reference" : "omit";
      }
    };
    return area;
  });
  const files = element("div", {});
  appendSome(files, chosen, ({ original, select }) => field(original.name, select));
  return element("details", { className: "more", open: task.prompt === null }, element("summary", {}, say("view-task-correct")),
    field(say("view-task-prompt"), texts[0]), field(say("view-task-rubric"), texts[1]), files,
    element("p", {}, button(say("view-task-apply"), () => apply(chosen, texts), { id: "task-apply" })));
}

/** Shows the task of the current copies. */
export function showTask() {
  const task = stored.prepared?.task;
  const key = JSON.stringify([task, stored.prepared?.inputs]);
  if (key === shown) return;
  [shown, isEdited] = [key, false];
  if (!task) return at("task").replaceChildren();
  const notes = [
    ...task.guessed.map(([path, part]) => say(`view-task-guessed-${part}`, nameOf(path))),
    ...task.with_rubric.map((path) => say("view-task-exposed", nameOf(path))),
    ...task.unread.map((path) => say("view-task-unread", nameOf(path))),
  ];
  const names = task.reference_files.slice(0, SHOWN).map(nameOf).join(", ") + (task.reference_files.length > SHOWN ? ", …" : "");
  at("task").replaceChildren(
    element("h2", {}, say("view-task")),
    ...notes.slice(0, SHOWN).map((note) => element("p", { className: "inset" }, note)),
    task.prompt === null ? element("p", { className: "ask" }, say("view-task-none")) : quoted(task.prompt, say("view-task-prompt")),
    names && element("p", {}, say("view-task-files", names)),
    ...rubricOf(task),
    corrections(task, choices()),
  );
}

at("task").addEventListener("input", () => (isEdited = true));
// Going on applies a correction, and shows its result first.
for (const id of ["anonymized", "check-go"]) {
  at(id).addEventListener("click", (event) => {
    if (!isEdited || at("task").hidden) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    at("task-apply").click();
  }, { capture: true });
}
