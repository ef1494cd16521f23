// Whoever writes reasons looks things up on other pages meanwhile. Forms with `data-begun` have what was typed into
// them again when this tab comes back, until they are sent: from there on typed.js looks after it.

const BEGUN = `begun ${location.pathname}`;
const begun = (reader !== undefined && recall(BEGUN)) || { reader, fields: {} };
// What was typed for a case before somebody else moved it on names other submissions than the case does now.
const after = document.querySelector("[data-begun] [name=after]")?.value;

if (!isBetween) {
  // What a search brings along is added to the lines that were there, once.
  for (const { id, name } of document.querySelectorAll("[data-adds]")) {
    const brought = new URLSearchParams(location.search).getAll(name);
    if (begun.after !== after) delete begun.fields[id];
    if (!(id in begun.fields) || begun.search === location.search) continue;
    begun.fields[id] = [...new Set([...begun.fields[id].split("\n"), ...brought])].filter(Boolean).join("\n");
  }
  fillIn(begun.fields);
}

// A form is remembered as it is left: also one that was refused or filled in again, and what a search added to it.
let isBegun = document.querySelector("[data-begun]") !== null && (isBetween || isFilledIn);
addEventListener("input", ({ target }) => (isBegun ||= target.form?.dataset.begun !== undefined));
addEventListener("pagehide", () => {
  if (!isBegun || reader === undefined) return;
  Object.assign(begun.fields, ...[...document.querySelectorAll("form[data-begun]")].map(fieldsOf));
  sessionStorage.setItem(BEGUN, JSON.stringify({ ...begun, after, search: location.search }));
});
addEventListener("submit", ({ target: form }) => {
  if (!form.matches("[data-begun], [data-reader]")) return;
  isBegun = false;
  sessionStorage.removeItem(BEGUN);
});

// What is ticked for a step stays so through the next search.
document.querySelector("form[data-asks]")?.addEventListener("formdata", ({ formData }) => {
  for (const { name, value } of document.querySelectorAll("#choose :checked")) formData.append(name, value);
});
