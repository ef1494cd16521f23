// What members typed outlives a session that ended, a refusal, and second thoughts before a signature: the page of the
// form has it again. Only this tab has it, and forgets it with the next page that is none of these.

const TYPED = "typed";
// The question that was asked last: whoever comes back from what was found has it again.
const ASKED = "asked";
const FIELDS = "textarea, select, input:not([type=hidden], [type=file], [type=password])";
const { reader } = document.querySelector("form[data-reader]")?.dataset ?? {};
const address = () => location.pathname + location.search;
const here = address();
// Signing in, a refusal, a form with something to mend, and what is to be signed.
const isBetween = document.querySelector("#typed, #to-sign, main .summary") !== null;

// Whoever signed in after somebody else is not led to what that one typed, nor finds it here.
function recall(name) {
  const found = JSON.parse(sessionStorage.getItem(name));
  if (reader === undefined || found?.reader === reader) return found;
  sessionStorage.removeItem(name);
  return null;
}

let kept = recall(TYPED);
const asked = recall(ASKED);
let isFilledIn = false;

function fieldsOf(form) {
  const fields = [...form.elements].filter((field) => field.id !== "" && field.matches(FIELDS));
  const isTick = ({ type }) => type === "checkbox" || type === "radio";
  return Object.fromEntries(fields.map((field) => [field.id, isTick(field) ? field.checked : field.value]));
}

function fillIn(fields) {
  for (const [id, was] of Object.entries(fields)) {
    const field = document.getElementById(id);
    const state = typeof was === "boolean" ? "checked" : "value";
    if (!field?.matches(FIELDS) || field[state] === was) continue;
    field[state] = was;
    isFilledIn = true;
    const group = field.closest("details");
    if (group) group.open = true;
  }
}

// Leads back to the form from where somebody signs in, or was refused.
function leadBack({ place }) {
  for (const told of document.querySelectorAll("#typed")) told.hidden = false;
  for (const link of document.querySelectorAll("#typed a, #change")) link.href = place;
  for (const signIn of document.querySelectorAll("#sign-in")) signIn.dataset.next = place;
}

// A page that came by a form has the address of the form: going back to it, or loading it anew, sends nothing twice.
if (kept !== null && kept.action === here) history.replaceState(null, "", kept.place);

if (kept !== null && isBetween) {
  // What was done already leads to the same page at once, and must not be there again.
  kept.isDue = true;
  sessionStorage.setItem(TYPED, JSON.stringify(kept));
  leadBack(kept);
} else if (kept !== null) {
  sessionStorage.removeItem(TYPED);
  if (kept.isDue && kept.place === here && kept.reader === reader) fillIn(kept.fields);
  if (kept.asks) sessionStorage.setItem(ASKED, JSON.stringify(kept));
  kept = null;
} else if (asked?.place === here && performance.getEntriesByType("navigation")[0]?.type === "back_forward") {
  fillIn(asked.fields);
}

const keyAtLoad = localStorage.getItem("last-key");

addEventListener("submit", (event) => {
  const { target: form, defaultPrevented } = event;
  const isOurs = form.matches("main form[method=post]") && reader !== undefined;
  if (defaultPrevented || !isOurs) return;
  // Another tab has switched programs, so the form would go to the wrong one.
  if (![keyAtLoad, reader].includes(localStorage.getItem("last-key"))) {
    event.preventDefault();
    Object.assign(document.getElementById("switched"), { hidden: false }).focus();
    return;
  }
  // A form with something to mend can be at an address that only takes forms.
  const place = kept?.place ?? address();
  const action = form.getAttribute("action") ?? address();
  const typed = { place, action, asks: form.dataset.asks !== undefined, reader, fields: fieldsOf(form) };
  sessionStorage.setItem(TYPED, JSON.stringify(typed));
});
