// Key files, request tokens and sessions. This file ends the module that the other key scripts import.

const PEM = /-----BEGIN ((?:ENCRYPTED )?PRIVATE KEY)-----([A-Za-z0-9+/=\s]+)-----END \1-----/;
const PROTECTED = "ENCRYPTED PRIVATE KEY";
const KEY_FILE_BYTES_MAX = 16 << 10;
const TOKEN_SECONDS = 60;
// Keys under their passphrase, separated by spaces, kept until sign-out so that this browser needs no further e-mail link.
const REMEMBERED = "passphrase-key";
// The ID of the key that signed in last, so that the next sign-in opens the same program.
const LAST_KEY = "last-key";

// The service's URL and origin, and the page's messages (unlock.html).
const settings = document.getElementById("locked").dataset;

// A key that signs here and cannot be exported, from its PKCS #8 bytes.
async function memberKey(bytes) {
  const taken = (mayLeave) => crypto.subtle.importKey("pkcs8", bytes, "Ed25519", mayLeave, ["sign"]);
  const { x } = await crypto.subtle.exportKey("jwk", await taken(true));
  const privateKey = await taken(false);
  const { thumbprint } = await keyOf(hashOfBase64url(x), "the key");
  return { privateKey, publicKey: String(x), thumbprint };
}

// The PKCS #8 bytes in some key files. A passphrase is asked for once.
async function readKeyFiles(files) {
  const [keys, encrypted] = [[], []];
  for (const file of files) {
    require(file.size <= KEY_FILE_BYTES_MAX, settings.noKey);
    const [, label, body] = PEM.exec(await file.text()) ?? [];
    const stored = body ? bytesOfBase64(body.replace(/\s/g, "")) : null;
    require(stored !== null, settings.noKey);
    (label === PROTECTED ? encrypted : keys).push(stored);
  }
  if (encrypted.length > 0) keys.push(...(await unlock(encrypted)));
  await Promise.all(keys.map(memberKey)).catch(() => fail(settings.noKey));
  return keys;
}

/** @returns {string[]} */
const rememberedKeys = () => localStorage.getItem(REMEMBERED)?.split(" ") ?? [];

// Downloads a key file, and returns a link that downloads it again.
function saveKeyFile(key, ciphertext, program = "") {
  const lines = ciphertext.match(/.{1,64}/g).join("\n");
  const text = `-----BEGIN ${PROTECTED}-----\n${lines}\n-----END ${PROTECTED}-----\n`;
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/x-pem-file" }));
  link.download = `attestry-${program && `${program}-`}${key.thumbprint.slice(0, 8)}.pem`;
  link.textContent = link.download;
  link.click();
  return link;
}

// A token for one request, as every client of the API signs it.
async function token(key, method, path, body, nonce) {
  const now = Math.floor(Date.now() / 1000);
  const issuer = `urn:ietf:params:oauth:ckt:sha-256:${key.thumbprint}`;
  const claims = {
    iss: issuer, sub: issuer, aud: settings.origin, iat: now, exp: now + TOKEN_SECONDS, jti: crypto.randomUUID(),
    htm: method, htu: settings.url + path, nonce,
    body: body && `sha-256=:${base64(await sha256(utf8(body)))}:`,
  };
  const head = { typ: "attestry-auth+jwt", alg: "EdDSA", kid: key.thumbprint };
  const signed = [head, claims].map((part) => base64url(utf8(JSON.stringify(part)))).join(".");
  const signature = await crypto.subtle.sign("Ed25519", key.privateKey, utf8(signed));
  return `${signed}.${base64url(new Uint8Array(signature))}`;
}

const csrfFields = () => [...document.querySelectorAll("input[name=csrf_token]")];

/**
 * Makes a request, signed by `key` if there is one. A refusal is thrown with its `status`.
 * @param {string} method
 * @param {string} path
 * @param {{json?: object, form?: Record<string, string>, key?: object, nonce?: string}} [options]
 * @returns {Promise<any>}
 */
async function request(method, path, { json, form, key, nonce } = {}) {
  const headers = { accept: "application/json", "x-csrf-token": csrfFields()[0]?.value ?? "" };
  const body = form ? new URLSearchParams(form) : JSON.stringify(json);
  if (json) headers["content-type"] = "application/json";
  if (key) headers.authorization = `Bearer ${await token(key, method, path, body, nonce)}`;
  const answer = await fetch(path, { method, headers, body }).catch(() => null);
  require(answer !== null, settings.offline);
  const said = await answer.json().catch(() => ({}));
  if (!answer.ok) throw Object.assign(new Fault(problemText(said) ?? `${answer.status}`), { status: answer.status });
  return said;
}

/**
 * Signs in with a key. The browser keeps it for the session, with the member's keys for other programs.
 * @param {any} key
 * @param {object[]} others
 */
async function startSession(key, others = []) {
  const { nonce } = await request("POST", "/api/v1/sessions/challenges", { json: { thumbprint: key.thumbprint } });
  // No page takes the key for one that an earlier session left (site.js).
  await navigator.locks.request("session", async () => {
    const { csrf_token: csrfToken } = await request("POST", "/api/v1/sessions", { key, nonce });
    for (const field of csrfFields()) field.value = csrfToken;
    const signIn = key.signIn ?? crypto.randomUUID();
    for (const each of [key, ...others]) await keepKey({ ...each, signIn });
    localStorage.setItem(LAST_KEY, key.thumbprint);
  });
}

// The keys that were unlocked together with this one. Those of someone who signed in earlier are not among them.
async function keysBeside(key) {
  const all = await inStore("keys", "readonly", (keys) => keys.getAll());
  return all.filter(({ signIn, thumbprint }) => signIn && signIn === key.signIn && thumbprint !== key.thumbprint);
}

async function isAble() {
  return crypto.subtle?.generateKey("Ed25519", false, ["sign", "verify"]).then(() => true, () => false) ?? false;
}

export {
  LAST_KEY, REMEMBERED, base64, bytesOfBase64, concat, hex, isAble, keptKey, keysBeside, memberKey, openAll, protect,
  readKeyFiles, rememberedKeys, request, saveKeyFile, settings, startSession, unlock, utf8,
};
