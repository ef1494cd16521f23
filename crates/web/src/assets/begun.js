// Whoever writes reasons looks things up on other pages meanwhile. Forms with `data-begun` have what was typed into
// them again when this tab comes back, until they are sent: from there on typed.js looks after it. A value of
// `data-begun` names the state that the form shows, so that what was typed for another state does not come back.

/** @param {HTMLFormElement} form */
const begunKey = (form) => `begun ${new URL(form.getAttribute("action") ?? "", location.href).pathname} ${form.elements.case?.value ?? form.dataset.begun ?? ""}`;

/** @param {HTMLFormElement} form */
function keepBegun(form) {
  if (reader === undefined) return;
  const fields = { ...recall(begunKey(form))?.fields, ...fieldsOf(form) };
  // A selection comes from the case and its search, and may be another one next time.
  for (const { id } of form.querySelectorAll("[data-listed]")) delete fields[id];
  sessionStorage.setItem(begunKey(form), JSON.stringify({ reader, fields }));
}

/** @param {ParentNode} root */
function restoreBegun(root) {
  for (const form of root.querySelectorAll("form[data-begun]")) fillIn((reader !== undefined && recall(begunKey(form))?.fields) || {});
}

if (!isBetween) restoreBegun(document);
addEventListener("inserted", ({ target }) => restoreBegun(target));

// A form is remembered as it is left: also one that was refused or filled in again.
let isBegun = document.querySelector("[data-begun]") !== null && (isBetween || isFilledIn);
addEventListener("input", ({ target: { form } }) => {
  if (form?.matches("dialog [data-begun]")) keepBegun(form);
  else isBegun ||= form?.dataset.begun !== undefined;
});
addEventListener("pagehide", () => isBegun && document.querySelectorAll("form[data-begun]").forEach(keepBegun));
// A form in a dialog is kept until it is signed.
let sentKey;
addEventListener("submit", ({ target: form, defaultPrevented }) => {
  sentKey = begunKey(form);
  if (defaultPrevented || !form.matches("[data-begun], [data-reader]")) return;
  isBegun = false;
  sessionStorage.removeItem(sentKey);
});
addEventListener("signed", () => sessionStorage.removeItem(sentKey));

// What is ticked for a step stays so through the next search.
addEventListener("formdata", ({ target: form, formData }) => {
  if (form.dataset.asks === undefined) return;
  for (const { name, value } of document.querySelectorAll("#choose :checked")) formData.append(name, value);
});
