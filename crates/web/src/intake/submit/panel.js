// The side panel: the list of parties, and the controls for the chosen one.

import { button, element, say } from "../../view/ui.js";
import { SHOWN, appendSome } from "./dom.js";
import { stored } from "./draft.js";
import { placeLines } from "./findings.js";
import { decide, isFact, isGraphic, isName, isUndecided, merge, remove, rename, separate } from "./plan.js";
import { fileOf, idOf } from "./state.js";

/** @typedef {import("./state.js").Row} Row */

const NAME_CHARS = 80;
const CONTEXT_WORDS = 4;
const MERGE_CHOICES = 200;
const EXAMPLES = 4;
/** The groups of what remains, the most telling first. */
const LISTS = ["named", "unapplied", "passage", "column", "person", "name", "script", "host", "handle", "number", "place", "phrase", "word"].map((group) => `list-${group}`);
/** What these have is kept only one by one. */
const URGENT = LISTS.slice(0, 2);
const COLLAPSED = ["facts", "staying"];

/** @type {Map<string, number>} How many entries each group shows, once the contractor has asked for more. */
const lengths = new Map();
/** @type {Map<string, HTMLCanvasElement>} */
const thumbnails = new Map();
/** @type {Set<string>} The collapsed groups that the contractor has opened. */
const expanded = new Set();

/** @param {Row} row */
function nameOf({ kind, value, reason, context }) {
  if (kind === "area") return [context.slice(context.indexOf("/") + 1), say("place-page", value.split(" ")[3])].filter(Boolean).join(", ");
  return kind === "image" ? reason : value.length > NAME_CHARS ? `${value.slice(0, NAME_CHARS)}…` : value;
}

/**
 * @param {Row} row
 * @returns {{style: string, title: string}} How it is highlighted, and what happens to it.
 */
export function describe(row) {
  const { action, kind, stand_in: standIn } = row;
  if (row.count === 0 && row.addedBy === "contractor") return { style: "high", title: say("view-not-applicable") };
  if (isFact(row)) return { style: "keep", title: say("view-undecided") };
  if (action === "keep") return isUndecided(row) ? { style: "suggest", title: say("view-undecided") } : { style: action, title: say("view-kept") };
  if (kind === "image") return { style: "redact", title: say("view-removed") };
  return { style: action, title: action === "redact" ? say("view-redacted") : `→ ${standIn || "…"}` };
}

/**
 * @param {Row} row
 * @returns {HTMLElement | string} A canvas, since the page may load no image from a data URL.
 */
function thumbnail({ value, kind }) {
  const png = kind === "image" && stored.prepared?.thumbnails?.[value];
  if (png && !thumbnails.has(value)) {
    const canvas = element("canvas", { width: 0, height: 0 });
    thumbnails.set(value, canvas);
    createImageBitmap(new Blob([Uint8Array.from(atob(png), (byte) => byte.charCodeAt(0))])).then((image) => {
      Object.assign(canvas, { width: image.width, height: image.height }).getContext("2d")?.drawImage(image, 0, 0);
    }, () => {});
  }
  return thumbnails.get(value) ?? "";
}

/**
 * @param {Row} row
 * @returns {string} The words next to one of its occurrences.
 */
function around({ value, context }) {
  const at = Math.max(context.toLowerCase().indexOf(value.toLowerCase()), 0);
  const [before, after] = [context.slice(0, at).split(" "), context.slice(at + value.length).split(" ")];
  return [before.slice(-CONTEXT_WORDS).join(" "), context.slice(at, at + value.length), after.slice(0, CONTEXT_WORDS).join(" ")].join("");
}

/** @param {Row[]} rows A passage is its own context, and shows what would take its place. */
function hintOf(rows) {
  const [row] = rows;
  if (row.column) return `${say("view-column-values", rows.length)} ${rows.slice(0, EXAMPLES).map(nameOf).join(", ")}`;
  return row.kind === "passage" ? `→ ${row.stand_in || "[omitted]"}${fileOf(row) && ` (${fileOf(row)})`}` : around(row);
}

