// What a search of the files found, and why some of it stays.

const searchStatus = at("search-status");
const consent = at("consent");
const severe = form.dataset.severities.split(" ");
const harmless = form.dataset.harmless.split(" ");
const denials = form.dataset.denials.split(" ");
// What pasted text brings along unseen. Statements do not take it.
const UNSEEN = /[\0-\b\x0b-\x1f\x7f-\x9f\xad\u200b\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\u{e0000}-\u{e007f}]/gu;
// The report as it will be stored, with what is in the way and where anything was found.
let report = null;
// Why findings stay, by their ids: a new search finds most of them again.
const typed = new Map(kept.reasons);

// What somebody wrote, as far as it can be seen.
function written({ value, type }) {
  const text = value.replace(UNSEEN, "").trim();
  return type === "textarea" ? text : text.replace(/\s/g, " ");
}

// Files of both sides; one that both have under the same name is searched once.
function allFiles() {
  const all = sides.flatMap((side) => [...side.files]);
  return [...new Map(all.map(([path, { file, digest }]) => [`${digest} ${path}`, { path, file }]))];
}

// Where something was found, however harmless, nobody says that there is nothing.
function compareChannels() {
  const { here, denied } = form.dataset;
  for (const question of form.querySelectorAll("[data-channels]")) {
    const isFound = question.dataset.channels.split(" ").some((channel) => report?.channels.has(channel));
    const told = question.querySelector(":scope > .inset");
    told.hidden = !isFound;
    told.textContent = isFound ? here : "";
    for (const answer of question.querySelectorAll("[type=radio]")) {
      const isDenied = isFound && answer.checked && denials.includes(answer.value);
      object(answer, isDenied ? denied : "");
    }
  }
}

function noteReasons() {
  for (const { items, reason } of report?.groups ?? []) {
    for (const { id } of items) typed.set(id, reason.value);
  }
}

function forgetSearch() {
  noteReasons();
  report = null;
  object(consent, consent.dataset.none);
  at("found").hidden = true;
  at("found").querySelector("ul").replaceChildren();
  showMinor([]);
  showCoverage();
  searchStatus.textContent = "";
  compareChannels();
}

// Findings of one rule are dealt with together, and so is everything that nobody could read.
function groupsOf({ findings, notRead }) {
  const groups = new Map();
  const add = (rule, first, item) => {
    if (!groups.has(rule)) groups.set(rule, { ...first, items: [] });
    groups.get(rule).items.push(item);
  };
  for (const finding of findings.filter(({ severity }) => severe.includes(severity))) {
    add(finding.rule, { why: finding.why, what: finding.what }, finding);
  }
  for (const entry of notRead.filter(({ reason }) => !harmless.includes(reason))) add("", {}, entry);
  return [...groups.values()];
}

// A place in the words of the report.
function placeText({ location, path, part, reason, excerpt }) {
  const { path: names = path, channel, bytes, ...more } = location ?? {};
  const inner = Object.entries(more).map(([name, value]) => `${name} ${value}`);
  return [names.join(" › "), ...inner, part, reason, excerpt].filter(Boolean).join(" · ");
}

function showGroup(group, number) {
  const item = at("found").querySelector("template").content.cloneNode(true).firstElementChild;
  const [heading, hint, places, label, reason] = item.children;
  if (group.why === undefined) {
    const [unread, means] = at("unread").content.cloneNode(true).firstElementChild.children;
    heading.replaceWith(unread);
    means.className = "hint";
    hint.replaceWith(means);
  } else {
    heading.textContent = group.why;
    hint.textContent = group.what;
  }
  const shown = group.items.slice(0, NAMES_SHOWN).map((found) => element("li", {}, placeText(found)));
  if (shown.length < group.items.length) shown.push(element("li", {}, "…"));
  places.append(...shown);
  reason.id = label.htmlFor = reason.name = `reason-${number}`;
  group.reason = reason;
  // What was said of some findings is not said of others.
  const said = group.items.map(({ id }) => typed.get(id));
  if (said.every(Boolean)) reason.value = said[0];
  return item;
}

/**
 * Shows, by rule, the findings that need no reason to stay: names, companies and phone numbers among them.
 * @param {{rule: string, why: string, what: string}[]} findings
 */
