// Requests of a signed-in contractor. They are repeated while the connection is bad, and carry on in a new session.
// This file ends the module that the other scripts of the submit page import.

const ATTEMPTS = 5;
const FIRST_PAUSE = 250;
const TOO_LARGE = 413;
let csrfToken = form.dataset.csrf;
// The submission that requests are about, and the files that they send.
const sending = { submission: "", files: /** @type {File[]} */ ([]) };

// Each session has a token of its own.
async function takeUpSession() {
  const wasEmptied = isEmptied;
  const answer = await fetch("/api/v1/sessions/current", { headers: { accept: "application/json" } });
  const { session, csrf_token: token } = await answer.json().catch(() => ({}));
  if (session?.thumbprint !== thumbprint) await failWithoutSession(form.dataset.over);
  csrfToken = token;
  if (!wasEmptied) return;
  isEmptied = false;
  takeUpKey();
  dispatchEvent(new Event("resumed"));
}

// Whoever reads and writes for long is still here.
addEventListener("hashchange", () => takeUpSession().catch(() => {}));

function isForLater(answer) {
  return answer === null || answer.status >= 500 || [408, 429].includes(answer.status);
}

function pause(attempt) {
  return new Promise((resolve) => setTimeout(resolve, FIRST_PAUSE * 2 ** attempt));
}

// Browsers send no file that was saved again since it was chosen, and fail as if the line were cut.
async function requireUnchanged() {
  for (const file of sending.files) {
    await file.slice(0, 1).arrayBuffer().catch(() => fail(`${file.name}: ${form.dataset.gone}`));
  }
}

// Unlocking the key starts a new session.
async function askForKey(error) {
  require(error instanceof Fault, offline);
  key = undefined;
  await showKey();
  throw error;
}

// The answer to a request that went well, or had one of these outcomes.
/** @type {(path: string, request: {method?: string, headers?: object, body?: BodyInit, outcomes?: number[], attempts?: number}) => Promise<Response>} */
async function ask(path, { method = "POST", headers = {}, body, outcomes = [], attempts = ATTEMPTS }) {
  let isRenewed = false;
  for (let attempt = 1; ; attempt++) {
    const all = { accept: "application/json", "x-csrf-token": csrfToken, ...headers };
    const answer = await fetch(path, { method, headers: all, body }).catch(() => null);
    if (answer !== null && (answer.ok || outcomes.includes(answer.status))) return answer;
    if (answer === null && attempt === 1 && typeof body === "object") await requireUnchanged();
    if ([401, 403].includes(answer?.status) && !isRenewed) {
      isRenewed = true;
      await takeUpSession().catch(askForKey);
    } else if (isForLater(answer) && attempt < attempts) {
      await pause(attempt);
    } else {
      const said = await answer?.json().catch(() => null);
      const told = { type: said?.type, status: answer?.status, isForLater: isForLater(answer) };
      const words = problemText(said) ?? (told.status === TOO_LARGE ? form.dataset.tooLarge : offline);
      throw Object.assign(new Fault(words), told);
    }
  }
}

function askJson(path, question, method = "POST") {
  const headers = { "content-type": "application/json" };
  return ask(path, { method, headers, body: JSON.stringify(question) });
}

// What belongs to this submission.
function place(rest) {
  return `/api/v1/submissions/${sending.submission}/${rest}`;
}

// Sets what happens between signing and logging, and after the last receipt (sign.js).
function whenSigning(upload, finish) {
  submitting = { upload, finish };
}

export {
  ask, askJson, base64url, clearCorrected, element, form, hex, inStore, isEmptied, passes, place, problems, sendFiles, sending,
  sha256, thumbprint, typeset, whenSigning,
};
