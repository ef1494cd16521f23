// The first administrator's set-up (first-run.html). The code is in the fragment.

import { at, attempt, input, statusOf } from "./elements.js";
import { request } from "./key.js";
import { moveToLocalhost, onLocalhost } from "./passkey.js";
import { enrollAndSignIn, offerSetup } from "./setup.js";

// Fixing the mail settings takes a restart, which prints a new link, so the answers are kept for every tab.
const DRAFT = "setup-answers";
const SUGGESTED_ROLES = ["legal", "legal", "reviewer", "contractor"];

const form = /** @type {HTMLFormElement} */ (at("first-run"));
const page = form.dataset;
const code = location.hash.slice(1);
const hasMail = page.hasMail !== undefined;
/** @type {import("./setup.js").Account} */
const account = { name: "", storesPassphrase: hasMail, programs: ["main", "operations"], check };
/** The address that the last test e-mail was for. */
let tested = "";
/** Whether the administrator wants dual control, whatever the state of the mail server. */
let wantsDualControl = true;
/** Whether the code may have been spent by this page. */
let hasStarted = false;
/** @type {{code: string, free_slot?: object} | undefined} */
let invitation;

/** @param {Element} parent */
const fieldsOf = (parent) => /** @type {HTMLInputElement[]} */ ([...parent.querySelectorAll("input, select")]);
const rows = () => [...at("colleagues").children].map(fieldsOf);
const filledRows = () => rows().filter(([name, email]) => (name.value + email.value).trim() !== "");
/** @param {HTMLInputElement[]} row */
const personOf = ([name, email]) => ({ name: name.value.trim(), email: email.value.trim() });

/** @param {string[]} values Name, address and role. */
function addRow(values) {
  at("colleagues").append(/** @type {HTMLTemplateElement} */ (at("colleague")).content.cloneNode(true));
  const row = rows().at(-1) ?? [];
  row.forEach((field, position) => (field.value = values[position]));
  return row;
}

function save() {
  const own = fieldsOf(at("own")).map((field) => (field.type === "checkbox" ? field.checked : field.value));
  const colleagues = rows().map((row) => row.map(({ value }) => value));
  localStorage.setItem(DRAFT, JSON.stringify({ own, colleagues, wantsDualControl }));
}

function restore() {
  const draft = JSON.parse(localStorage.getItem(DRAFT) ?? "null");
  for (const values of draft?.colleagues ?? SUGGESTED_ROLES.map((role) => ["", "", role])) addRow(values);
  for (const [position, field] of draft ? fieldsOf(at("own")).entries() : []) {
    Object.assign(field, { [field.type === "checkbox" ? "checked" : "value"]: draft.own[position] });
  }
  wantsDualControl = draft?.wantsDualControl ?? true;
  setMailWorks(hasMail);
}

/** @param {boolean} works */
function setMailWorks(works) {
  account.storesPassphrase = works;
  Object.assign(input("dual-control"), { disabled: !works, checked: works && wantsDualControl });
  at("dual-control-needs").hidden = works;
}

/**
 * @param {unknown} error
 * @returns {never}
 */
function explain(error) {
  throw statusOf(error) === 403 ? new Error(page.invalid) : error;
}

/**
 * Shows a message at a field, and stops the action.
 * @param {HTMLInputElement} field
 * @param {string} message
 * @returns {never}
 */
function refuse(field, message) {
  const fault = Object.assign(document.createElement("p"), { id: "field-problem", className: "fault", textContent: message });
  field.closest(".field, li")?.append(fault);
  field.setAttribute("aria-invalid", "true");
  field.setAttribute("aria-describedby", fault.id);
  field.focus();
  throw new Error(message);
}

function clearRefusal() {
  document.getElementById("field-problem")?.remove();
  const field = form.querySelector("[aria-invalid]");
  for (const name of ["aria-invalid", "aria-describedby"]) field?.removeAttribute(name);
}