function showMinor(findings) {
  const rules = new Map();
  for (const finding of findings) {
    if (!rules.has(finding.rule)) rules.set(finding.rule, []);
    rules.get(finding.rule).push(finding);
  }
  const card = (found) => {
    const list = (some) => {
      const places = some.map((finding) => element("li", {}, placeText(finding)));
      return element("ul", { className: "small", dir: "auto" }, ...places);
    };
    const [{ why, what }] = found;
    const words = [element("h3", { lang: "en" }, why), element("p", { className: "hint", lang: "en" }, what)];
    const rest = found.slice(NAMES_SHOWN);
    const more = element("details", { hidden: rest.length === 0 }, element("summary", {}, `+ ${rest.length}`));
    more.addEventListener("toggle", () => more.append(list(rest)), { once: true });
    return element("li", {}, ...words, list(found.slice(0, NAMES_SHOWN)), more);
  };
  at("minor").querySelector("ul").replaceChildren(...[...rules.values()].map(card));
  at("minor").hidden = findings.length === 0;
}

function showCoverage(coverage) {
  const note = at("names-note");
  note.textContent = note.getAttribute(`data-${coverage}`);
  note.hidden = !note.textContent;
}

async function takeReport(bytes, names = { findings: [] }) {
  const digest = hex(await sha256(bytes));
  let says, groups, channels;
  try {
    says = JSON.parse(textOf(bytes, ""));
    const searched = new Set(says.inputs.map(({ name, sha256: digest }) => `${digest} ${name}`));
    require(allFiles().every(([key]) => searched.has(key)), "");
    groups = groupsOf(says);
    channels = new Set(says.findings.map(({ location }) => location.channel));
  } catch {
    fail(searchStatus.dataset.other);
  }
  require(says.denyListDigest === undefined, searchStatus.dataset.words);
  report = { bytes, sha256: digest, groups, channels };
  at("found").querySelector("ul").replaceChildren(...groups.map(showGroup));
  at("found").hidden = groups.length === 0;
  const lesser = [...says.findings.filter(({ severity }) => !severe.includes(severity)), ...names.findings];
  showMinor(lesser);
  showCoverage(names.coverage);
  const { clean, minor, found } = searchStatus.dataset;
  object(consent, "");
  searchStatus.textContent = groups.length > 0 ? found : lesser.length > 0 ? minor : clean;
  compareChannels();
  keepFiles();
}

// Why each finding stays, by its id.
function reasons() {
  const said = report.groups.flatMap(({ items, reason }) => items.map(({ id }) => [id, written(reason)]));
  return Object.fromEntries(said);
}

async function searchHere() {
  const files = allFiles().map(([, found]) => found);
  const size = files.reduce((sum, { path, file }) => sum + file.size + 3 * path.length + 16, 0);
  const { searchBytes, searchFiles } = form.dataset;
  if (size > Number(searchBytes) || files.length > Number(searchFiles)) {
    at("by-tool").open = true;
    fail(searchStatus.dataset.large);
  }
  const parts = files.flatMap(({ path, file }) => [cborText(path), cborHead(2, file.size), file]);
  const headers = { "content-type": "application/cbor-seq" };
  const request = { headers, body: new Blob(parts), attempts: 1, outcomes: [TOO_LARGE] };
  const answer = await ask(place("findings?names=true"), request);
  if (answer.status === TOO_LARGE) {
    at("by-tool").open = true;
    fail(searchStatus.dataset.large);
  }
  const bytes = new Uint8Array(await answer.arrayBuffer());
  // The names follow the report's line.
  const end = bytes.indexOf(10);
  if (end < 0) await takeReport(bytes);
  else await takeReport(bytes.slice(0, end), JSON.parse(textOf(bytes.slice(end), "")));
}

// Does something about the search, and says what became of it.
async function searching(act) {
  forgetSearch();
  at("search-problem").textContent = "";
  searchStatus.textContent = searchStatus.dataset.busy;
  at("search-here").disabled = true;
  try {
    await act();
  } catch (error) {
    forgetSearch();
    at("search-problem").textContent = error.message;
  }
  at("search-here").disabled = !consent.checked;
}

consent.addEventListener("change", () => (at("search-here").disabled = !consent.checked));
at("search-here").addEventListener("click", () => searching(searchHere));
// The same report can be chosen again once it was made anew.
at("report").addEventListener("click", ({ target }) => (target.value = ""));
at("report").addEventListener("change", ({ target }) => {
  const [file] = target.files;
  if (file) searching(async () => takeReport(new Uint8Array(await file.arrayBuffer())));
});
forgetSearch();
