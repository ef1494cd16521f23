// Joining and signing in.

const at = (id) => document.getElementById(id);
const PASSPHRASE_LETTERS_MIN = 12;
const TOKEN_SECONDS = 60;

// A token for one request, as every client of the API signs it.
async function token(key, { url, origin }, path, { body, nonce } = {}) {
  const now = Math.floor(Date.now() / 1000);
  const issuer = `urn:ietf:params:oauth:ckt:sha-256:${key.thumbprint}`;
  const claims = {
    iss: issuer, sub: issuer, aud: origin, iat: now, exp: now + TOKEN_SECONDS, jti: crypto.randomUUID(),
    htm: "POST", htu: url + path, nonce,
    body: body && `sha-256=:${base64(await sha256(utf8(body)))}:`,
  };
  const head = { typ: "attestry-auth+jwt", alg: "EdDSA", kid: key.thumbprint };
  const signed = [head, claims].map((part) => base64url(utf8(JSON.stringify(part)))).join(".");
  const signature = await crypto.subtle.sign("Ed25519", key.privateKey, utf8(signed));
  return `${signed}.${base64url(new Uint8Array(signature))}`;
}

async function post(path, { body, authorization } = {}) {
  const headers = { accept: "application/json" };
  if (typeof body === "string") headers["content-type"] = "application/json";
  if (authorization) headers.authorization = `Bearer ${authorization}`;
  const answer = await fetch(path, { method: "POST", headers, body }).catch(() => null);
  require(answer !== null, (signInPlace ?? joinPlace).dataset.offline);
  const said = await answer.json().catch(() => ({}));
  if (!answer.ok) throw Object.assign(new Fault(problemText(said) ?? `${answer.status}`), { type: said.type });
  return said;
}

async function signIn(key, service) {
  const body = JSON.stringify({ thumbprint: key.thumbprint });
  const { nonce } = await post("/api/v1/sessions/challenges", { body });
  const path = "/api/v1/sessions";
  // No page takes the key for one that an earlier session left (site.js).
  await navigator.locks.request("session", async () => {
    await post(path, { authorization: await token(key, service, path, { nonce }) });
    await keepKey(key);
  });
  location.assign(service.next);
}

async function isAble() {
  return crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"]).then(() => true, () => false);
}

// Whoever chooses a key file gets `use` called with its key.
function offerKeyFile(place, use) {
  at("key-file").addEventListener("change", async ({ target }) => {
    if (target.files.length === 0) return;
    at("key-problem").textContent = "";
    at("key-status").textContent = place.dataset.busy;
    try {
      await use(await readKey(target.files[0], place.dataset.noKey));
    } catch (error) {
      at("key-problem").textContent = error.message;
      at("key-status").textContent = "";
      target.value = "";
    }
  });
}

async function offerSignIn(place) {
  if (!(await isAble())) {
    at("key-problem").textContent = place.dataset.unable;
    return;
  }
  offerKeyFile(place, (key) => signIn(key, place.dataset));
  place.dataset.ready = "yes";
  await signInByLink(place);
}

const DEMONSTRATION = "demo.attestry.example/log";

// Links of a demonstration have a key in them. Anywhere else a link could sign somebody in as another, who
// then reads what they hand in.
async function signInByLink(place) {
  if (place.dataset.origin !== DEMONSTRATION) return;
  const [, key] = /^#key=([A-Za-z0-9_-]+)$/.exec(location.hash) ?? [];
  if (key === undefined || !["127.0.0.1", "[::1]", "localhost"].includes(location.hostname)) return;
  history.replaceState(null, "", location.pathname + location.search);
  const body = key.replaceAll("-", "+").replaceAll("_", "/");
  const bytes = bytesOfBase64(body.padEnd(Math.ceil(body.length / 4) * 4, "="));
  await memberKey(bytes).then((it) => signIn(it, place.dataset)).catch((error) => {
    at("key-problem").textContent = error.message;
  });
}

// Makes a key and saves it under a passphrase; answers with it and a link that saves it again.
async function makeKey(passphrase) {
  const { privateKey } = await crypto.subtle.generateKey("Ed25519", true, ["sign", "verify"]);
  const bytes = new Uint8Array(await crypto.subtle.exportKey("pkcs8", privateKey));
  const lines = base64(await protect(bytes, passphrase)).match(/.{1,64}/g).join("\n");
  const text = `-----BEGIN ${PROTECTED}-----\n${lines}\n-----END ${PROTECTED}-----\n`;
  const key = await memberKey(bytes);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/x-pem-file" }));
  link.download = `attestry-${key.thumbprint.slice(0, 8)}.pem`;
  link.textContent = link.download;
  link.click();
  return { key, link };
}