/** @returns {HTMLElement} What the colors of the highlights mean. */
export function colors() {
  const meanings = { suggest: "undecided", replace: "color-replace", redact: "redacted", keep: "kept", high: "color-high", concealed: "color-concealed" };
  const lines = Object.entries(meanings).map(([style, meaning]) => {
    const mark = element("mark", {}, say(`view-${meaning}`));
    mark.dataset.style = style;
    return element("li", {}, mark);
  });
  return element("ul", { id: "view-colors", className: "view-colors", ariaLabel: say("view-colors") }, ...lines);
}

/** @param {Row[]} rows */
function groupOf([row]) {
  if (isGraphic(row)) return row.kind;
  if (isUndecided(row)) return LISTS.find((heading) => heading === `list-${row.group}`) ?? "suggested";
  return isFact(row) ? "facts" : row.isDecided || row.action !== "keep" ? row.kind : "staying";
}

/** @param {string} heading */
function rank(heading) {
  const first = [...URGENT, "suggested", ...LISTS.slice(URGENT.length), "organization"];
  return first.includes(heading) ? first.indexOf(heading) : first.length + 1 + COLLAPSED.indexOf(heading);
}

/**
 * @param {string} heading
 * @param {Row[][]} own
 * @returns {HTMLElement} The start of a group.
 */
function frame(heading, own) {
  const title = say(`entity-${heading}`);
  if (COLLAPSED.includes(heading)) {
    const ontoggle = () => (details.open ? expanded.add(heading) : expanded.delete(heading));
    const details = element("details", { open: expanded.has(heading), ontoggle }, element("summary", { id: `view-${heading}` }, title));
    return details;
  }
  const keep = button(say("view-keep-rest"), () => decide(own.flat(), "keep"), { className: "link", id: `keep-${heading}` });
  return element("div", {}, element("div", { className: "view-group" }, element("h2", {}, title), ...(LISTS.indexOf(heading) >= URGENT.length ? [keep] : [])));
}

/**
 * @param {Row[][]} parties
 * @param {Row[] | undefined} chosen
 * @param {(value: string) => void} choose
 * @returns {HTMLElement[]}
 */
export function list(parties, chosen, choose) {
  return [...Map.groupBy(parties, groupOf)].sort(([one], [other]) => rank(one) - rank(other)).map(([heading, own]) => {
    const group = frame(heading, own);
    let count = 0;
    appendSome(group, own, (rows) => {
      const [[row], { style, title: outcome }] = [rows, describe(rows[0])];
      lengths.set(heading, Math.max(++count, lengths.get(heading) ?? SHOWN));
      const entry = button("", () => choose(idOf(row)), { className: "view-entry", id: `entry-${heading}-${count}`, ariaCurrent: `${rows === chosen}` });
      entry.dataset.style = style;
      const total = element("small", {}, `×${rows.reduce((sum, it) => sum + it.count, 0)}`);
      const isListed = LISTS.includes(heading) || heading === "facts";
      const detail = element("span", { dir: "auto" }, isListed || row.column ? hintOf(rows) : outcome);
      entry.append(thumbnail(row), element("span", {}, element("bdi", {}, row.column || nameOf(row)), detail), total);
      if (!isListed || heading === "list-unapplied") return entry;
      // An invented amount or date would read as a real one.
      const action = isFact(row) ? "redact" : "replace";
      const label = say(`view-${action}`);
      const go = button(label, () => decide(rows, action), { className: "link", id: `do-${heading}-${count}`, ariaLabel: `${label}: ${row.column || nameOf(row)}` });
      return element("div", { className: "view-item" }, entry, go);
    }, lengths.get(heading));
    return group;
  });
}

