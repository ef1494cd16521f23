// From the last answer to the log: statements are made of the answers, compared with what this page knows,
// read, signed; then the files go first.

const questions = [...form.querySelectorAll(".question")];
const PERCENT = 100;
// Clause sets that a statement says were shown: nobody has to open them.
const NOTICES = ["e-sign", "dtsa-notice"];
// What the statements on the page were made of. The form may change while they are signed.
let drafted = null;
let drafts = 0;

/**
 * @param {[string, string[]][]} lines labels and values; the parts of a value alternate between prose and code
 * @returns {HTMLElement[]}
 */
function definitionsOf(lines) {
  return lines.flatMap(([label, value]) => {
    const parts = value.map((part, index) => (index % 2 === 1 ? element("code", {}, part) : part));
    return [element("dt", {}, label), element("dd", { dir: "auto" }, ...parts)];
  });
}

// The texts that a statement names come before what it says.
function articleOf({ title: heading, subject, texts, lines, sha256: digest, bytes, facts }) {
  const article = at("statement").content.cloneNode(true).firstElementChild;
  Object.assign(article.dataset, { subject, sha256: digest, facts });
  article.querySelector("h2").textContent = heading;
  const text = article.querySelector("details");
  for (const { name: set, title: called, content } of texts) {
    const shown = text.cloneNode(true);
    shown.open = NOTICES.includes(set);
    shown.querySelector("summary span").textContent = called;
    shown.querySelector("pre").textContent = content;
    typeset(shown.querySelector("pre"));
    text.before(shown);
  }
  text.remove();
  article.querySelector("dl").append(...definitionsOf(lines));
  article.querySelector("code").textContent = digest;
  article.querySelector(".payload").textContent = bytes;
  return article;
}

// Statements are put together elsewhere. They have to be about the files that were listed here.
function isOurs({ bytes }, { lists, searched }) {
  const { envelope, body } = JSON.parse(bytes);
  const isListed = ({ role, commitment, count: files }) =>
    envelope.manifests.some((it) => it.role === role && it.commitment === commitment && it.count === files);
  const digest = body.scan?.tool.report_sha256 ?? searched.sha256;
  return envelope.subject === submission && envelope.manifests.length === lists.length &&
    lists.every(isListed) && digest === searched.sha256;
}

// What was sent long ago for work that nothing was stated about is gone, and its place with it.
const ABANDONED = "urn:attestry:problem:abandoned";

async function askForStatements(body) {
  const headers = { "content-type": "application/json" };
  const answer = await ask("/submissions/new/statements", { headers, body }).catch((error) => {
    if (error.type !== ABANDONED) throw error;
    submission = crypto.randomUUID();
    return null;
  });
  return answer?.json();
}

// What statements are made of, all of it as it is now.
async function gather() {
  const files = new Map(sides.flatMap((side) => [...side.files.values()].map(({ digest, file }) => [digest, file])));
  const [searched, said] = [report, { reasons: reasons(), answers: answers() }];
  const lists = await Promise.all(sides.map((side) => side.list()));
  const openings = lists.map((list) => textOf(list.openings, ""));
  const asked = JSON.stringify({ submission, openings, report: textOf(searched.bytes, ""), ...said });
  return { files, searched, lists, asked };
}

// Puts statements on the page, unless there is a newer draft meanwhile.
async function draft(isNewest) {
  const matter = await gather();
  // What was signed already stays as it is. Other answers make statements that take the place of what is in the log.
  if (matter.asked === drafted?.asked) return;
  const made = await askForStatements(matter.asked);
  if (!isNewest()) return;
  if (made === undefined) return draft(isNewest);
  const isWhole = made.length > matter.lists.length && made.every((one) => isOurs(one, matter));
  require(isWhole, form.dataset.other);
  for (const shown of toSign.querySelectorAll(".statement")) shown.remove();
  toSign.querySelector(".lead").after(...made.map(articleOf));
  const warnings = [...new Set(made.flatMap((one) => one.warnings))];
  at("warnings").querySelector("ul").replaceChildren(...warnings.map((text) => element("li", {}, text)));
  at("warnings").hidden = warnings.length === 0;
  at("for-consumers").querySelector("dl").replaceChildren(...definitionsOf(made.flatMap((one) => one.fact_lines)));
  at("for-consumers").hidden = false;
  drafted = matter;
}

// The question that a refusal is about: by its id, or by the path of an answer, of which the form may know
// the beginning only.
function questionAt(place) {
  if (!place.includes("/")) return document.getElementById(place);
  for (const names = place.split("/"); names.length > 1; names.pop()) {
    const path = names.join("/");
    const isThere = ({ name: own, dataset }) => (own || dataset.many || "").startsWith(path);
    const field = [...form.elements].find(isThere);
    if (field) return field.closest(".question");
  }
  return null;
}

function explain({ message, place: where = "" }) {
  const question = questionAt(where);
  const link = question && element("a", { href: `#${question.id}` }, question.querySelector("h1").textContent);
  at("draft-problem").replaceChildren(message, ...(link ? [" ", link] : []));
}

async function read() {
  if (toSign.dataset.signing !== undefined || isOver) return;
  const open = questions.find((question) => problems(question).length > 0);
  if (open) {
    location.hash = open.id;
    passes(open);
    return;
  }
  const number = ++drafts;
  const isNewest = () => number === drafts;
  at("ask").hidden = true;
  at("draft-problem").textContent = "";
  at("drafting").textContent = at("drafting").dataset.busy;
  try {
    await draft(isNewest);
    if (isNewest()) at("ask").hidden = false;
  } catch (error) {
    if (isNewest()) explain(error);
  }
  if (isNewest()) at("drafting").textContent = "";
}

beforeLog = async () => {
  // Whoever comes back after this was cut off goes on with the same submission.
  await keepAnswers();
  const { lists, searched } = drafted;
  const files = new Map(drafted.files);
  for (const list of lists) files.set(list.sha256, new Blob([list.openings]));
  files.set(searched.sha256, new Blob([searched.bytes]));
  const total = [...files.values()].reduce((sum, { size }) => sum + size, 0);
  let sent = 0;
  await sendFiles(files, (bytes) => {
    sent += bytes;
    at("sign-status").textContent = `${form.dataset.sending} ${Math.floor((PERCENT * sent) / total)} %`;
  });
  for (const { commitment, sha256: openings } of lists) {
    await askJson(place(`manifests/${commitment}`), { openings }, "PUT");
  }
  kept.isSent = true;
  await keepAnswers();
  at("sign-status").textContent = toSign.dataset.busy;
  at("next").href = `/submissions/${submission}`;
};

at("ask").hidden = true;
form.addEventListener("submit", (event) => event.preventDefault());
// What is on its way should arrive, and what could not be kept is on this page alone.
addEventListener("beforeunload", (event) => {
  const isTyped = !isKept && !isOver && sides.some((side) => side.files.size > 0);
  if (toSign.dataset.signing !== undefined || isTyped) event.preventDefault();
});
// Whoever answered most of it before goes on to what is open.
at("to-open").hidden = kept.answers.length === 0;
at("to-open").addEventListener("click", () => {
  const shown = questions.find((question) => question.offsetParent !== null);
  if (!passes(shown)) return;
  const open = questions.find((question) => problems(question).length > 0);
  location.hash = (open ?? at("read")).id;
});
addEventListener("hashchange", () => {
  if (location.hash === "#read") read();
});
// Files are chosen anew after the page was loaded, so it begins with them.
if (location.hash !== "") location.replace("#files");
form.dataset.ready = "yes";
