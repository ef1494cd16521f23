// The program switcher (programs.html). Only the browser knows which keys belong to one person.

import { at, attempt } from "./elements.js";
import { keptKey, keysBeside, request, startSession } from "./key.js";

/** @typedef {import("./setup.js").MemberKey} MemberKey */

const page = at("programs").dataset;

/**
 * @param {MemberKey} from
 * @param {MemberKey} to
 * @param {string} destination
 */
async function switchKey(from, to, destination) {
  // An expired session must not be renewed without the passkey or passphrase.
  const { session } = await request("GET", "/api/v1/sessions/current");
  await startSession(to);
  await request("DELETE", `/api/v1/sessions/${session.id}`, { key: from }).catch(() => {});
  location.replace(destination);
}

/**
 * @param {MemberKey} current
 * @param {MemberKey} key
 */
async function offer(current, key) {
  const known = await request("GET", `/api/v1/keys/${key.thumbprint}`);
  if (known.revoked_index) return;
  /** @type {{name: string, title: string | null}[]} */
  const programs = await request("GET", "/api/v1/programs", { key });
  const title = known.program === "operations" ? page.operations : programs.find(({ name }) => name === known.program)?.title;
  const item = /** @type {DocumentFragment} */ (/** @type {HTMLTemplateElement} */ (at("other")).content.cloneNode(true));
  const [button, roles] = /** @type {NodeListOf<HTMLElement>} */ (item.querySelectorAll("button, .small"));
  button.textContent = title || known.program;
  button.dataset.program = known.program;
  const destination = (["", known.program].includes(page.to) && page.next) || "/";
  button.addEventListener("click", () => attempt("programs-problem", () => switchKey(current, key, destination)));
  roles.textContent = known.roles.map((/** @type {string} */ role) => page[role]).join(", ");
  at("programs").querySelector(`[data-provider="${CSS.escape(known.program)}"]`)?.remove();
  at("programs").append(item);
}

await attempt("programs-problem", async () => {
  const current = await keptKey(page.thumbprint);
  for (const key of current ? await keysBeside(current) : []) await offer(current, key);
});
if (page.to) {
  const wanted = /** @type {HTMLElement | null} */ (document.querySelector(`[data-program="${CSS.escape(page.to)}"]`));
  if (wanted) wanted.click();
  else at("programs-problem").textContent ||= page.absent ?? "";
}
page.ready = "yes";
