// Unlocks a member's keys with a passkey, a passphrase or a key file (unlock-methods.html). Signing pages load this
// module only when the browser does not have the key.

import { at, attempt, input, statusOf } from "./elements.js";
import { REMEMBERED, bytesOfBase64, memberKey, readKeyFiles, rememberedKeys, request, settings, startSession, unlock } from "./key.js";
import { canUsePasskeys, unwrapWithPasskey } from "./passkey.js";
import { offerFirstKey } from "./setup.js";

/** @typedef {import("./setup.js").MemberKey} MemberKey */
/** @typedef {{id: string, method: string, ciphertext: string, created_at: number}} StoredKey */
/** @typedef {import("./passkey.js").Unlocked} Unlocked */

/** @returns {Promise<StoredKey[] | null>} The wrapped copies of the signed-in member's key; null without a session. */
export async function storedKeys() {
  // The sign-in page redirects members, so asking it causes no error when the session has expired.
  const page = await fetch("/sign-in", { redirect: "manual" }).catch(() => null);
  return page?.type === "opaqueredirect" ? request("GET", "/api/v1/wrapped-keys").catch(() => null) : null;
}

/**
 * @param {string} code The code of a link that was sent by e-mail.
 * @returns {Promise<string[]>}
 */
async function redeem(code) {
  try {
    const found = await request("POST", "/api/v1/wrapped-key-lookups", { json: { code } });
    const ciphertexts = [found.wrapped_key, ...found.others].map((it) => it.ciphertext);
    // The link is spent, so a reload must not lose what it released.
    localStorage.setItem(REMEMBERED, ciphertexts.join(" "));
    history.replaceState(null, "", location.pathname + location.search);
    return ciphertexts;
  } catch (error) {
    throw statusOf(error) === 404 ? new Error(at("sign-in").dataset.linkInvalid) : error;
  }
}

/**
 * @param {(unlocked: Unlocked[]) => Promise<void>} use
 * @param {StoredKey[] | null} stored
 * @param {string} [code] The code of an e-mail link. It is spent only once a passphrase has been entered, so a mail
 *   scanner that opens the link does not use it up.
 */
export function offerUnlock(use, stored, code) {
  const isStored = stored !== null && !code;
  let ciphertexts = isStored ? stored.filter((it) => it.method === "passphrase").map((it) => it.ciphertext) : [];
  if (stored === null && !code) ciphertexts = rememberedKeys();
  at("use-passphrase").hidden = ciphertexts.length === 0 && !code;
  at("use-passkey").hidden = !canUsePasskeys() || (isStored && stored.every((it) => it.method !== "passkey"));

  at("use-passkey").addEventListener("click", () => {
    if (canUsePasskeys()) attempt("key-problem", async () => use((await unwrapWithPasskey()).keys));
  });
  at("use-passphrase").addEventListener("click", () => attempt("key-problem", async () => {
    const keys = await unlock(async () => {
      if (ciphertexts.length === 0) ciphertexts = await redeem(code ?? "");
      return ciphertexts.map((it) => bytesOfBase64(it));
    });
    if (!rememberedKeys().includes(ciphertexts[0])) localStorage.setItem(REMEMBERED, ciphertexts.join(" "));
    await use(/** @type {Unlocked["bytes"][]} */ (keys).map((bytes) => ({ bytes, method: "passphrase" })));
  }));
  at("key-file").addEventListener("change", () => attempt("key-problem", async () => {
    const files = [...(input("key-file").files ?? [])];
    if (files.length === 0) return;
    try {
      await use((await readKeyFiles(files)).map((bytes) => ({ bytes, method: "file" })));
    } finally {
      input("key-file").value = "";
    }
  }));
}

/**
 * Picks the key that the page was made for.
 * @param {Unlocked[]} unlocked
 * @param {string | undefined} thumbprint
 * @returns {Promise<Unlocked & {key: MemberKey, others: MemberKey[]}>}
 */
export async function requireKey(unlocked, thumbprint) {
  const keys = await Promise.all(unlocked.map(({ bytes }) => memberKey(bytes)));
  const position = keys.findIndex((key) => key.thumbprint === thumbprint);
  if (position < 0) throw new Error(settings.otherKey);
  return { ...unlocked[position], key: keys[position], others: keys.toSpliced(position, 1) };
}

/**
 * Gets a signing page its key (key-needed.html), and starts a new session with it.
 * @param {string} thumbprint
 * @param {(key: MemberKey) => unknown} use
 */
export async function offerKeyForSigning(thumbprint, use) {
  if (at("first-key") !== null) return offerFirstKey(use);
  offerUnlock(async (unlocked) => {
    const { key, others } = await requireKey(unlocked, thumbprint);
    for (const { bytes } of unlocked) bytes.fill(0);
    await startSession(key, others);
    await use(key);
  }, await storedKeys());
}
