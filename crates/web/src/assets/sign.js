// Signs what the page shows and nothing else: the bytes are taken from where they can be read.

const toSign = document.getElementById("to-sign");
const at = (id) => document.getElementById(id);
const { audience, receiptKey, thumbprint, offline } = toSign.dataset;
let key;
// Whether it was unlocked on this page. One that was kept is good as long as the session.
let isKeyChosen = false;
// Set by the submit page: `upload` runs between signing and logging, and `finish` after the last receipt.
let submitting;

// Loads the code that unlocks a key, which most visits do not need.
let unlocking;
async function offerUnlock() {
  const { offerKeyForSigning } = await import(at("key-needed").dataset.script);
  await offerKeyForSigning(thumbprint, async (unlocked) => {
    [key, isKeyChosen] = [unlocked, true];
    at("sign-problem").textContent = "";
    await showKey();
    at("sign").focus();
  });
}

async function showKey() {
  if (!toSign.isConnected) return;
  at("sign").disabled = key === undefined || toSign.dataset.signing !== undefined;
  if (key === undefined) {
    unlocking ??= offerUnlock().catch(() => {
      unlocking = undefined;
      at("sign-problem").textContent = offline;
    });
    await unlocking;
  }
  at("key-needed").hidden = key !== undefined;
}

async function takeUpKey() {
  key ??= await keptKey(thumbprint).catch(() => undefined);
  await showKey();
}

// The member may have signed in from another tab.
addEventListener("focus", () => {
  if (key === undefined && !isEmptied) takeUpKey();
});

// Whoever signs out in another tab leaves no page behind that signs for them.
addEventListener("emptied", () => {
  key = undefined;
  showKey();
});

// A statement that was signed is sent again as it is, so that it is in the log once.
const statements = new Map();

async function draftOf(shown) {
  let text = shown.querySelector(".payload").textContent;
  require(hex(await sha256(utf8(text))) === shown.dataset.sha256, toSign.dataset.changed);
  if (shown.dataset.follows !== undefined) {
    // A step names the previous step's leaf hash, which exists only once that is signed.
    const { leaf } = await parseStatement(statements.get(shown.previousElementSibling), "the statement");
    text = text.replace(/(?<="after": ?")0{64}(?=")/u, hex(leaf));
  }
  return { subject: shown.dataset.subject, audience, payload: utf8(text), facts: shown.dataset.facts };
}

/** @param {HTMLElement[]} group */
async function signGroup(group) {
  const signed = await signStatements(key, await Promise.all(group.map(draftOf)));
  group.forEach((shown, position) => statements.set(shown, signed[position]));
}

const TOO_OLD = "urn:attestry:problem:stale-iat";

// What was signed too long ago is not in the log, or it would have been found there: it is signed anew.
async function registered(group) {
  const send = () => register(group.map((shown) => statements.get(shown)), { audience, receiptKey, offline });
  try {
    return await send();
  } catch (error) {
    if (error.type !== TOO_OLD) throw error;
  }
  await signGroup(group);
  return send();
}

/** @type {(shown: HTMLElement, index: number) => void} */
function showEntry(shown, index) {
  shown.dataset.entry = index;
  const item = document.createElement("li");
  const link = document.createElement("a");
  link.href = `/log/${index}`;
  link.textContent = `${shown.querySelector("h2").textContent} (${index})`;
  item.append(link);
  at("entries").append(item);
}

/** @param {string} message Why the session has ended, unless the key was revoked. */
async function failWithoutSession(message) {
  const known = await fetch(`/api/v1/keys/${thumbprint}`).then((it) => it.json()).catch(() => null);
  fail((known?.revoked_index && problemText({ type: "revoked-key" })) || message);
}

async function signAll() {
  // The service leads whoever is signed in away from there. An upload checks the session by itself.
  if (!isKeyChosen && !submitting && (await fetch("/sign-in", { redirect: "manual" }).catch(() => null))?.ok) key = undefined;
  if (key === undefined) await failWithoutSession(toSign.dataset.over);
  const all = [...toSign.querySelectorAll(".statement")];
  await signGroup(all.filter((shown) => !statements.has(shown) && shown.dataset.follows === undefined));
  await submitting?.upload();
  for (const group of submitting ? [all] : all.map((shown) => [shown])) {
    const [first] = group;
    if (first.dataset.entry !== undefined) continue;
    if (!statements.has(first)) await signGroup(group);
    (await registered(group)).forEach((index, position) => showEntry(group[position], index));
  }
  await submitting?.finish();
  // What the form had (typed.js) is said.
  sessionStorage.removeItem("typed");
  // On a case's page, matter.js shows the result.
  if (!dispatchEvent(new Event("signed", { cancelable: true }))) return;
  if (document.querySelector("[data-advance]")) return location.replace(at("next").href);
  // The page came by a form. Whoever comes back to it or loads it anew sees what is next, and signs nothing twice.
  if (location.hash === "") history.replaceState(null, "", at("next").href);
  for (const heading of document.querySelectorAll("[data-signed]")) heading.textContent = heading.dataset.signed;
  at("ask").hidden = true;
  at("done").hidden = false;
  at("done").focus();
}

at("sign").addEventListener("click", async () => {
  at("sign").disabled = true;
  // Until it is over, nothing else takes the place of what is signed.
  toSign.dataset.signing = "yes";
  at("sign-problem").textContent = "";
  at("sign-status").textContent = toSign.dataset.busy;
  try {
    await signAll();
  } catch (error) {
    at("sign-problem").textContent = error.message;
    delete toSign.dataset.signing;
    await showKey();
    // A button that is disabled loses the keyboard.
    if (document.activeElement === document.body) at(key === undefined ? "key-needed" : "sign").focus();
  }
  delete toSign.dataset.signing;
  at("sign-status").textContent = "";
});

for (const clause of toSign.querySelectorAll("pre.clause")) typeset(clause);
await takeUpKey();
toSign.dataset.ready = "yes";
if (document.querySelector("[data-confirmed]")) at("sign").click();
