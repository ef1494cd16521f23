// What the scan of the files to submit still finds, and why it stays.

import { all, appendSome, at, reasonField, say } from "./dom.js";
import { draft, save, start } from "./draft.js";
import { element } from "./service.js";

/**
 * @typedef {{path: string[], channel?: string, sheet?: string, cell?: string, slide?: number, page?: number,
 *   paragraph?: number, line?: number}} Place
 * @typedef {{id: string, rule: string, severity: string, location: Place, excerpt: string, why: string, what: string}} Finding
 */

const PLACES_SHOWN = 5;
const VALUE_CHARS = 120;

/** @type {{findings: Finding[], reason: string}[]} Findings that need a reason, by rule. */
let groups = [];

/**
 * @param {Place} place
 * @returns {string} Where it is in its file, such as "Sheet Costs, B4".
 */
function inFile({ channel = "visible", sheet, cell, slide, page, paragraph, line }) {
  const named = (/** @type {string} */ what, /** @type {string | number | undefined} */ value) => value && say(`place-${what}`, value);
  const parts = [named("sheet", sheet), sheet ? cell : named("cell", cell), named("slide", slide), named("page", page)].filter(Boolean);
  if (channel !== "visible") parts.push(say(`place-${channel}`) || say("place-other"));
  return parts.join(", ") || named("line", line) || named("paragraph", paragraph) || "";
}

/**
 * @param {Place[]} places
 * @returns {string[]} A line for each file. The title is the file without a name, and a backslash is what the second pass read.
 */
export function placeLines(places) {
  return [...Map.groupBy(places, ({ path }) => path.join(" › "))].map(([file, own]) => {
    const within = [...new Set(own.map(inFile))].filter(Boolean).join(" · ");
    if (file === "\\") return say("place-picture-text");
    return file === "" ? say("q-title") : [file, within].filter(Boolean).join(": ");
  });
}

/**
 * @param {Finding[]} findings
 * @returns {Finding[][]}
 */
function byRule(findings) {
  return [...Map.groupBy(findings, ({ rule }) => rule).values()];
}

/**
 * @param {Finding[]} findings Of one rule.
 * @returns {HTMLElement}
 */
function describe(findings) {
  const [{ rule, why, what }] = findings;
  const lang = rule ? "en" : document.documentElement.lang;
  const places = element("ul", { className: "small", dir: "auto" });
  const lines = new Set(findings.map(({ location, excerpt }) => `${placeLines([location])}${excerpt && ` (${excerpt})`}`));
  appendSome(places, [...lines], (line) => element("li", {}, line), PLACES_SHOWN);
  return element("div", { className: "entity" }, element("h3", { lang }, why), element("p", { className: "hint", lang }, what), places);
}

/**
 * A finding's ID changes with any byte of its file, so reasons are remembered by what was found.
 * @param {Finding} finding
 * @returns {string}
 */
function keyOf({ rule, excerpt, location }) {
  return `${rule} ${excerpt || location.path.join("/")}`;
}

/**
 * @param {import("./state.js").Prepared} prepared
 * @param {boolean} awaitsOcr Whether the second pass is still to read the images.
 */
export function showFindings({ report, kept, settled, values }, awaitsOcr) {
  /** @type {{findings: Finding[], notRead: {id: string, path: string[], reason: string}[]}} */
  const { findings, notRead } = JSON.parse(report);
  for (const finding of findings) finding.excerpt = values[finding.id]?.slice(0, VALUE_CHARS) ?? finding.excerpt;
  const isBlocking = (/** @type {Finding} */ { severity }) => start.blocking.includes(severity);
  const unread = notRead.filter(({ reason }) => !start.harmless.includes(reason) && !(awaitsOcr && reason === "no-ocr")).map(({ id, path }) => (
    { id, rule: "", severity: "", location: { path }, excerpt: "", why: say("submit-unread"), what: say("submit-unread-hint") }
  ));
  groups = byRule([...findings.filter((finding) => isBlocking(finding) && !(finding.id in kept)), ...unread]).map((found) => {
    const given = found.map((finding) => (draft.reasons[keyOf(finding)] ??= start.earlier?.reasons[finding.id] ?? ""));
    // A reason for some findings does not cover new ones.
    return { findings: found, reason: given.every(Boolean) ? given[0] : "" };
  });
  const asked = groups.map((group, number) => {
    const card = describe(group.findings);
    card.append(reasonField(`reason-${number}`, group.reason, (reason) => {
      group.reason = reason;
      for (const finding of group.findings) draft.reasons[keyOf(finding)] = reason;
      save();
    }));
    return card;
  });
  const known = new Set(settled);
  const minor = byRule(findings.filter((finding) => !isBlocking(finding) && !known.has(finding.id))).map(describe);
  for (const [id, cards] of Object.entries({ found: asked, minor })) {
    at(id).hidden = cards.length === 0;
    all(at(id), "[data-findings]")[0].replaceChildren(...cards);
  }
}

/**
 * @param {import("./state.js").Prepared} prepared
 * @returns {Record<string, string>} The reason for each blocking finding, by its ID.
 */
export function reasons({ kept }) {
  return Object.fromEntries([...Object.entries(kept), ...groups.flatMap(({ findings, reason }) => findings.map(({ id }) => [id, reason]))]);
}
