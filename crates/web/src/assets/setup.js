// Creates a signing key and protects it: with a passkey, else with a passphrase, else as a key file (setup.html).

import { at, attempt, input, statusOf } from "./elements.js";
import { REMEMBERED, base64, bytesOfBase64, isAble, memberKey, openAll, protect, rememberedKeys, request, saveKeyFile, startSession } from "./key.js";
import { UnsupportedPasskey, canUsePasskeys, createPasskey, unwrapWithPasskey } from "./passkey.js";

/** @typedef {import("./passkey.js").WrappedKey} WrappedKey */
/** @typedef {{privateKey: CryptoKey, publicKey: string, thumbprint: string}} MemberKey */
/** @typedef {{key: MemberKey, wrapped?: WrappedKey}} Protected A key with its wrapped copy, unless it is in a file. */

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
 * @param {Protected[]} keys The new key, then the member's keys for other programs.
 * @param {string} [code]
 */
export async function enrollAndSignIn(path, keys, code) {
  const [{ key, wrapped }, ...others] = keys;
  const json = { code, public_key: key.publicKey, wrapped_key: wrapped };
  const refusal = await request("POST", path, { key, json }).then(() => null, (error) => error);
  if (refusal !== null && statusOf(refusal) === undefined) throw refusal;
  // An earlier attempt may have enrolled the key and lost the response, perhaps with another wrapped copy.
  await startSession(key, others.map((it) => it.key)).catch((error) => Promise.reject(refusal ?? error));
  if (refusal !== null && wrapped) await request("POST", "/api/v1/wrapped-keys", { key, json: wrapped });
  if (wrapped && !wrapped.passkey_secret) localStorage.setItem(REMEMBERED, keys.map((it) => it.wrapped?.ciphertext).join(" "));
}

async function generateKey() {
  const pair = /** @type {CryptoKeyPair} */ (await crypto.subtle.generateKey("Ed25519", true, ["sign", "verify"]));
  const bytes = new Uint8Array(await crypto.subtle.exportKey("pkcs8", pair.privateKey));
  return { bytes, key: await memberKey(bytes) };
}

/** @returns {Promise<Protected[]>} The remembered keys that the passphrase in the form also opens. */
async function withSamePassphrase() {
  const known = rememberedKeys();
  /** @type {{position: number, bytes: Uint8Array}[]} */
  const opened = await openAll(known.map((it) => bytesOfBase64(it)), input("chosen").value);
  return Promise.all(opened.map(async ({ position, bytes }) => ({ key: await memberKey(bytes), wrapped: { ciphertext: known[position] } })));
}

/**
 * @typedef {object} Account
 * @property {string} name Its name in password managers.
 * @property {boolean} storesPassphrase Whether e-mail or single sign-on can later release a key that a passphrase wraps.
 *   If not, the key is saved as a file.
 * @property {string[]} [programs] The programs that each get a key, if there are several.
 * @property {() => Promise<void>} [check] Runs before the keys are protected, and may change the other properties.
 */

/**
 * Offers the ways to protect new keys.
 * @param {Account} account
 * @param {(keys: Protected[]) => Promise<void>} finish Gets the new keys, then those that the same method unlocks in
 *   other programs. It is called again after a failure.
 */
export async function offerSetup(account, finish) {
  const words = at("setup").dataset;
  at("setup").hidden = false;
  if (!(await isAble())) {
    at("setup-problem").textContent = words.unable ?? "";
    return;
  }
  const programs = account.programs ?? [""];
  const created = await Promise.all(programs.map(generateKey));
  /** @param {import("./passkey.js").Wrap} wrap */
  const wrapAll = (wrap) => Promise.all(created.map(async ({ key, bytes }) => ({ key, wrapped: await wrap(bytes) })));
  const describe = () => {
    input("account-name").defaultValue = account.name;
    for (const part of at("setup").querySelectorAll("[data-fallback]")) {
      part.toggleAttribute("hidden", part.getAttribute("data-fallback") !== (account.storesPassphrase ? "stored" : "file"));
    }
  };
  /** @type {(problem: string, action: () => Promise<void>) => Promise<void>} */
  const checked = (problem, action) => attempt("setup-problem", async () => {
    await account.check?.().finally(describe);
    await (problem === "setup-problem" ? action() : attempt(problem, action));
  });
  describe();
  at(canUsePasskeys() ? "by-passkey" : "make").hidden = false;

  const fallBack = () => {
    describe();
    at("make").hidden = false;
    at("no-passkey").hidden = true;
    at("chosen").focus();
  };
  at("no-passkey").addEventListener("click", fallBack);

  /** @type {Protected[] | undefined} */
  let byPasskey;
  at("create-passkey").addEventListener("click", () => checked("setup-problem", async () => {
    try {
      byPasskey ??= await wrapAll(await createPasskey(account.name));
    } catch (error) {
      if (error instanceof UnsupportedPasskey) fallBack();
      throw error;
    }
    await finish(byPasskey);
  }));
  at("existing-passkey").hidden = programs.length > 1;
  if (new URLSearchParams(location.search).has("joining")) {
    for (const id of ["existing-passkey", "create-passkey"]) at(id).classList.toggle("quiet");
  }
  at("existing-passkey").addEventListener("click", () => checked("setup-problem", async () => {
    const { keys, wrap } = await unwrapWithPasskey();
    const others = await Promise.all(keys.map(async ({ bytes }) => ({ key: await memberKey(bytes) })));
    await finish([...(await wrapAll(wrap)), ...others]);
  }));

  at("make").addEventListener("submit", (event) => {
    event.preventDefault();
    at("setup-problem").textContent = "";
    checked("make-problem", async () => {
      const keys = await wrapAll(wrapWithNewPassphrase);
      if (account.storesPassphrase) return finish([...keys, ...(await withSamePassphrase())]);
      const links = keys.flatMap(({ key, wrapped }, position) => [" ", saveKeyFile(key, wrapped.ciphertext, programs[position])]);
      at("made").replaceChildren(words.made ?? "", ...links);
      /** @type {HTMLFormElement} */ (at("make")).reset();
      at("by-file").hidden = false;
      at("kept").focus();
    });
  });
  at("make").addEventListener("input", () => (at("make-problem").textContent = ""));
  at("by-file").addEventListener("submit", (event) => {
    event.preventDefault();
    checked("setup-problem", () => finish(created.map(({ key }) => ({ key }))));
  });
}

/**
 * Offers a first key to a member of staff who signed in by single sign-on.
 * @param {(key: MemberKey) => unknown} use
 */
export function offerFirstKey(use) {
  return offerSetup({ name: at("first-key").dataset.name ?? "", storesPassphrase: true }, async (keys) => {
    await enrollAndSignIn("/api/v1/sessions/current/key", keys);
    await use(keys[0].key);
  });
}
