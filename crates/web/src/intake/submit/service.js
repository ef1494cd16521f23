// Requests of somebody who is signed in. They are made again while the connection is bad, and whoever
// signs in anew in another tab goes on here.

const ATTEMPTS = 5;
const FIRST_PAUSE = 250;
const TOO_LARGE = 413;
let csrfToken = form.dataset.csrf;

// Each session has a token of its own.
async function takeUpSession() {
  const wasEmptied = isEmptied;
  const answer = await fetch("/api/v1/sessions/current", { headers: { accept: "application/json" } });
  const { session, csrf_token: token } = await answer.json().catch(() => ({}));
  require(session?.thumbprint === thumbprint, form.dataset.over);
  csrfToken = token;
  if (!wasEmptied) return;
  // Whoever signed out is back: their answers are kept as before.
  isEmptied = false;
  at("signed-out").hidden = true;
  takeUpKey();
  keepFiles();
  keepAnswers();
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
  for (const side of sides) {
    for (const { file } of side.files.values()) {
      await file.slice(0, 1).arrayBuffer().catch(() => fail(`${file.name}: ${side.chooser.dataset.gone}`));
    }
  }
}

// The answer to a request that went well, or had one of these outcomes.
async function ask(path, { method = "POST", headers = {}, body, outcomes = [], attempts = ATTEMPTS }) {
  let isRenewed = false;
  for (let attempt = 1; ; attempt++) {
    const all = { accept: "application/json", "x-csrf-token": csrfToken, ...headers };
    const answer = await fetch(path, { method, headers: all, body }).catch(() => null);
    if (answer !== null && (answer.ok || outcomes.includes(answer.status))) return answer;
    if (answer === null && attempt === 1 && typeof body === "object") await requireUnchanged();
    if ([401, 403].includes(answer?.status) && !isRenewed) {
      isRenewed = true;
      await takeUpSession();
    } else if (isForLater(answer) && attempt < attempts) {
      await pause(attempt);
    } else {
      const said = await answer?.json().catch(() => null);
      const told = { place: said?.place, type: said?.type, status: answer?.status, isForLater: isForLater(answer) };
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
  return `/api/v1/submissions/${submission}/${rest}`;
}
