// A form of which the address shows one question at a time: says at once what is missing in it. Without
// this, the service says it when the answers are checked.

const form = document.querySelector("form.questions");
const title = document.title;

// The first field of a question that is not filled in as it should be, with what to say about it.
function problems(question) {
  const found = new Map();
  for (const field of question.querySelectorAll("input, select, textarea")) {
    if (field.matches(":disabled")) continue;
    const { valueMissing, valid } = field.validity;
    const isEmpty = valueMissing || (field.required && field.value.trim() === "");
    if (valid && !isEmpty) continue;
    const words = isEmpty ? field.dataset.missing : field.dataset.unfit;
    if (words && !found.has(field.name)) found.set(field.name, { field, words });
  }
  return [...found.values()];
}

function element(name, properties, ...children) {
  const made = Object.assign(document.createElement(name), properties);
  made.append(...children);
  return made;
}

// For each field that is marked as wrong, by its name: what removes the marks.
const complaints = new Map();

function clearCorrected() {
  for (const [fieldName, { question, clear }] of complaints) {
    if (problems(question).some(({ field }) => field.name === fieldName)) continue;
    complaints.delete(fieldName);
    clear();
    if (question.querySelector(".summary.scripted li")) continue;
    question.querySelector(".summary.scripted")?.remove();
    name();
  }
}
form.addEventListener("input", clearCorrected);

function forget(question) {
  question.querySelectorAll(".scripted").forEach((it) => it.remove());
  question.querySelectorAll(".faulty").forEach((it) => it.classList.remove("faulty"));
  question.querySelectorAll("[aria-invalid]").forEach((it) => it.removeAttribute("aria-invalid"));
}

function complain(question, found) {
  const items = found.map(({ field, words }) => {
    const place = field.closest(".field");
    place.classList.add("faulty");
    field.setAttribute("aria-invalid", "true");
    const line = element("p", { className: "fault scripted", id: `${field.name}-now` }, words);
    const hint = place.querySelector(":scope > .hint");
    if (hint) hint.after(line);
    else if (place.firstElementChild.matches("label, legend")) place.firstElementChild.after(line);
    else place.prepend(line);
    field.setAttribute("aria-describedby", [hint?.id, line.id].filter(Boolean).join(" "));
    // Some forms have one message for many fields.
    const label = form.dataset.labelsErrors === undefined ? "" : `${place.querySelector("legend, label").textContent} – `;
    const link = element("a", { href: `#${field.id}` }, label, words);
    link.addEventListener("click", (event) => {
      event.preventDefault();
      field.focus();
    });
    const item = element("li", {}, link);
    const clear = () => {
      for (const part of [item, line]) part.remove();
      place.classList.remove("faulty");
      field.removeAttribute("aria-invalid");
    };
    complaints.set(field.name, { question, clear });
    return item;
  });
  const heading = element("h2", {}, form.dataset.summary);
  const summary = element("div", { className: "summary scripted", tabIndex: -1 }, heading, element("ul", {}, ...items));
  summary.setAttribute("role", "alert");
  question.querySelector(".caption").before(summary);
  document.title = `${form.dataset.prefix} ${title}`;
  summary.focus();
}

// Whether a question may be left.
function passes(question) {
  forget(question);
  const found = problems(question);
  if (found.length > 0) complain(question, found);
  return found.length === 0;
}

const onward = ":scope > a.button, :scope > button";

form.addEventListener("click", (event) => {
  const goes = event.target.closest("a.button, button[name=do]");
  const question = goes?.closest(".question");
  if (question && question.id !== "check" && !passes(question)) event.preventDefault();
});

// Enter goes on to the next question, as a button would.
form.addEventListener("keydown", (event) => {
  const isLine = event.target.matches("input:not([type=checkbox], [type=radio], [type=file])");
  if (event.key !== "Enter" || !isLine) return;
  event.preventDefault();
  event.target.closest(".question").querySelector(onward)?.click();
});

function name() {
  const shown = [...form.querySelectorAll(".question")].find((it) => it.offsetParent !== null);
  const heading = shown?.querySelector("h1")?.textContent;
  if (heading) document.title = `${heading} – ${title}`;
}

addEventListener("hashchange", name);
if (location.hash !== "#check") name();
