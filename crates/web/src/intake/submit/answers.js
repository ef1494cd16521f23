// The interview: what is asked once a word is chosen, lists that grow, and the answers as one object.

const ANSWERS = "answers/";
const NUMBERED = ["id", "name", "for", "aria-describedby", "data-for"];
let added = 0;

// Only what belongs to a chosen word is asked, and counts.
function showAsked() {
  for (const more of form.querySelectorAll("[data-for]")) more.disabled = !at(more.dataset.for).checked;
}

function addTo(list, number = added) {
  const item = list.querySelector("template").content.cloneNode(true).firstElementChild;
  added = Math.max(added, number) + 1;
  for (const part of item.querySelectorAll("*")) {
    for (const name of NUMBERED) {
      if (part.hasAttribute(name)) part.setAttribute(name, part.getAttribute(name).replace("@", number));
    }
  }
  list.querySelector("ol").append(item);
  showRemovable(list);
  return item;
}

function showRemovable(list) {
  const buttons = list.querySelectorAll("[data-do=remove]");
  for (const button of buttons) button.hidden = buttons.length <= Number(list.dataset.least);
}

function field(path) {
  return form.elements.namedItem(ANSWERS + path);
}

function itemsOf(path) {
  return form.querySelector(`[data-many="${ANSWERS}${path}"] > ol`).children;
}

// Whether days are in order; those that are missing are spoken of elsewhere.
function areInOrder(...days) {
  const known = days.filter((day) => day !== "");
  return known.every((day, number) => number === 0 || known[number - 1] <= day);
}

// Things in a list that are told apart by these answers: each is said once.
function compareItems(path, names) {
  const seen = new Set();
  for (const item of itemsOf(path)) {
    const chosen = names.map((name) => item.querySelector(`[name$="/${name}"]:checked`));
    const what = chosen.map((answer) => answer?.value).join(" ");
    const isAgain = chosen.every(Boolean) && seen.has(what);
    seen.add(what);
    for (const answer of item.querySelectorAll(`[name$="/${names.at(-1)}"]`)) {
      object(answer, isAgain && answer.checked ? form.dataset.again : "");
    }
  }
}

// Answers that have to fit each other.
function compare() {
  const { spread, order, within, cover } = form.dataset;
  const percent = field("own-work/authorship_percent");
  const isAlone = itemsOf("own-work/co_authors").length === 0;
  object(percent, percent.value !== "" && (percent.value === "100") !== isAlone ? spread : "");
  const [start, end] = [field("work-period/start"), field("work-period/end")];
  object(end, areInOrder(start.value, end.value) ? "" : order);
  const [first, last] = [field("effort/period/start"), field("effort/period/end")];
  object(first, areInOrder(start.value, first.value, end.value) ? "" : within);
  object(last, areInOrder(first.value, last.value) ? (areInOrder(last.value, end.value) ? "" : within) : order);
  const isCovered = form.querySelector("[name^='answers/nda-check/agreements'][value=covered]:enabled:checked");
  const permission = field("nda-check/permission");
  const hasCover = itemsOf("nda-check/exclusions").length > 0 || permission.value === "obtained";
  object(permission[0], isCovered && !hasCover ? cover : "");
  compareItems("nda-check/exclusions", ["ground"]);
  compareItems("redaction-check/removed", ["category", "method"]);
  compareChannels();
}

function put(answers, path, value) {
  const names = path.split("/");
  const last = names.pop();
  let inner = answers;
  for (const name of names) {
    // A word that has more below it is the name of that.
    if (typeof inner[name] !== "object") inner[name] = {};
    inner = inner[name];
  }
  inner[last] = value;
}

function valueOf(control) {
  const { type, dataset } = control;
  const text = written(control);
  if (type === "number") return Math.round(Number(text) * Number(dataset.times ?? 1));
  if (dataset.words !== undefined) return text.split(",").map((word) => word.trim()).filter(Boolean);
  return dataset.capital === undefined ? text : text.toUpperCase();
}

// The fields that say something now.
function answered() {
  const isChosen = ({ type, checked }) => !["radio", "checkbox"].includes(type) || checked;
  const isAnswer = (it) => it.name?.startsWith(ANSWERS) && !it.matches(":disabled") && isChosen(it);
  return [...form.elements].filter(isAnswer);
}

// Their names, with what somebody wrote or chose there.
function filled() {
  const isTyped = ({ type, value }) => type !== "hidden" && value !== "";
  return answered().filter(isTyped).map(({ name: field, value }) => [field, value]);
}

// Fills them in as they were.
function fill(fields) {
  for (const list of form.querySelectorAll("[data-least]")) {
    const start = `${list.dataset.many}/`;
    const inside = fields.filter(([field]) => field.startsWith(start));
    const numbers = inside.map(([field]) => Number.parseInt(field.slice(start.length), 10));
    for (const number of new Set(numbers)) addTo(list, number);
  }
  const values = new Map(fields);
  for (const control of form.elements) {
    const value = values.get(control.name);
    if (value === undefined) continue;
    if (["radio", "checkbox"].includes(control.type)) control.checked = control.value === value;
    else control.value = value;
  }
}

// What the form says, as the service reads it.
function answers() {
  const all = {};
  for (const list of form.querySelectorAll("[data-many]")) put(all, list.dataset.many, []);
  for (const control of answered()) {
    if (written(control) !== "") put(all, control.name, valueOf(control));
  }
  // What was removed from a list left a gap.
  const withoutGaps = (_, value) => (Array.isArray(value) ? value.filter(() => true) : value);
  return JSON.parse(JSON.stringify(all, withoutGaps)).answers;
}

function changedAnswers() {
  showAsked();
  compare();
  keepAnswers();
}

form.addEventListener("click", ({ target }) => {
  const act = target.closest("[data-do=add], [data-do=remove]")?.dataset.do;
  if (act === undefined) return;
  const list = target.closest("[data-least]");
  if (act === "add") {
    addTo(list).querySelector("input, textarea").focus();
  } else {
    target.closest("li").remove();
    showRemovable(list);
    list.querySelector("[data-do=add]").focus();
  }
  changedAnswers();
});
form.addEventListener("input", changedAnswers);

fill(kept.answers);
for (const list of form.querySelectorAll("[data-least='1']")) {
  if (list.querySelector("ol").children.length === 0) addTo(list);
}
showAsked();
compare();
