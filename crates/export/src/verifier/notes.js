// Custody notes with names in place of wire values, by the same tables as in the PDF report. They are in English.

/* global NOTES, TERMS */
/* exported isHoldMatch, noteOf, term */

/**
 * @typedef {{event: string, note: string, signed_by: {key: string}, received_by: ?{key: string}}} CustodyEvent
 */

/**
 * The tables of `names.rs`.
 * @type {{notes: string[][], terms: string[][]}}
 */
// @ts-expect-error The build defines them in front of this script.
const NAMES = { notes: NOTES, terms: TERMS };

/**
 * The names of one wire value or of several, which commas separate.
 * @param {string} group
 * @param {string} values
 * @returns {string}
 */
function term(group, values) {
  return values.split(", ").map((value) => {
    const unlisted = group === "obstacle" ? `requirement ID: ${value}` : value.replaceAll("-", " ");
    return NAMES.terms.find((it) => it[0] === group && it[1] === value)?.[2] ?? unlisted;
  }).join("; ");
}

/**
 * The text for each `{}` of a form, each as short as possible; null if the text has another form.
 * @param {string} form
 * @param {string} text
 * @returns {?string[]}
 */
function captures(form, text) {
  const [first, ...between] = form.split("{}");
  const last = between.pop();
  if (last === undefined) return form === text ? [] : null;
  if (!text.startsWith(first) || !text.slice(first.length).endsWith(last)) return null;
  let rest = text.slice(first.length, text.length - last.length);
  const found = [];
  for (const literal of between) {
    const at = rest.indexOf(literal);
    if (at < 0) return null;
    found.push(rest.slice(0, at));
    rest = rest.slice(at + literal.length);
  }
  return [...found, rest];
}

/**
 * Whether the event is the service's record that the submission matched a legal hold's keywords.
 * @param {CustodyEvent} event
 * @returns {boolean}
 */
function isHoldMatch(event) {
  return event.received_by?.key === event.signed_by.key;
}

/**
 * The note of an event. A note of an unknown form is returned as it is.
 * @param {CustodyEvent} event
 * @returns {string}
 */
function noteOf(event) {
  const [kind, note] = [isHoldMatch(event) ? "hold-match" : event.event, String(event.note)];
  for (const [own, from, to] of NAMES.notes) {
    const texts = own === kind ? captures(from, note) : null;
    if (texts === null) continue;
    return to.replace(/\{(\d)(?::(\w+))?\}/g, (_, number, group) => (group ? term(group, texts[number]) : texts[number]));
  }
  return note;
}
