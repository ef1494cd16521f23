// Whoever writes reasons looks things up on other pages meanwhile. Forms with `data-begun` have what was typed into
// them again when this tab comes back, until they are sent: from there on typed.js looks after it.

const BEGUN = `begun ${location.pathname}`;
const begun = (reader !== undefined && recall(BEGUN)) || { reader, fields: {} };

if (!isBetween) {
  // What a search brings along is added to the lines that were there.
  for (const { id, name } of document.querySelectorAll("[data-adds]")) {
    if (!(id in begun.fields)) continue;
    const lines = new Set([...begun.fields[id].split("\n"), ...new URLSearchParams(location.search).getAll(name)]);
    begun.fields[id] = [...lines].filter(Boolean).join("\n");
  }
  fillIn(begun.fields);
}

// A form is remembered as it is left, with what a search added to it.
let isBegun = Object.keys(begun.fields).length > 0;
addEventListener("input", ({ target }) => (isBegun ||= target.form?.dataset.begun !== undefined));
addEventListener("pagehide", () => {
  if (!isBegun || reader === undefined) return;
  Object.assign(begun.fields, ...[...document.querySelectorAll("form[data-begun]")].map(fieldsOf));
  sessionStorage.setItem(BEGUN, JSON.stringify(begun));
});
addEventListener("submit", ({ target: form }) => {
  if (!form.matches("[data-begun], [data-reader]")) return;
  isBegun = false;
  sessionStorage.removeItem(BEGUN);
});
