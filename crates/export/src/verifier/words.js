// Messages in the language of the page, from the catalogues that stand before this script. Why something fails is said
// in English, as the program says it.

const LANGUAGE = document.documentElement.lang in CATALOGUES ? document.documentElement.lang : "en";
const MESSAGES = new Map(
  [...CATALOGUES[LANGUAGE].join("\n").matchAll(/^([\w-]+) = (.*(?:\n .*)*)/gm)].map(([, id, text]) => [id, text]),
);

function say(id, blanks = {}) {
  const message = MESSAGES.get(id);
  const forms = new Map([...message.matchAll(/^ +\*?\[(\w+)\] (.*)/gm)].map(([, form, text]) => [form, text]));
  const chosen = forms.size > 0 && forms.get(new Intl.PluralRules(LANGUAGE).select(blanks.count));
  const filled = (_, name) => (name === "count" ? blanks.count.toLocaleString(LANGUAGE) : blanks[name]);
  return (chosen || forms.get("other") || message).replace(/\{ \$(\w+) \}/g, filled);
}

/**
 * The display name of a statement type. An unknown type is shown as it is.
 * @param {string} kind
 * @returns {string}
 */
function kindName(kind) {
  return kind === "unreadable" ? say("event-unreadable") : (MESSAGES.get(`kind-${kind}`) ?? kind);
}

/**
 * The display name of a wire value. An unknown value is shown as it is.
 * @param {string} group
 * @param {string} value
 * @returns {string}
 */
function valueName(group, value) {
  return MESSAGES.get(`${group}-${value}`) ?? value;
}

function inWords(list) {
  return new Intl.ListFormat(LANGUAGE).format(list);
}
