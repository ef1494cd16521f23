// The page on which members manage their sign-in methods. They unlock their key first: the browser's copy cannot be
// exported, and a session alone must not be enough.

import { at, attempt } from "./elements.js";
import { REMEMBERED, memberKey, request, saveKeyFile, startSession } from "./key.js";
import { canUsePasskeys, createPasskey, unwrapWithPasskey } from "./passkey.js";
import { offerFirstKey, wrapWithNewPassphrase } from "./setup.js";
import { offerUnlock, requireKey, storedKeys } from "./unlock.js";

/** @typedef {import("./unlock.js").StoredKey} StoredKey */
/** @typedef {import("./setup.js").MemberKey} MemberKey */

const PATH = "/api/v1/wrapped-keys";
const page = at("account").dataset;

/**
 * Methods that have unlocked or wrapped the key on this page. A method can be removed only while another is known to work.
 * @type {Set<string>}
 */
const working = new Set();

/** @param {StoredKey} stored */
const methodOf = (stored) => (stored.method === "passkey" ? stored.id : "passphrase");

/** @param {string | undefined} message */
function announce(message) {
  at("account-status").textContent = message ?? "";
  at("account-status").focus();
}

/**
 * @param {MemberKey} key
 * @param {StoredKey} stored
 */
function row(key, stored) {
  const template = /** @type {HTMLTemplateElement} */ (at("method"));
  const item = /** @type {DocumentFragment} */ (template.content.cloneNode(true));
  /** @param {string} selector */
  const part = (selector) => /** @type {HTMLElement} */ (item.querySelector(selector));
  const added = new Date(stored.created_at * 1000);
  part("strong").textContent = page[stored.method] ?? "";
  part("time").textContent = added.toLocaleString(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" });
  part(".tag").hidden = !working.has(methodOf(stored));
  const isRemovable = [...working].some((method) => method !== methodOf(stored));
  part(isRemovable ? ".hint" : "button").remove();
  part("button")?.addEventListener("click", () => attempt("account-problem", async () => {
    await request("DELETE", `${PATH}/${stored.id}`, { key });
    working.delete(methodOf(stored));
    if (stored.method === "passphrase") localStorage.removeItem(REMEMBERED);
    await list(key);
    announce(page.removed);
  }));
  return item;
}

/** @param {MemberKey} key */
async function list(key) {
  /** @type {StoredKey[]} */
  const stored = await request("GET", PATH, { key });
  at("methods").replaceChildren(...stored.map((it) => row(key, it)));
  at("no-methods").hidden = stored.length > 0;
}

/** @param {import("./unlock.js").Unlocked[]} unlocked */
async function manage(unlocked) {
  const { bytes, method, key } = await requireKey(unlocked, page.thumbprint);
  working.add(method);
  await list(key);

  /**
   * @param {import("./passkey.js").WrappedKey} wrapped
   * @param {string | undefined} message
   */
  const add = async (wrapped, message) => {
    working.add(methodOf(await request("POST", PATH, { key, json: wrapped })));
    await list(key);
    announce(message);
  };
  at(canUsePasskeys() ? "add-passkey" : "no-passkeys").hidden = false;
  at("add-passkey").addEventListener("click", () => attempt("account-problem", async () => {
    const wrap = await createPasskey(page.name ?? "");
    await add(await wrap(bytes), page.passkeyAdded);
  }));
  at("share-passkey").hidden = !canUsePasskeys();
  at("share-passkey").addEventListener("click", () => attempt("account-problem", async () => {
    const { keys, wrap } = await unwrapWithPasskey();
    const others = await Promise.all(keys.map((it) => memberKey(it.bytes)));
    if (others.some((it) => it.thumbprint === key.thumbprint)) throw new Error(page.passkeyKnown);
    await startSession(key, others);
    await add(await wrap(bytes), page.passkeyAdded);
  }));
  at("make").addEventListener("input", () => (at("make-problem").textContent = ""));
  at("make").addEventListener("submit", (event) => {
    event.preventDefault();
    const isForFile = event.submitter?.id === "save-file";
    attempt("make-problem", async () => {
      const wrapped = await wrapWithNewPassphrase(bytes);
      if (isForFile) {
        at("made").replaceChildren(`${page.made} `, saveKeyFile(key, wrapped.ciphertext));
      } else {
        await add(wrapped, page.passphraseSet);
        localStorage.setItem(REMEMBERED, wrapped.ciphertext);
      }
      /** @type {HTMLFormElement} */ (at("make")).reset();
    });
  });
  at("confirm").hidden = true;
  at("manage").hidden = false;
  at(location.hash === "#key-file" ? "chosen" : "manage").focus();
}

if (at("first-key") === null) offerUnlock(manage, await storedKeys());
else await offerFirstKey(() => location.reload());
// The page holds the key's bytes, which must not come back from the browser's page cache.
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());
page.ready = "yes";
