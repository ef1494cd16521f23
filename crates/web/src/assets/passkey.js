// Passkeys that wrap a signing key. The WebAuthn PRF extension gives a secret that only the passkey can reproduce, and
// HKDF splits it in two: an AES-GCM key, which stays here, and the secret for which the service releases the ciphertext.
// A subdomain can get the same secret, so the service also verifies an assertion for its own challenge and origin.

import { base64, bytesOfBase64, concat, hex, request, settings, utf8 } from "./key.js";

/** @typedef {{ciphertext: string, passkey_secret?: string, passkey_public_key?: JsonWebKey}} WrappedKey */
/** @typedef {(bytes: Uint8Array<ArrayBuffer>) => Promise<WrappedKey>} Wrap Encrypts a key, given in PKCS #8. */
/** @typedef {{bytes: Uint8Array<ArrayBuffer>, method: string}} Unlocked `method` is a passkey's ID, "passphrase" or "file". */

// Changing any of these labels makes every stored key unreadable.
const PRF = { eval: { first: utf8("attestry/passkey/v1") } };
const [WRAP_LABEL, LOOKUP_LABEL] = ["attestry/passkey/wrap/v1", "attestry/passkey/lookup/v1"];
const NONCE_BYTES = 12;
/** ES256, EdDSA and RS256, by their COSE identifiers. */
const ALGORITHMS = new Map([
  [-7, { name: "ECDSA", namedCurve: "P-256" }],
  [-8, { name: "Ed25519" }],
  [-257, { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" }],
]);

/** The authenticator has no PRF, so trying again will not help. */
export class UnsupportedPasskey extends Error {}

/** @param {number} length */
const random = (length) => crypto.getRandomValues(new Uint8Array(length));

/** WebAuthn needs a secure context and a host name that is not an IP address. */
export function canUsePasskeys() {
  return "PublicKeyCredential" in window && !/^\[|^[\d.]+$/.test(location.hostname);
}

/** @returns {URL | null} This page at `localhost`, where passkeys work, if it is open at a loopback IP address. */
export function onLocalhost() {
  const isLoopback = location.protocol === "http:" && ["127.0.0.1", "[::1]"].includes(location.hostname);
  return isLoopback ? Object.assign(new URL(location.href), { hostname: "localhost" }) : null;
}

/** Set at a loopback IP address once this browser has moved to `localhost`, where its session then is. */
export const MOVED = "uses-localhost";

/** @param {URL} target */
export function moveToLocalhost(target) {
  localStorage.setItem(MOVED, "yes");
  location.replace(target);
}

/** @param {BufferSource} output The PRF's output. */
async function derive(output) {
  const material = await crypto.subtle.importKey("raw", output, "HKDF", false, ["deriveKey", "deriveBits"]);
  /** @param {string} label */
  const hkdf = (label) => ({ name: "HKDF", hash: "SHA-256", salt: new Uint8Array(), info: utf8(label) });
  const aes = { name: "AES-GCM", length: 256 };
  return {
    cipher: await crypto.subtle.deriveKey(hkdf(WRAP_LABEL), material, aes, false, ["encrypt", "decrypt"]),
    secret: hex(new Uint8Array(await crypto.subtle.deriveBits(hkdf(LOOKUP_LABEL), material, 256))),
  };
}

/**
 * Browsers do not tell a cancellation from a timeout or a missing passkey.
 * @param {Promise<Credential | null>} ceremony
 * @returns {Promise<PublicKeyCredential>}
 */
async function completed(ceremony) {
  const credential = await ceremony.catch(() => null);
  if (credential === null) throw new Error(settings.passkeyCancelled);
  return /** @type {PublicKeyCredential} */ (credential);
}

/**
 * @param {PublicKeyCredential} credential
 * @returns {BufferSource | undefined}
 */
function outputOf(credential) {
  const output = credential.getClientExtensionResults().prf?.results?.first;
  // Some password managers return a plain array.
  return Array.isArray(output) ? Uint8Array.from(output) : output;
}

/**
 * User verification is always required, because a security key's PRF differs without it.
 * @param {PublicKeyCredentialDescriptor[]} allowCredentials Empty to let the member choose.
 * @param {BufferSource} challenge
 */
function evaluate(allowCredentials, challenge) {
  return completed(navigator.credentials.get({
    publicKey: { challenge, allowCredentials, userVerification: "required", extensions: { prf: PRF } },
  }));
}

/**
 * @param {PublicKeyCredential} created
 * @returns {Promise<JsonWebKey | undefined>} Undefined if a password manager does not tell it; the service then learns
 *   it at the first use.
 */
async function publicKeyOf(created) {
  const response = /** @type {AuthenticatorAttestationResponse} */ (created.response);
  const [spki, algorithm] = [response.getPublicKey?.(), ALGORITHMS.get(response.getPublicKeyAlgorithm?.())];
  if (!spki || !algorithm) return undefined;
  const key = await crypto.subtle.importKey("spki", spki, algorithm, true, ["verify"]).catch(() => undefined);
  return key && crypto.subtle.exportKey("jwk", key);
}

/**
 * A passkey that was created but has not given its PRF output yet. The next attempt continues with it.
 * @type {PublicKeyCredential | null}
 */
let unfinished = null;

/**
 * @param {CryptoKey} cipher
 * @param {Omit<WrappedKey, "ciphertext"> | undefined} slot Where the service is to store the ciphertext.
 * @returns {Wrap}
 */
function wrapping(cipher, slot) {
  return async (bytes) => {
    if (slot === undefined) throw new Error(settings.passkeyFull);
    const iv = random(NONCE_BYTES);
    const sealed = new Uint8Array(await crypto.subtle.encrypt({ name: "AES-GCM", iv }, cipher, bytes));
    return { ciphertext: base64(concat(iv, sealed)), ...slot };
  };
}

/**
 * Creates a passkey.
 * @param {string} name What the member's password manager shows.
 * @returns {Promise<Wrap>}
 */
export async function createPasskey(name) {
  unfinished ??= await completed(navigator.credentials.create({
    publicKey: {
      rp: { name: "Attestry" },
      // A random handle, because a repeated one would overwrite a passkey that still wraps a key.
      user: { id: random(16), name, displayName: name },
      challenge: random(32),
      pubKeyCredParams: [...ALGORITHMS.keys()].map((alg) => ({ type: "public-key", alg })),
      authenticatorSelection: { residentKey: "required", requireResidentKey: true, userVerification: "required" },
      extensions: { prf: PRF },
    },
  }));
  const created = unfinished;
  let output = outputOf(created);
  // Many authenticators evaluate the PRF only in an assertion, and some do not announce it.
  if (!output && created.getClientExtensionResults().prf?.enabled !== false) {
    output = outputOf(await evaluate([{ type: "public-key", id: created.rawId }], random(32)));
  }
  unfinished = null;
  if (!output) {
    // Asks the password manager to drop the useless passkey, where the browser can.
    const signal = /** @type {any} */ (PublicKeyCredential).signalUnknownCredential;
    signal?.call(PublicKeyCredential, { rpId: location.hostname, credentialId: created.id }).catch(() => {});
    throw new UnsupportedPasskey(settings.passkeyUnsupported);
  }
  const { cipher, secret } = await derive(output);
  return wrapping(cipher, { passkey_secret: secret, passkey_public_key: await publicKeyOf(created) });
}

/**
 * Lets the member choose a passkey, and unwraps the keys that the service stores for it.
 * @returns {Promise<{keys: Unlocked[], wrap: Wrap}>} The keys, newest first, and how to wrap one more.
 */
export async function unwrapWithPasskey() {
  const { challenge } = await request("POST", "/api/v1/passkey-challenges");
  const binary = atob(challenge.replaceAll("-", "+").replaceAll("_", "/"));
  const credential = await evaluate([], Uint8Array.from(binary, (character) => character.charCodeAt(0)));
  const output = outputOf(credential);
  if (!output) throw new UnsupportedPasskey(settings.passkeyUnsupported);
  const { cipher, secret } = await derive(output);
  const response = /** @type {AuthenticatorAssertionResponse} */ (credential.response);
  const assertion = {
    client_data_json: base64(new Uint8Array(response.clientDataJSON)),
    authenticator_data: base64(new Uint8Array(response.authenticatorData)),
    signature: base64(new Uint8Array(response.signature)),
  };
  const found = await request("POST", "/api/v1/wrapped-key-lookups", { json: { passkey_secret: secret, assertion } })
    .catch((error) => Promise.reject(error.status === 404 ? new Error(settings.passkeyUnknown) : error));
  if (found.awaits_approval) throw new Error(settings.awaitsApproval);
  const unwrap = async (/** @type {{id: string, ciphertext: string}} */ { id, ciphertext }) => {
    const stored = bytesOfBase64(ciphertext) ?? new Uint8Array();
    const iv = stored.subarray(0, NONCE_BYTES);
    const bytes = await crypto.subtle.decrypt({ name: "AES-GCM", iv }, cipher, stored.subarray(NONCE_BYTES));
    return { bytes: new Uint8Array(bytes), method: id };
  };
  const keys = await Promise.all([found.wrapped_key, ...found.others].reverse().map(unwrap));
  return { keys, wrap: wrapping(cipher, found.free_slot) };
}
