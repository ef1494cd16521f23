// The sign-in page.

import { at, attempt, input, statusOf } from "./elements.js";
import { LAST_KEY, bytesOfBase64, isAble, memberKey, request, settings, startSession } from "./key.js";
import { MOVED, onLocalhost } from "./passkey.js";
import { offerFirstKey } from "./setup.js";
import { offerUnlock, storedKeys } from "./unlock.js";

const DEMONSTRATION = "demo.attestry.example/log";

const page = at("sign-in").dataset;
const fragment = new URLSearchParams(location.hash.slice(1));
const goOn = () => location.assign(page.next ?? "/");

/** @param {{bytes: Uint8Array}[]} unlocked One key for each program. */
async function signIn(unlocked) {
  const keys = await Promise.all(unlocked.map(({ bytes }) => memberKey(bytes)));
  for (const { bytes } of unlocked) bytes.fill(0);
  // An e-mail link is for the program of the first key.
  const last = fragment.has("code") ? null : localStorage.getItem(LAST_KEY);
  keys.sort((a, b) => Number(b.thumbprint === last) - Number(a.thumbprint === last));
  at("key-status").textContent = page.busy ?? "";
  for (const [position, key] of keys.entries()) {
    try {
      await startSession(key, keys.slice(position + 1));
      return goOn();
    } catch (error) {
      // A revoked key does not keep the member out of their other programs.
      if (position + 1 < keys.length && [401, 403].includes(statusOf(error) ?? 0)) continue;
      at("key-status").textContent = "";
      throw error;
    }
  }
}

// The demo's links contain a key. Anywhere else, such a link could sign a victim in to the sender's account.
function signInToDemo() {
  const isLocal = ["127.0.0.1", "[::1]", "localhost"].includes(location.hostname);
  const key = fragment.get("key");
  if (settings.origin !== DEMONSTRATION || !isLocal || !key) return;
  history.replaceState(null, "", location.pathname + location.search);
  const body = key.replaceAll("-", "+").replaceAll("_", "/");
  const bytes = bytesOfBase64(body.padEnd(Math.ceil(body.length / 4) * 4, "=")) ?? new Uint8Array();
  attempt("key-problem", () => signIn([{ bytes }]));
}

// A passkey that was created on a loopback address belongs to localhost.
function offerPasskeyOnLocalhost() {
  const target = onLocalhost();
  if (target === null) return;
  at("use-passkey").hidden = false;
  at("use-passkey").addEventListener("click", () => {
    target.searchParams.set("next", page.next ?? "/");
    target.hash = "passkey";
    location.assign(target);
  });
}

// Signing out removes drafts, but a member whose key was revoked cannot sign in to do that.
async function offerRemoval() {
  if (!(await indexedDB.databases()).some(({ name }) => name === "attestry")) return;
  const opening = indexedDB.open("attestry");
  await new Promise((resolve) => opening.addEventListener("success", resolve));
  const database = opening.result;
  for (const name of ["drafts", "chosen"].filter((store) => database.objectStoreNames.contains(store))) {
    const count = database.transaction(name).objectStore(name).count();
    count.addEventListener("success", () => (at("left-here").hidden &&= count.result === 0));
  }
  database.close();
  at("remove-left").addEventListener("click", () => {
    indexedDB.deleteDatabase("attestry").addEventListener("success", () => location.reload());
  });
}

// A link in an e-mail comes without the session's cookie. Going on takes a click, because reading a page may be logged.
async function offerToContinue() {
  if (location.hash !== "" || new URLSearchParams(location.search).has("anew")) return;
  const target = localStorage.getItem(MOVED) && onLocalhost();
  if (target) return location.replace(target);
  at("signed-in").hidden = (await fetch("/sign-in", { redirect: "manual" })).type !== "opaqueredirect";
}

offerToContinue().catch(() => {});
if (page.signedIn === undefined) offerRemoval().catch(() => {});
document.getElementById("by-email")?.addEventListener("submit", (event) => {
  event.preventDefault();
  attempt("email-problem", async () => {
    at("email-sent").textContent = "";
    await request("POST", "/api/v1/account-links", { json: { email: input("email").value } });
    at("email-sent").textContent = page.sent ?? "";
  });
});
// A link that is opened in this tab changes only the fragment.
addEventListener("hashchange", () => {
  if (location.hash.startsWith("#code=")) location.reload();
});

if (at("first-key") !== null) {
  await offerFirstKey(goOn);
} else if (await isAble()) {
  const code = fragment.get("code") ?? undefined;
  offerUnlock(signIn, page.signedIn === undefined ? null : await storedKeys(), code);
  offerPasskeyOnLocalhost();
  signInToDemo();
  if (code) at("use-passphrase").click();
  if (fragment.has("passkey")) at("use-passkey").click();
} else {
  at("key-problem").textContent = page.unable ?? "";
}
page.ready = "yes";
