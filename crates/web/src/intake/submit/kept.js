// What is answered stays in this browser until it is in the log, so that nothing is typed twice: not after the
// page was closed or loaded anew, nor after a session ended. Of files only names and digests stay.

const LET_GO_MS = 500;

// Has these answers for this page alone, as long as it is open: what another tab has stays there.
function claim({ id }) {
  return new Promise((resolve) => {
    const hold = () => new Promise(() => resolve(true));
    // A page that is being left just now lets go in a moment.
    const signal = AbortSignal.timeout(LET_GO_MS);
    navigator.locks.request(`draft ${id}`, { signal }, hold).catch(() => resolve(false));
  });
}

async function remove(id) {
  for (const store of ["drafts", "chosen"]) {
    await inStore(store, "readwrite", (records) => records.delete(id)).catch(() => {});
  }
}

// What was said when the work was handed in before; nothing for new work.
const { files: handedIn, ...said } = JSON.parse(form.dataset.before);

// Whether answers belong on this page. Those of which the log may have a part are finished where work is corrected:
// on the page for new work, other files would take the place of the earlier ones.
async function belongsHere({ page, submission: id, isSent }) {
  if (said.submission !== null) return id === said.submission;
  if (page !== location.pathname) return false;
  if (!isSent || (await fetch(`/api/v1/submissions/${id}`).catch(() => null))?.status === 404) return true;
  at("unfinished").hidden = false;
  at("unfinished").querySelector("a").href = `/submissions/${id}`;
  return false;
}

// What the same person left on this page last; null if there is nothing.
async function takeUp() {
  const all = await inStore("drafts", "readonly", (drafts) => drafts.getAll()).catch(() => []);
  const oldest = Date.now() - 1000 * Number(form.dataset.keptSeconds);
  for (const draft of all.sort((one, other) => other.changed - one.changed)) {
    if (draft.changed < oldest) await remove(draft.id);
    else if (draft.thumbprint === thumbprint && (await belongsHere(draft)) && (await claim(draft))) return draft;
  }
  return null;
}

const restored = await takeUp();
const kept = restored ?? { ...said, id: crypto.randomUUID(), thumbprint, page: location.pathname };
if (restored === null) await claim(kept);
// The files that were here before, and the report about them.
const before = { files: handedIn, report: null };
Object.assign(before, await inStore("chosen", "readonly", (chosen) => chosen.get(kept.id)).catch(() => null));
let submission = kept.submission ?? crypto.randomUUID();

let isKept = restored !== null;
let isOver = false;
let isBehind = false;
let writing = null;

function showKept() {
  at("kept").hidden = !isKept;
}

async function writeAnswers() {
  try {
    while (isBehind && !isEmptied && !isOver) {
      isBehind = false;
      noteReasons();
      const now = { submission, changed: Date.now(), answers: filled(), reasons: [...typed] };
      await inStore("drafts", "readwrite", (drafts) => drafts.put({ ...kept, ...now }));
    }
    isKept = !isEmptied && !isOver;
  } catch {
    isKept = false;
  }
  showKept();
}

// Writes what is answered now. What is typed while that takes comes next.
function keepAnswers() {
  isBehind = true;
  writing ??= writeAnswers().finally(() => (writing = null));
  return writing;
}

// What was searched last is what has to be chosen again, until something else is searched.
async function keepFiles() {
  if (isEmptied || isOver || (report === null && before.report !== null)) return;
  const files = Object.fromEntries(sides.map((side) => [side.role, side.known]));
  const record = { id: kept.id, files, report: report?.bytes ?? null };
  await inStore("chosen", "readwrite", (chosen) => chosen.put(record)).catch(() => {});
  await keepAnswers();
}

// Once it is in the log, or whoever typed it wants it gone.
async function forgetAnswers() {
  isOver = true;
  await writing;
  await remove(kept.id);
  isKept = false;
  showKept();
}

afterLog = forgetAnswers;
at("restored").hidden = restored === null;
at("forget").addEventListener("click", async () => {
  await forgetAnswers();
  location.replace(location.pathname);
});
// Somebody signed out in another tab: what is answered is on this page alone, until they are back (service.js).
addEventListener("emptied", () => {
  isKept = false;
  showKept();
  at("signed-out").hidden = isOver;
});
showKept();
