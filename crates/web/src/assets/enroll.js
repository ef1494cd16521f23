// The pages that set up a key for a link: an invitation, or the recovery of an account. The code is in the fragment.

import { at, attempt, statusOf } from "./elements.js";
import { request } from "./key.js";
import { moveToLocalhost, onLocalhost } from "./passkey.js";
import { enrollAndSignIn, offerSetup } from "./setup.js";

/** @typedef {import("./setup.js").Protected} Protected */

const page = at("enroll").dataset;
const code = location.hash.slice(1);

/**
 * @param {unknown} error
 * @returns {never}
 */
function explain(error) {
  if (![403, 404].includes(statusOf(error) ?? 0)) throw error;
  at("joined").hidden = false;
  throw new Error(page.invalid);
}

/** @param {Protected[]} keys */
async function enroll(keys) {
  await enrollAndSignIn("/api/v1/enrollments", keys, code).catch(explain);
  location.assign("/");
}

/** @param {Protected[]} keys */
async function recover([{ key, wrapped }]) {
  const json = { code, public_key: key.publicKey, wrapped_key: wrapped };
  await request("POST", "/api/v1/recoveries", { key, json }).catch(explain);
  at("number").textContent = key.thumbprint;
  at("asking").hidden = true;
  at("requested").hidden = false;
  at("requested").focus();
}

async function start() {
  if (code === "") throw new Error(page.noCode);
  // This spends nothing, so a mail scanner that opens the link does no harm.
  const account = await request("POST", location.pathname, { form: { code } }).catch(explain);
  if (account.is_first) return location.replace(`/setup#${code}`);
  for (const [term, values] of account.facts) {
    /** @type {(tag: string, textContent: string) => HTMLElement} */
    const element = (tag, textContent) => Object.assign(document.createElement(tag), { textContent });
    const details = Object.assign(element("dd", ""), { dir: "auto" });
    details.append(...values.map((/** @type {string} */ value) => element("p", value)));
    at("account").append(element("dt", term), details);
  }
  await offerSetup({ name: account.name, storesPassphrase: account.stores_passphrase }, page.recovers === undefined ? enroll : recover);
}

const target = code === "" ? null : onLocalhost();
if (target === null) {
  await attempt("enroll-problem", start);
  addEventListener("hashchange", () => location.reload());
  page.ready = "yes";
} else {
  moveToLocalhost(target);
}
