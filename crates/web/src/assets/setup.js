// Creates a signing key and protects it: with a passkey, else with a passphrase, else as a key file (setup.html).

import { at, attempt, input, statusOf } from "./elements.js";
import { REMEMBERED, base64, isAble, memberKey, protect, request, saveKeyFile, startSession } from "./key.js";
import { UnsupportedPasskey, canUsePasskeys, wrapWithNewPasskey } from "./passkey.js";

/** @typedef {import("./passkey.js").WrappedKey} WrappedKey */
/** @typedef {{privateKey: CryptoKey, publicKey: string, thumbprint: string}} MemberKey */

const PASSPHRASE_CHARACTERS_MIN = 12;

/**
 * Wraps a key with the passphrase in the form (new-passphrase.html).
 * @param {Uint8Array} bytes
 * @returns {Promise<WrappedKey>}
 */
export async function wrapWithNewPassphrase(bytes) {
  const { short, different } = at("new-passphrase").dataset;
  const chosen = input("chosen").value.normalize("NFC");
  if ([...chosen].length < PASSPHRASE_CHARACTERS_MIN) throw new Error(short);
  if (input("again").value.normalize("NFC") !== chosen) throw new Error(different);
  return { ciphertext: base64(await protect(bytes, chosen)) };
}

/**
 * Sends a new key to a route that enrolls it, and signs in with it.
 * @param {string} path
 * @param {MemberKey} key
 * @param {WrappedKey | undefined} wrapped
 * @param {string} [code]
 */
export async function enrollAndSignIn(path, key, wrapped, code) {
  const json = { code, public_key: key.publicKey, wrapped_key: wrapped };
  const refusal = await request("POST", path, { key, json }).then(() => null, (error) => error);
  if (refusal !== null && statusOf(refusal) === undefined) throw refusal;
  // An earlier attempt may have enrolled the key and lost the response, perhaps with another wrapped copy.
  await startSession(key).catch((error) => Promise.reject(refusal ?? error));
  if (refusal !== null && wrapped) await request("POST", "/api/v1/wrapped-keys", { key, json: wrapped });
  if (wrapped && !wrapped.passkey_secret) localStorage.setItem(REMEMBERED, wrapped.ciphertext);
}

/**
 * Offers the ways to protect a new key.
 * @param {string} name The account's name in password managers.
 * @param {boolean} storesPassphrase Whether e-mail or single sign-on can later release a key that a passphrase wraps.
 *   If not, the key is saved as a file.
 * @param {(key: MemberKey, wrapped: WrappedKey | undefined) => Promise<void>} finish Called again after a failure.
 */
export async function offerSetup(name, storesPassphrase, finish) {
  const words = at("setup").dataset;
  at("setup").hidden = false;
  if (!(await isAble())) {
    at("setup-problem").textContent = words.unable ?? "";
    return;
  }
  const pair = /** @type {CryptoKeyPair} */ (await crypto.subtle.generateKey("Ed25519", true, ["sign", "verify"]));
  const bytes = new Uint8Array(await crypto.subtle.exportKey("pkcs8", pair.privateKey));
  const key = await memberKey(bytes);
  input("account-name").defaultValue = name;
  for (const part of at("setup").querySelectorAll("[data-fallback]")) {
    if (part.getAttribute("data-fallback") !== (storesPassphrase ? "stored" : "file")) part.remove();
  }
  at(canUsePasskeys() ? "by-passkey" : "make").hidden = false;

  const fallBack = () => {
    at("make").hidden = false;
    at("no-passkey").hidden = true;
    at("chosen").focus();
  };
  at("no-passkey").addEventListener("click", fallBack);

  /** @type {WrappedKey | undefined} */
  let byPasskey;
  at("create-passkey").addEventListener("click", () => attempt("setup-problem", async () => {
    try {
      byPasskey ??= await wrapWithNewPasskey(bytes, name);
    } catch (error) {
      if (error instanceof UnsupportedPasskey) fallBack();
      throw error;
    }
    await finish(key, byPasskey);
  }));

  at("make").addEventListener("submit", (event) => {
    event.preventDefault();
    at("setup-problem").textContent = "";
    attempt("make-problem", async () => {
      const wrapped = await wrapWithNewPassphrase(bytes);
      if (storesPassphrase) return finish(key, wrapped);
      at("made").replaceChildren(`${words.made} `, saveKeyFile(key, wrapped.ciphertext));
      /** @type {HTMLFormElement} */ (at("make")).reset();
      at("by-file").hidden = false;
      at("kept").focus();
    });
  });
  at("make").addEventListener("input", () => (at("make-problem").textContent = ""));
  at("by-file").addEventListener("submit", (event) => {
    event.preventDefault();
    attempt("setup-problem", () => finish(key, undefined));
  });
}

/**
 * Offers a first key to a member of staff who signed in by single sign-on.
 * @param {(key: MemberKey) => unknown} use
 */
export function offerFirstKey(use) {
  return offerSetup(at("first-key").dataset.name ?? "", true, async (key, wrapped) => {
    await enrollAndSignIn("/api/v1/sessions/current/key", key, wrapped);
    await use(key);
  });
}