/** @param {Row[]} rows */
function standInField(rows) {
  const input = element("input", { type: "text", id: "view-stand-in", defaultValue: rows[0].stand_in, maxLength: 200, dir: "auto", spellcheck: false });
  const apply = () => {
    if (input.value === input.defaultValue) return;
    input.defaultValue = input.value;
    rename(rows, input.value.trim());
  };
  input.onblur = apply;
  input.onkeydown = (event) => {
    if (event.key !== "Enter") return;
    event.preventDefault();
    event.stopPropagation();
    apply();
  };
  return element("div", {}, element("label", { htmlFor: input.id }, say("view-stand-in")), input);
}

/**
 * @param {Row[]} rows
 * @param {Row[][]} parties
 */
function mergeField(rows, parties) {
  const others = parties.filter((it) => it !== rows && it[0].party === it[0].value).slice(0, MERGE_CHOICES).map(([main]) => main);
  if (others.length === 0 || !isName(rows[0]) || rows[0].column) return [];
  const select = element("select", { id: "view-party", ariaLabel: say("view-merge-with") }, ...others.map((row) => new Option(nameOf(row))));
  const go = button(say("view-merge"), () => merge(rows, others[select.selectedIndex]), { id: "view-merge" });
  return [element("details", {}, element("summary", {}, say("view-merge-with")), element("div", { className: "view-buttons" }, select, go))];
}

/**
 * @param {Row[]} rows One party.
 * @param {Row[][]} parties
 * @param {() => void} showNext Goes to its next occurrence.
 * @returns {HTMLElement[]}
 */
export function card(rows, parties, showNext) {
  const [row] = rows;
  const members = row.column ? rows : rows.slice(1);
  const isOwn = row.addedBy === "contractor" || row.kind === "area";
  const forText = { replace: say("view-replace"), redact: say("view-redact"), ...(isOwn ? {} : { keep: say("view-keep") }) };
  const labels = row.kind === "area" ? {} : row.kind === "image" ? { replace: say("view-remove"), keep: say("view-keep") } : forText;
  const actions = Object.entries(labels).map(([action, label]) => {
    const isPressed = row.action === action && !(action === "keep" && (isUndecided(row) || isFact(row)));
    return button(label, () => decide(rows, action), { id: `view-do-${action}`, ariaPressed: `${isPressed}` });
  });
  if (isOwn) actions.push(button(say("view-delete"), () => remove(row), { id: "view-delete" }));
  const others = element("ul", {});
  appendSome(others, members, (member) => {
    const name = element("bdi", {}, nameOf(member));
    return element("li", {}, name, ` ${describe(member).title} `, button(say("view-separate"), () => separate(member), { className: "link" }));
  }, 4);
  const origin = say(row.group === "unapplied" ? "view-unapplied" : `view-from-${row.addedBy}`);
  const why = isUndecided(row) ? origin || (isGraphic(row) || row.column ? "" : row.reason) : "";
  const notes = [why, row.kind === "passage" && row.action === "keep" ? hintOf(rows) : "", ...placeLines(stored.prepared?.places?.get(idOf(row)) ?? []).slice(0, 3)].filter(Boolean);
  const missing = element("p", { className: "fault", hidden: row.addedBy === "reviewer" }, row.kind === "area" ? say("view-box-stale") : say("view-no-match"));
  return [
    element("h2", { dir: "auto", id: "view-card-title" }, row.column || nameOf(row)),
    element("div", { className: "view-buttons" }, ...actions),
    ...(row.action === "replace" && !isGraphic(row) && !row.column ? [standInField(rows)] : []),
    ...notes.map((note) => element("p", { className: "faint", dir: "auto" }, note)),
    row.count === 0 ? missing : button(say("view-next-place"), showNext, { className: "link", id: "view-next-place", hidden: row.count + members.length < 2 }),
    ...(members.length > 0 ? [others] : []),
    ...mergeField(rows, parties),
  ];
}
