// The side panel: the list of parties, and the controls for the chosen one.

import { button, element, say } from "../../view/ui.js";
import { SHOWN, appendSome } from "./dom.js";
import { stored } from "./draft.js";
import { placeLines } from "./findings.js";
import { decide, isGraphic, isName, isUndecided, isWeakGuess, merge, remove, rename, separate } from "./plan.js";

/** @typedef {import("./state.js").Row} Row */

const NAME_CHARS = 80;
const MERGE_CHOICES = 200;

/** @type {Map<string, number>} How many entries each group shows, once the contractor has asked for more. */
const lengths = new Map();
/** @type {Map<string, HTMLCanvasElement>} */
const thumbnails = new Map();
let showsStaying = false;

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
  if (action === "keep") return isUndecided(row) || isWeakGuess(row) ? { style: "suggest", title: say("view-undecided") } : { style: action, title: say("view-kept") };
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

/** @param {Row[]} rows */
function groupOf([row]) {
  if (isGraphic(row)) return row.kind;
  if (isUndecided(row)) return "suggested";
  return isWeakGuess(row) ? "possible" : row.isDecided || row.action !== "keep" ? row.kind : "staying";
}

/**
 * @param {Row[][]} parties
 * @param {Row[] | undefined} chosen
 * @param {(value: string) => void} choose
 * @returns {HTMLElement[]}
 */
export function list(parties, chosen, choose) {
  const rank = (/** @type {string} */ heading) => ({ suggested: -2, organization: -1, possible: 1, staying: 2 })[heading] ?? 0;
  return [...Map.groupBy(parties, groupOf)].sort(([one], [other]) => rank(one) - rank(other)).map(([heading, own]) => {
    const title = say(`entity-${heading}`);
    const details = element("details", { open: showsStaying, ontoggle: () => (showsStaying = details.open) }, element("summary", { id: "view-staying" }, title));
    const group = heading === "staying" ? details : element("div", {}, element("h2", {}, title));
    let count = 0;
    appendSome(group, own, (rows) => {
      const [[row], { style, title: outcome }] = [rows, describe(rows[0])];
      lengths.set(heading, Math.max(++count, lengths.get(heading) ?? SHOWN));
      const entry = button("", () => choose(row.value), { className: "view-entry", id: `entry-${heading}-${count}`, ariaCurrent: `${rows === chosen}` });
      entry.dataset.style = style;
      const total = element("small", {}, `×${rows.reduce((sum, it) => sum + it.count, 0)}`);
      entry.append(thumbnail(row), element("span", {}, element("bdi", {}, nameOf(row)), element("span", {}, outcome)), total);
      return entry;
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
  if (others.length === 0 || !isName(rows[0])) return [];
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
  const [row, ...members] = rows;
  const isOwn = row.addedBy === "contractor" || row.kind === "area";
  const forText = { replace: say("view-replace"), redact: say("view-redact"), ...(isOwn ? {} : { keep: say("view-keep") }) };
  const labels = row.kind === "area" ? {} : row.kind === "image" ? { replace: say("view-remove"), keep: say("view-keep") } : forText;
  const actions = Object.entries(labels).map(([action, label]) => {
    const isPressed = row.action === action && !(action === "keep" && (isUndecided(row) || isWeakGuess(row)));
    return button(label, () => decide(rows, action), { id: `view-do-${action}`, ariaPressed: `${isPressed}` });
  });
  if (isOwn) actions.push(button(say("view-delete"), () => remove(row), { id: "view-delete" }));
  const others = element("ul", {});
  appendSome(others, members, (member) => {
    const name = element("bdi", {}, nameOf(member));
    return element("li", {}, name, ` ${describe(member).title} `, button(say("view-separate"), () => separate(member), { className: "link" }));
  }, 4);
  const why = isUndecided(row) ? say(`view-from-${row.addedBy}`) || (isGraphic(row) ? "" : row.reason) : "";
  const notes = [why, ...placeLines(stored.prepared?.places?.get(row.value) ?? []).slice(0, 3)].filter(Boolean);
  const missing = element("p", { className: "fault", hidden: row.addedBy === "reviewer" }, row.kind === "area" ? say("view-box-stale") : say("view-no-match"));
  return [
    element("h2", { dir: "auto", id: "view-card-title" }, nameOf(row)),
    element("div", { className: "view-buttons" }, ...actions),
    ...(row.action === "replace" && !isGraphic(row) ? [standInField(rows)] : []),
    ...notes.map((note) => element("p", { className: "faint", dir: "auto" }, note)),
    row.count === 0 ? missing : button(say("view-next-place"), showNext, { className: "link", id: "view-next-place", hidden: row.count + members.length < 2 }),
    ...(members.length > 0 ? [others] : []),
    ...mergeField(rows, parties),
  ];
}
