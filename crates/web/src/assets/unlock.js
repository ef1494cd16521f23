// Unlocks a member's key with a passkey, a passphrase or a key file (unlock-methods.html). Signing pages load this
// module only when the browser does not have the key.

import { at, attempt, input, statusOf } from "./elements.js";
import { REMEMBERED, bytesOfBase64, memberKey, readKeyFile, request, settings, startSession, unlock } from "./key.js";
import { canUsePasskeys, unwrapWithPasskey } from "./passkey.js";
import { offerFirstKey } from "./setup.js";

/** @typedef {import("./setup.js").MemberKey} MemberKey */
/** @typedef {{id: string, method: string, ciphertext: string, created_at: number}} StoredKey */
/** @typedef {{bytes: Uint8Array<ArrayBuffer>, method: string}} Unlocked `method` is a passkey's ID, "passphrase" or "file". */

/** @returns {Promise<StoredKey[] | null>} The wrapped copies of the signed-in member's key; null without a session. */
export async function storedKeys() {
  // The sign-in page redirects members, so asking it causes no error when the session has expired.
  const page = await fetch("/sign-in", { redirect: "manual" }).catch(() => null);
  return page?.type === "opaqueredirect" ? request("GET", "/api/v1/wrapped-keys").catch(() => null) : null;
}

/**
 * @param {string} code The code of a link that was sent by e-mail.
 * @returns {Promise<string>}
 */
async function redeem(code) {
  try {
    const found = await request("POST", "/api/v1/wrapped-key-lookups", { json: { code } });
    // The link is spent, so a reload must not lose what it released.
    localStorage.setItem(REMEMBERED, found.wrapped_key.ciphertext);
    history.replaceState(null, "", location.pathname + location.search);
    return found.wrapped_key.ciphertext;
  } catch (error) {
    throw statusOf(error) === 404 ? new Error(at("sign-in").dataset.linkInvalid) : error;
  }
}

/**
 * @param {(unlocked: Unlocked) => Promise<void>} use
 * @param {StoredKey[] | null} stored
 * @param {string} [code] The code of an e-mail link. It is spent only once a passphrase has been entered, so a mail
 *   scanner that opens the link does not use it up.
 */
export function offerUnlock(use, stored, code) {
  const isStored = stored !== null && !code;
  /** @type {string | null | undefined} */
  let ciphertext = isStored ? stored.find((it) => it.method === "passphrase")?.ciphertext : null;
  if (stored === null && !code) ciphertext = localStorage.getItem(REMEMBERED);
  at("use-passphrase").hidden = !ciphertext && !code;
  at("use-passkey").hidden = !canUsePasskeys() || (isStored && stored.every((it) => it.method !== "passkey"));

  at("use-passkey").addEventListener("click", () => {
    if (canUsePasskeys()) attempt("key-problem", async () => use(await unwrapWithPasskey()));
  });
  at("use-passphrase").addEventListener("click", () => attempt("key-problem", async () => {
    const bytes = await unlock(async () => bytesOfBase64((ciphertext ??= await redeem(code ?? ""))));
    await use({ bytes, method: "passphrase" });
    localStorage.setItem(REMEMBERED, ciphertext ?? "");
  }));
  at("key-file").addEventListener("change", () => attempt("key-problem", async () => {
    const file = input("key-file").files?.[0];
    if (!file) return;
    try {
      await use({ bytes: await readKeyFile(file), method: "file" });
    } finally {
      input("key-file").value = "";
    }
  }));
}

/**
 * The key in these bytes, if it is the one that the page was made for.
 * @param {Uint8Array} bytes
 * @param {string | undefined} thumbprint
 * @returns {Promise<MemberKey>}
 */
export async function requireKey(bytes, thumbprint) {
  const key = await memberKey(bytes);
  if (key.thumbprint !== thumbprint) throw new Error(settings.otherKey);
  return key;
}

/**
 * Gets a signing page its key (key-needed.html), and starts a new session with it.
 * @param {string} thumbprint
 * @param {(key: MemberKey) => unknown} use
 */
export async function offerKeyForSigning(thumbprint, use) {
  if (at("first-key") !== null) return offerFirstKey(use);
  offerUnlock(async ({ bytes }) => {
    const key = await requireKey(bytes, thumbprint);
    bytes.fill(0);
    await startSession(key);
    await use(key);
  }, await storedKeys());
}