// What is wrong with a passphrase that somebody chose; nothing if it can be used.
function passphraseProblem({ short, different }) {
  const chosen = at("chosen").value.normalize("NFC");
  if ([...chosen].length < PASSPHRASE_LETTERS_MIN) return short;
  return at("again").value.normalize("NFC") === chosen ? "" : different;
}

// Whoever makes a key gets `use` called with it.
function offerNewKey(use) {
  at("make").addEventListener("submit", async (event) => {
    event.preventDefault();
    const problem = passphraseProblem(at("make").dataset);
    at("make-problem").textContent = problem;
    if (problem !== "") return;
    at("make-key").disabled = true;
    const { key, link } = await makeKey(at("chosen").value);
    at("made").replaceChildren(`${at("made").dataset.made} `, link);
    // Nobody who comes by can read the passphrase.
    at("make").reset();
    at("make-key").disabled = false;
    use(key);
  });
}

const NOT_APPROVED = "urn:attestry:problem:not-approved";

// Sends what makes the service know a key: an invitation, or the lost key whose place it takes.
async function join(key, place, code) {
  const isLost = place.dataset.replaces !== undefined;
  const path = isLost ? `/api/v1/keys/${encodeURIComponent(code)}/replacement` : "/api/v1/keys";
  const body = JSON.stringify({ public_key: key.publicKey, ...(isLost ? {} : { code }) });
  const refusal = await post(path, { body, authorization: await token(key, place.dataset, path, { body }) }).then(
    () => null,
    (error) => error,
  );
  // The key may have joined before, when only signing in failed.
  await signIn(key, place.dataset).catch((error) => {
    require(refusal?.type !== NOT_APPROVED, place.dataset.waiting);
    throw refusal ?? error;
  });
}

const NOT_VALID = "urn:attestry:problem:invitation";

// Says who invites to what; answers with what is wrong with the invitation, if anything is.
async function showInvitation(place, code) {
  try {
    const { by, program, roles } = await post("/enroll", { body: new URLSearchParams({ code }) });
    at("invited-by").textContent = by;
    at("invited-to").textContent = program;
    const line = (role) => Object.assign(document.createElement("p"), { textContent: role });
    at("invited-as").replaceChildren(...roles.map(line));
    at("invitation").hidden = false;
    return "";
  } catch (error) {
    return error.type === NOT_VALID ? place.dataset.invalid : error.message;
  }
}

// Why somebody cannot join, which they learn before they make a key.
async function joiningProblem(place, code) {
  if (code === "") return place.dataset.noCode;
  const isInvited = place.dataset.replaces === undefined;
  const problem = isInvited ? await showInvitation(place, code) : "";
  if (problem !== "") return problem;
  return (await isAble()) ? "" : place.dataset.unable;
}

async function offerToJoin(place) {
  const code = location.hash.slice(1);
  const problem = await joiningProblem(place, code);
  place.hidden = false;
  at("by-tool").open = problem === place.dataset.unable;
  at("enroll-problem").textContent = problem;
  place.querySelector(".doing").hidden = problem !== "";
  if (at("joined")) at("joined").hidden = problem !== place.dataset.invalid;
  let key = null;
  const take = (taken) => {
    key = taken;
    Object.assign(at("kept"), { disabled: false, checked: false });
    at("join").disabled = true;
    if (at("number")) at("number").textContent = key.thumbprint;
  };
  offerNewKey(take);
  if (at("key-file")) offerKeyFile(place, take);
  at("kept").addEventListener("change", () => (at("join").disabled = !at("kept").checked));
  at("join").addEventListener("click", async () => {
    at("join").disabled = true;
    at("enroll-problem").textContent = "";
    try {
      await join(key, place, code);
    } catch (error) {
      at("enroll-problem").textContent = error.message;
      at("join").disabled = false;
    }
  });
  // Another link is another invitation.
  addEventListener("hashchange", () => location.reload());
  place.dataset.ready = "yes";
}

const [signInPlace, joinPlace] = [at("sign-in"), at("enroll")];
if (signInPlace) offerSignIn(signInPlace);
if (joinPlace) offerToJoin(joinPlace);
