// The anonymization plan: each entity in its context, to be replaced, redacted or kept.

import { appendSome, at, radios, reasonField, say, toggle } from "./dom.js";
import { draft, save } from "./draft.js";
import { placeLines } from "./findings.js";
import { element } from "./service.js";

/**
 * A row of the plan. `isDecided` marks one that the contractor changed.
 * @typedef {{kind: string, value: string, count: number, action: string, stand_in: string, reason: string, context: string,
 *   isDecided?: boolean}} Row
 */

/**
 * @param {Row} row
 * @returns {(string | HTMLElement)[]} Its context, with the value or one of its words marked.
 */
function marked({ value, context }) {
  const forms = [value, ...value.split(" ").filter((word) => word.length > 2)];
  const pattern = new RegExp(`(${forms.map((form) => form.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|")})`, "iu");
  return context.split(pattern).map((part, number) => (number % 2 === 1 ? element("mark", {}, part) : part));
}

/**
 * @param {number} number The position of its row.
 * @param {import("./findings.js").Place[]} places
 * @returns {HTMLElement}
 */
function entity(number, places) {
  const row = draft.rows[number];
  const decide = (/** @type {Partial<Row>} */ change) => {
    Object.assign(row, change, { isDecided: true });
    toggle(reason, row.action === "keep");
    save();
  };
  const reason = reasonField(`entity-${number}-reason`, row.reason, (text) => decide({ reason: text }));
  toggle(reason, row.action === "keep");
  const replace = row.stand_in ? say("anonymize-replace-with", row.stand_in) : say("anonymize-replace");
  /** @type {[string, string][]} */
  const actions = [["replace", replace], ["redact", say("anonymize-redact")], ["keep", say("anonymize-keep")]];
  return element(
    "fieldset", { className: "field entity" },
    element("legend", {}, element("bdi", {}, row.value), element("span", { className: "optional" }, ` ×${row.count}`)),
    element("p", { dir: "auto" }, ...marked(row)),
    ...placeLines(places).map((line) => element("p", { className: "small", dir: "auto" }, line)),
    element("div", { className: "row" }, ...radios(`entity-${number}`, actions, row.action, (action) => decide({ action }))),
    reason,
  );
}

/**
 * Rows that no longer occur in the files stay in the plan, in case they come back.
 * @param {import("./findings.js").Place[][]} places For each row.
 */
export function showEntities(places) {
  const occurring = [...draft.rows.keys()].filter((number) => draft.rows[number].count > 0);
  const groups = [...Map.groupBy(occurring, (number) => draft.rows[number].kind)].map(([kind, numbers]) => {
    const group = element("div", {}, element("h2", {}, say(`entity-${kind}`) || kind));
    appendSome(group, numbers, (number) => entity(number, places[number] ?? []));
    return group;
  });
  at("entities").replaceChildren(...groups);
}