/** @returns {Promise<boolean>} Whether the mail server accepted it. */
async function sendTest() {
  const email = input("email").value.trim();
  at("mail-status").textContent = page.sending ?? "";
  at("mail-problem").textContent = at("mail-cause").textContent = "";
  const result = await request("POST", "/setup/mail", { form: { code, email } }).catch(explain)
    .finally(() => (at("mail-status").textContent = ""));
  at(result.is_sent ? "mail-status" : "mail-problem").textContent = result.message;
  at("mail-cause").textContent = result.cause;
  tested = email;
  setMailWorks(result.is_sent);
  return result.is_sent;
}

/** Checks every answer, and the mail server, before a passkey is created or the link is spent. */
async function check() {
  clearRefusal();
  const empty = fieldsOf(at("own")).find((field) => field.required && field.value.trim() === "");
  if (empty) refuse(empty, page.required ?? "");
  account.name = input("email").value.trim();
  if (hasStarted) return;
  const people = [[input("name"), input("email")], ...filledRows()];
  const { problem } = await request("POST", "/setup", { form: { code, people: JSON.stringify(people.map(personOf)) } }).catch(explain);
  if (problem) refuse(people[problem.row][problem.column], problem.message);
  if (hasMail && tested !== account.name && !(await sendTest())) {
    at("send-test").focus();
    throw new Error(page.mailFailed);
  }
}

/** @param {import("./setup.js").Protected[]} keys */
async function finish([member, operator]) {
  const json = {
    code,
    public_key: operator.key.publicKey,
    wrapped_key: operator.wrapped,
    person: personOf([input("name"), input("email")]),
    roles: new FormData(form).getAll("role"),
    organization: input("organization").value,
    title: input("title").value,
    dual_control: input("dual-control").checked,
  };
  hasStarted = true;
  invitation = await request("POST", "/api/v1/setup", { key: operator.key, json }).catch((error) => {
    if (statusOf(error) === 400 && !invitation) hasStarted = false;
    // An earlier attempt may have enrolled both keys and lost the response.
    return statusOf(error) === 403 && invitation ? invitation : explain(error);
  });
  const wrapped = member.wrapped && { ...member.wrapped, ...invitation?.free_slot };
  await enrollAndSignIn("/api/v1/enrollments", [{ ...member, wrapped }, operator], invitation?.code);
  const people = filledRows().map((row) => ({ ...personOf(row), roles: [row[2].value] }));
  localStorage.removeItem(DRAFT);
  history.replaceState(null, "", "/dashboard");
  if (people.length === 0) return location.reload();
  // Reloading the result then opens the dashboard, and sends nothing twice (typed.js).
  const sent = { place: "/dashboard", action: "/program/import/send", reader: member.key.thumbprint, fields: {} };
  sessionStorage.setItem("typed", JSON.stringify(sent));
  input("people").value = JSON.stringify(people);
  input("show-links").disabled = account.storesPassphrase;
  input("people").form?.submit();
}

async function start() {
  if (code === "") throw new Error(page.invalid);
  await request("POST", "/setup", { form: { code, people: "[]" } }).catch(explain);
  restore();
  input("dual-control").addEventListener("input", () => (wantsDualControl = input("dual-control").checked));
  form.addEventListener("input", save);
  form.addEventListener("input", clearRefusal);
  form.addEventListener("submit", (event) => event.preventDefault());
  at("add-colleague").addEventListener("click", () => addRow(["", "", "contractor"])[0].focus());
  document.getElementById("send-test")?.addEventListener("click", () => {
    if (input("email").reportValidity()) attempt("mail-problem", sendTest);
  });
  at("setup").dataset.made = page.made;
  at("answers").hidden = false;
  await offerSetup(account, finish);
}

const target = code === "" ? null : onLocalhost();
if (target === null) {
  await attempt("link-problem", start);
  at("joined").hidden = !at("answers").hidden;
  addEventListener("hashchange", () => location.reload());
  page.ready = "yes";
} else {
  moveToLocalhost(target);
}
