// The page: takes a trust file and a pack, and shows what was found.

const PROOF_BEGINS = utf8("c2sp.org/tlog-proof@v1\n");
const LISTED_MAX = 500;
const OPENED_FOR_PRINT_MAX = 200;
const NOT_CHECKED = [
  say("not-decisions"),
  say("not-md5"),
  say("not-stamps"),
  say("not-others"),
];

// How keys of logs are written: in a trust file behind a word, or alone.
const TRUST = /^[ \t]*(log[ \t]+)?[^\s+]+\+[0-9a-f]{8}\+[A-Za-z0-9+/=]+/m;
const OPENING = /^\s*\{\s*"(schema"\s*:\s*"attestry\/openings\/|submission"\s*:)/;
const PAYLOAD = /^\{"schema":1,"type":"/;
// Letters end with a dash and a name, too.
const CHECKPOINT = /^[^\n]+\n\d+\n[A-Za-z0-9+/]{43}=\n([^\n]+\n)*\n— /;

const page = {
  run: 0,
  pack: null,
  // Status proofs that were given together with a release, and other files that came with the pack.
  proofs: [],
  unread: [],
  // The examination of the release that is shown.
  release: null,
  // Compares a file with those of the pack that is shown.
  compare: null,
  // Files that are checked without a pack, by what they are.
  parts: {},
  // Whether these were all that it takes.
  isDone: false,
  at: (id) => document.getElementById(id),
};

function show(id, ...children) {
  page.at(id).replaceChildren(...children);
}

function times(iso) {
  const time = new Date(iso);
  if (Number.isNaN(time.getTime())) return html("span", {}, iso);
  const local = time.toLocaleString(undefined, { dateStyle: "medium", timeStyle: "medium" });
  const utc = ` · ${iso.replace("T", " ").replace("Z", " UTC")}`;
  return html("span", {}, html("time", { datetime: iso }, local), html("span", { class: "utc" }, utc));
}

function code(text) {
  return html("code", {}, text);
}

function facts(list) {
  return html("dl", {}, ...list.flatMap(([name, ...value]) => [html("dt", {}, name), html("dd", {}, ...value)]));
}

function verdict(kind, word, ...sentences) {
  const panel = page.at("verdict");
  panel.dataset.verdict = kind;
  panel.replaceChildren(html("strong", {}, word), ...sentences.map((sentence) => html("p", {}, sentence)));
  panel.dispatchEvent(new Event("verdict"));
}

async function fingerprint(vkey) {
  return hex(await sha256(utf8(vkey.text))).match(/.{4}/g).join(" ");
}

function nameOfKey({ kid, roles }) {
  const who = roles.length > 0 ? roles.map((role) => valueName("role", role)).join(", ") : say("key-unknown");
  return html("span", {}, say("key-of", { who }), " ", code(kid.slice(0, 12)));
}

function eventItem(event, statement) {
  const attributes = { class: "gutter", viewBox: "0 0 20 20", "aria-hidden": "true" };
  const gutter = svg("svg", attributes, eventMark(10, 10, event.payload));
  const said = { readable: "", withheld: say("event-withheld"), erased: say("event-erased") }[event.payload];
  const lines = [
    html("h3", {}, isHoldMatch(event) ? say("event-hold-match") : kindName(event.event)),
    html("p", { class: "meta" }, say("event-entry", { index: event.index }), " · ", times(event.logged_at)),
    html("p", {}, nameOfKey(statement)),
  ];
  if (said !== "") lines.push(html("p", { class: `state ${event.payload}` }, said));
  if (event.note) lines.push(html("p", { lang: "en" }, noteOf(event)));
  if (event.purpose) lines.push(html("p", {}, say("event-purpose", { purpose: event.purpose })));
  if (event.event === "case-opened") lines.push(html("p", {}, say("event-ground", { ground: term("ground", String(event.authority)) })));
  if (event.event === "hold") lines.push(html("p", {}, say("event-matter", { matter: event.authority })));
  const previous = event.previous ? say("event-follows", { leaf: event.previous.slice(0, 12) }) : say("event-first");
  lines.push(html("p", { class: "meta" }, code(event.leaf.slice(0, 12)), ` ${previous}`));
  return html("li", {}, gutter, html("div", {}, ...lines));
}

function custodySection({ custody, statements }) {
  const byIndex = new Map(statements.map((statement) => [statement.index, statement]));
  const frame = html("div", { class: "frame" });
  let drawnAt = 0;
  const draw = () => {
    const width = Math.max(frame.clientWidth, 280);
    if (width !== drawnAt) frame.replaceChildren(drawCustody(custody, statements, width));
    drawnAt = width;
  };
  new ResizeObserver(draw).observe(frame);
  const items = custody.events.slice(0, LISTED_MAX).map((event) => eventItem(event, byIndex.get(event.index)));
  const parts = [html("h2", {}, say("custody")), frame, html("ol", { class: "events" }, ...items)];
  const left = custody.events.length - items.length;
  if (left > 0) parts.push(html("p", {}, say("more-events", { count: left })));
  return html("section", {}, ...parts);
}

function statementItem(statement) {
  const { index, payload, type, leaf, root, kid, issuedAt, receipts, provenAt } = statement;
  const kind = !payload && type === SEALED_TYPE ? say("sealed") : kindName(payload?.kind ?? type);
  const summary = html("summary", {}, html("span", { class: "kind" }, kind), html("span", { class: "meta" }, say("entry", { index })));
  const item = html("details", {}, summary);
  item.addEventListener("toggle", () => {
    if (!item.open || item.childElementCount > 1) return;
    item.append(
      facts([
        [say("signer"), code(kid)],
        [say("signed-at"), times(utcTime(issuedAt))],
        [say("receipts"), String(receipts)],
        [say("leaf"), code(hex(leaf))],
        [say("root-of", { size: provenAt }), code(hex(root))],
      ]),
      drawPath(statement),
    );
  });
  return item;
}

function statementsSection({ statements }) {
  const words = say("statements-hint");
  const head = [html("h2", {}, say("statements")), html("p", {}, words)];
  return html("section", {}, ...head, ...statements.map(statementItem));
}

// What is there of the files of a list.
function filesThere(list, index) {
  if (!index.natives) return say("files-elsewhere");
  const erased = list.files.filter(({ sha256: digest }) => index.erased_files.includes(digest)).length;
  if (erased === list.files.length) return say("files-erased");
  return erased > 0 ? say("files-some-erased", { count: erased }) : say("files-there");
}

function fileRows(list, index) {
  const rows = list.files.slice(0, LISTED_MAX).map(({ path, size, sha256: digest }) => html("tr", {},
    html("td", {}, path), html("td", { class: "number" }, size.toLocaleString()), html("td", {}, code(digest.slice(0, 12)))));
  const head = html("tr", {}, ...[say("file-name"), say("file-bytes"), "SHA-256"].map((name) => html("th", { scope: "col" }, name)));
  const left = list.files.length - rows.length;
  const proof = list.isCommitted ? say("list-committed") : say("list-uncommitted");
  const words = [filesThere(list, index), proof];
  if (left > 0) words.push(say("more-files", { count: left, path: list.path }));
  const count = html("span", { class: "meta" }, say("files", { count: list.count }));
  const side = valueName("side", list.role);
  const summary = html("summary", {}, html("span", { class: "kind" }, list.isEarlier ? say("earlier-version", { side, version: list.version }) : side), count);
  const table = html("table", {}, html("thead", {}, head), html("tbody", {}, ...rows));
  return html("details", {}, summary, html("p", {}, words.join(" ")), table);
}

// Says which file of the lists somebody has, by its bytes alone.
function compareSection(lists) {
  const input = html("input", { type: "file", id: "own-file" });
  const said = html("p", { id: "compared", role: "status" });
  page.compare = async (file) => {
    said.textContent = say("compare-busy");
    said.scrollIntoView({ block: "nearest" });
    const bytes = await file.arrayBuffer().catch(() => null);
    if (bytes === null) {
      said.textContent = say("compare-unable");
      return;
    }
    const digest = hex(await sha256(new Uint8Array(bytes)));
    const named = ({ folder, files }) => files.filter((it) => it.sha256 === digest).map(({ path }) => `${folder}/${path}`);
    const places = lists.flatMap(named);
    said.textContent = places.length > 0
      ? say("compare-same", { name: file.name, places: inWords(places) })
      : say("compare-other", { name: file.name });
  };
  input.addEventListener("change", () => input.files.length > 0 && page.compare(input.files[0]));
  const label = html("label", { class: "button quiet", for: "own-file" }, say("compare-choose"));
  return html("div", {}, html("p", {}, say("compare")), label, input, said);
}

function filesSection({ lists, index }) {
  const parts = lists.map((list) => fileRows(list, index));
  if (parts.length > 0) parts.push(compareSection(lists));
  if (parts.length === 0) {
    parts.push(html("p", {}, say("files-unlisted")));
  }
  return html("section", {}, html("h2", {}, say("files-title")), ...parts);
}

function left({ withheld, erased }, reader) {
  const words = [];
  if (withheld > 0) words.push(say("left-withheld", { count: withheld, reader: valueName("reader", reader) }), say("left-withheld-proven"));
  if (erased > 0) words.push(say("left-erased", { count: erased }), say("left-erased-proven"));
  return words.length > 0 ? words.join(" ") : say("left-nothing");
}

// The files of time stamps, which name how many entries each is over.
function timestamps({ files }) {
  const tokens = files.filter(({ path }) => path.startsWith("timestamps/") && path.endsWith(".tst"));
  return tokens.length === 0
    ? [say("stamps-none")]
    : [...tokens.map(({ path }) => html("span", { class: "line" }, code(path))), say("stamps-unjudged")];
}

/**
 * What is known of the log and its checkpoint.
 * @param {Examination} found
 * @param {boolean} isTrusted
 * @returns {Promise<Array[]>} rows for `facts`
 */
async function logFacts({ index, newest, successions }, isTrusted) {
  const witnesses = newest.seen.map(({ name, time }) => html("span", { class: "line" }, `${name}, `, times(utcTime(time))));
  const known = isTrusted ? say("log-key-trusted") : say("log-key-unconfirmed");
  return [
    [say("log"), index.origin],
    ...successions.map(({ old, size, last }) => [
      say("succession"),
      say(last === null ? "succession-unknown" : "succession-known", { old, size, last: last?.size, origin: last?.origin }),
    ]),
    [say("log-key"), code(await fingerprint(newest.log)), " ", known],
    [say("position"), say("entries", { count: newest.size })],
    [say("root"), code(hex(newest.root))],
    [say("witnesses"), ...(witnesses.length > 0 ? witnesses : [say("witnesses-none")])],
  ];
}

async function aboutSection(found, isTrusted) {
  const { index } = found;
  const counts = found.counts();
  return html("section", {}, html("h2", {}, say("pack")), facts([
    [say("submission"), code(index.subject)],
    ...(await logFacts(found, isTrusted)),
    [say("stamps"), ...timestamps(index)],
    [say("reader"), valueName("reader", index.reader)],
    [say("events"), say("events-counted", counts)],
    [say("left"), left(counts, index.reader)],
  ]));
}

function checksSection(passed, unchecked, believed = []) {
  const list = (kind, sentences) => html("ul", { class: kind }, ...sentences.map((sentence) => html("li", {}, sentence)));
  const parts = [html("h2", {}, say("checked")), list("passed", passed)];
  if (believed.length > 0) parts.push(html("h3", {}, say("believed")), list("unchecked believed", believed));
  const unread = page.unread.length > 0 ? [say("not-other-files", { names: page.unread.join(", ") })] : [];
  return html("section", {}, ...parts, html("h3", {}, say("not-checked")), list("unchecked", [...unchecked, ...unread]));
}

/**
 * @param {CombinedExamination} found
 * @param {boolean} isTrusted
 * @returns {Promise<HTMLElement[]>}
 */
async function combinedSections(found, isTrusted) {
  const { index, members } = found;
  const about = html("section", {}, html("h2", {}, say("pack")), facts([
    [say("scope"), valueName("scope", index.scope), " ", ...(index.subject === null ? [] : [code(index.subject)])],
    ...(await logFacts(found, isTrusted)),
    [say("reader"), valueName("reader", index.reader)],
  ]));
  /** @type {(status: any) => string} */
  const described = (status) => {
    if (!found.isCompact) return status === null ? "" : noteOf(status);
    return status === null ? say("status-none") : [status.status, ...status.purposes].join(", ");
  };
  const counts = new Map();
  for (const { status } of found.isCompact ? members : []) counts.set(described(status), (counts.get(described(status)) ?? 0) + 1);
  const totals = found.isCompact ? [facts([...counts].map(([name, count]) => [name, say("members", { count })]))] : [];
  const rows = members.slice(0, LISTED_MAX).map(({ id, title, status, events }) => html("tr", {},
    html("td", {}, html("span", { class: "line" }, title), html("span", { class: "meta" }, id)),
    html("td", { lang: "en" }, described(status)),
    html("td", { class: "number" }, events.toLocaleString())));
  const head = html("tr", {}, ...[say("submission"), say("status"), say("events")].map((name) => html("th", { scope: "col" }, name)));
  const more = members.length > rows.length ? [html("p", {}, say("more-members", { count: members.length - rows.length }))] : [];
  const table = html("table", {}, html("thead", {}, head), html("tbody", {}, ...rows));
  const list = html("section", {}, html("h2", {}, say("members", { count: members.length })), ...totals, table, ...more);
  const believed = [say("not-members"), found.isCompact ? say("not-matter") : say("not-notes")];
  return [about, checksSection(found.passed, found.isCompact ? [say("not-later-status")] : NOT_CHECKED, believed), list];
}

/**
 * @param {AttachedExamination} found
 * @param {boolean} isTrusted
 * @returns {Promise<HTMLElement[]>}
 */
async function attachedSections(found, isTrusted) {
  const orders = new Map(found.statements.map(({ leaf, payload }) => [hex(leaf), payload?.body]));
  const erased = found.statements.filter(({ payload }) => payload?.kind === "erased");
  const erasures = erased.map(({ payload: { body } }) => {
    const scope = orders.get(body.order)?.scope;
    const what = scope === "everything" ? say("erased-all") : scope?.files && say("files", { count: scope.files.length });
    return facts([
      [say("submission"), code(body.subject)],
      [say("scope-case"), code(body.case)],
      ...(what ? [[say("erased-what"), what]] : []),
      [say("erased-at"), times(body.erased_at)],
      [say("erased-backups"), times(body.beyond_backups_from)],
    ]);
  });
  const proven = erasures.length > 0 ? [html("section", {}, html("h2", {}, say("erasures")), ...erasures)] : [];
  const log = html("section", {}, html("h2", {}, say("log")), facts(await logFacts(found, isTrusted)));
  return [...proven, log, checksSection(found.passed, [say("not-pages")]), statementsSection(found)];
}

/**
 * @param {StatusExamination} found
 * @param {boolean} isTrusted
 * @returns {Promise<HTMLElement[]>}
 */
async function statusSections(found, isTrusted) {
  const { claim, status, totals } = found;
  if (totals) {
    const rows = totals.datasets.flatMap(({ purpose, releases, submissions, counts }) => [
      [code(purpose), `${releases.join(", ")}: ${say("members", { count: submissions })}`],
      ...Object.entries(counts).map(([topic, { at_least: low, at_most: high }]) => [code(topic), low === high ? String(low) : `${low}–${high}`]),
    ]);
    const title = html("h2", {}, `${say("totals")}: ${totals.model ?? totals.program}`);
    const about = html("section", {}, title, facts([[say("status-as-of"), times(totals.as_of)], ...rows, ...(await logFacts(found, isTrusted))]));
    return [about, checksSection(found.passed, [say("not-attested-truth")], [say("limit-totals")])];
  }
  const about = html("section", {}, html("h2", {}, say("status-proof")), facts([
    [say("submission"), code(claim.subject)],
    [kindName("status"), status === null ? say("status-never") : code([status.status, ...status.purposes].join(", "))],
    [say("status-as-of"), times(claim.as_of)],
    ...(await logFacts(found, isTrusted)),
  ]));
  return [about, checksSection(found.passed, [say("not-attested-truth")], [say("not-omitted")])];
}

/**
 * @param {StatusExamination} found
 * @returns {string}
 */
function statusAge({ claim }) {
  const hours = Math.trunc((Date.parse(claim.as_of) - Date.now()) / 3_600_000);
  const relative = new Intl.RelativeTimeFormat(LANGUAGE, { numeric: "auto" });
  return say("limit-age", { age: hours > -48 ? relative.format(hours, "hour") : relative.format(Math.trunc(hours / 24), "day") });
}

/**
 * @param {ReleaseExamination} found
 * @param {boolean} isTrusted
 * @returns {Promise<HTMLElement[]>}
 */
async function releaseSections(found, isTrusted) {
  const { release, members, ignored, uncomparedTasks } = found;
  const absent = release.count - members.size;
  const purposes = { training: say("release-training"), evaluation: say("release-evaluation"), redistribution: say("release-redistribution") };
  const about = html("section", {}, html("h2", {}, `${kindName("release")} ${release.program} ${release.version}`), facts([
    [say("release-name"), release.name],
    [say("release-purpose"), purposes[release.purpose]],
    [say("release-contents"), `${say("members", { count: members.size })}, ${say("files", { count: found.fileCount })}`],
    ...(absent > 0 ? [[say("release-absent"), say("members", { count: absent })]] : []),
    ...(await logFacts(found, isTrusted)),
  ]));
  const vouched = [...members.values()].filter((member) => member.isVouched).length;
  const unchecked = [say("not-recalls"), say("not-attested-truth"), say("not-documents")];
  if (uncomparedTasks > 0) unchecked.push(say("not-task-texts", { count: uncomparedTasks }));
  if (ignored.length > 0) unchecked.push(say("not-ignored", { count: ignored.length, paths: ignored.slice(0, 5).join(", ") }));
  return [about, checksSection(found.passed, unchecked, vouched > 0 ? [say("not-vouched", { count: vouched })] : [])];
}

async function showFound(found, isTrusted) {
  const isRelease = found instanceof ReleaseExamination;
  const isPdf = found instanceof AttachedExamination;
  let sections;
  if (isRelease) sections = await releaseSections(found, isTrusted);
  else if (found instanceof StatusExamination) sections = await statusSections(found, isTrusted);
  else if (isPdf) sections = await attachedSections(found, isTrusted);
  else if (found instanceof CombinedExamination) sections = await combinedSections(found, isTrusted);
  else {
    const checks = checksSection(found.passed, NOT_CHECKED, [say("not-notes")]);
    sections = [await aboutSection(found, isTrusted), checks, custodySection(found), filesSection(found), statementsSection(found)];
  }
  if (found.file !== page.pack) return;
  page.release = isRelease ? found : null;
  let limit = isRelease ? say("limit-recalls") : isPdf ? say("limit-pages") : say("limit-completeness");
  if (found instanceof StatusExamination) limit = found.totals ? say("limit-totals") : statusAge(found);
  const isIncomplete = found instanceof CombinedExamination && found.isIncomplete;
  if (isIncomplete) limit = say("limit-unreadable");
  if (isTrusted) {
    const seen = found.newest.isWitnessed
      ? say("witnessed")
      : say("unwitnessed");
    verdict(isIncomplete ? "unconfirmed" : "verified", `${say("verified")}: ${limit}`, say("pack-verified", { size: found.newest.size }), seen);
  } else {
    verdict("unconfirmed", `${say("unconfirmed")}; ${limit}`, say("pack-unconfirmed"),
      say(isRelease ? "release-trust" : "pack-trust"));
  }
  show("found", ...sections);
}

function showFault(error, passed, ...advice) {
  const isFault = error instanceof Fault;
  const sentence = isFault ? error.message : `the page could not read it (${error?.name ?? "error"})`;
  if (error instanceof Missing && Object.keys(page.parts).join() === "file") {
    const { name } = page.parts.file;
    const next = say(/\.(tar|tgz|gz|7z|rar)$/i.test(name) ? "next-zip" : "next-other-file");
    verdict("unconfirmed", say("incomplete"), say("no-proof", { name }), next, `${say("next-single-file")} ${sentence}.`);
  } else if (error instanceof Missing) {
    verdict("unconfirmed", say("incomplete"), say("choose-next"), `${sentence}.`);
  } else {
    verdict("failed", say("failed"), say("first-fault"), html("span", { lang: "en" }, `${sentence}.`), say("do-not-rely"), ...advice);
  }
  const list = html("ul", { class: "passed" }, ...passed.map((it) => html("li", {}, it)));
  const before = html("section", {}, html("h2", {}, say("checked-before")), list);
  show("found", ...(passed.length > 0 ? [before] : []));
}

const NOT_CHECKED_ALONE = [
  say("not-words"),
  say("not-role"),
  say("not-receipts"),
];

const NOT_CHECKED_OF_FILES = [
  say("not-truth"),
  say("not-role"),
  say("not-withdrawn"),
];

// What was found in a statement alone.
function showStatement(statement) {
  const { index, verdict: judged, leaf, root, kid, issuedAt, provenAt, subject, digest } = statement;
  if (judged === null) {
    verdict("unconfirmed", say("unconfirmed"), say("statement-unconfirmed"),
      say("statement-trust"));
  } else {
    verdict("verified", say("verified"), say("statement-verified", { index }));
  }
  const about = html("section", {}, html("h2", {}, say("statement")), facts([
    [say("subject"), code(subject)],
    [say("signer"), code(kid)],
    [say("signed-at"), times(utcTime(issuedAt))],
    [say("digest"), code(hex(digest))],
    [say("leaf"), code(hex(leaf))],
    [say("root-of", { size: provenAt }), code(hex(root))],
  ]));
  const path = html("section", {}, html("h2", {}, say("path")), drawPath(statement));
  show("found", checksSection(statement.passed, NOT_CHECKED_ALONE), about, path);
}

// What was found of a file and its opening.
function showFile(found) {
  const { file, list, index, verdict: judged, kid, issuedAt, subject, provenAt, root } = found;
  const words = say("file-verified", { name: file.name, index });
  if (judged === null) {
    verdict("unconfirmed", say("unconfirmed"), words,
      say("file-trust"));
  } else {
    verdict("verified", say("verified"), words, say("file-trusted"));
  }
  const about = html("section", {}, html("h2", {}, say("file-title")), facts([
    [say("file-committed"), `${list.role}/${list.record.path}`],
    [say("file-bytes"), list.record.size.toLocaleString()],
    ["SHA-256", code(list.record.sha256)],
    [say("submission"), code(subject)],
    [say("signer"), code(kid)],
    [say("signed-at"), times(utcTime(issuedAt))],
    [say("root-of", { size: provenAt }), code(hex(root))],
  ]));
  const path = html("section", {}, html("h2", {}, say("path-of-statement")), drawPath(found));
  show("found", checksSection(found.passed, NOT_CHECKED_OF_FILES), about, path);
}

async function examineParts(run, policy) {
  const passed = [];
  try {
    const given = {};
    for (const [kind, file] of Object.entries(page.parts)) {
      given[kind] = kind === "file" ? file : await wholeOf(file);
    }
    // Of several statements in a row, a file and its opening say which one is meant.
    const isSeveral = given.statement !== undefined && statementsIn(given.statement).length > 1;
    const isOfFile = isSeveral || given.file !== undefined || given.opening !== undefined;
    if (!isOfFile) need(given.statement, say("need-statement"));
    const found = await (isOfFile
      ? examineFile(given, policy, passed)
      : examineStatement(given.statement, given, policy, passed));
    if (run !== page.run) return;
    page.isDone = true;
    (isOfFile ? showFile : showStatement)({ ...found, passed });
  } catch (error) {
    if (run !== page.run) return;
    showFault(error, passed);
  }
  page.at("verdict").focus();
}

async function readTrust() {
  const text = page.at("trust-text").value;
  const problem = page.at("trust-problem");
  problem.textContent = "";
  if (text.trim() === "") return null;
  try {
    return await parseTrust(text);
  } catch (error) {
    problem.textContent = error instanceof Fault ? `${error.message}.` : "The trust file or key could not be read.";
    return undefined;
  }
}

async function examine() {
  const run = ++page.run;
  page.compare = null;
  page.release = null;
  const policy = await readTrust();
  const given = page.pack === null ? Object.values(page.parts) : [page.pack, ...page.proofs];
  if (given.length === 0 || run !== page.run) return;
  page.at("result").hidden = false;
  page.at("pack-name").textContent = given.map(({ name }) => name).join(", ");
  if (policy === undefined) {
    show("found");
    const words = say("trust-unusable");
    return verdict("failed", say("unchecked"), words);
  }
  verdict("running", say("running"), say("running-here"));
  show("found");
  const bar = page.at("progress");
  bar.hidden = page.pack === null;
  if (page.pack === null) return examineParts(run, policy);
  const progress = async (_what, done, all) => {
    if (run !== page.run) throw new DOMException("another pack was chosen", "AbortError");
    bar.value = done / all;
    await new Promise((resume) => setTimeout(resume));
  };
  const { pack } = page;
  const kind = await examinationFor(pack);
  const advice = kind === null ? [say("next-other-file")] : kind === ReleaseExamination ? [say("next-download")] : [];
  const examination = new (kind ?? Examination)(pack, policy, progress);
  if (kind === ReleaseExamination) examination.proofs = page.proofs;
  try {
    const found = await examination.run();
    if (run === page.run) await showFound(found, policy !== null);
  } catch (error) {
    if (run === page.run) showFault(error, examination.passed, ...advice);
  }
  if (run !== page.run) return;
  bar.hidden = true;
  page.at("verdict").focus();
}

/**
 * Text as editors and shells save it: UTF-8 or UTF-16, with or without a byte order mark.
 * @param {Uint8Array} bytes
 * @returns {string}
 */
function savedText(bytes) {
  const [first, second] = bytes;
  const isLittle = (first === 0xff && second === 0xfe) || (first > 0 && second === 0);
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && second > 0);
  return new TextDecoder(isLittle ? "utf-16le" : isBig ? "utf-16be" : "utf-8").decode(bytes);
}

/**
 * Puts a trust file into its field, which turns every line ending into a line feed.
 * @param {File} file
 */
async function showTrust(file) {
  // Enough to be refused as too long, also in UTF-16.
  const bytes = await file.slice(0, 4 * POLICY_MAX).arrayBuffer();
  page.at("trust-text").value = savedText(new Uint8Array(bytes));
}

/**
 * @param {Uint8Array} bytes
 * @returns {Promise<boolean>}
 */
function isGenesis(bytes) {
  return parseStatement(bytes, "the statement").then(({ type }) => type === "genesis", () => false);
}

// What a file is, by how it begins. Whatever is none of these is a file that somebody has an opening of.
async function kindOf(file) {
  const head = new Uint8Array(await file.slice(0, POLICY_MAX).arrayBuffer());
  if ((head[0] === 0x50 && head[1] === 0x4b) || (await attachmentOf(file)) !== null) return "pack";
  if (head[0] === 0xd2 && (await StatusExamination.partsOf(file))) return "pack";
  if (head[0] === 0xd2 && head[1] === 0x84) return (await isGenesis(head)) ? "genesis" : "statement";
  if (sameBytes(head.subarray(0, PROOF_BEGINS.length), PROOF_BEGINS)) return "proof";
  const text = savedText(head);
  if (OPENING.test(text)) return "opening";
  if (PAYLOAD.test(text)) return "payload";
  if (CHECKPOINT.test(text)) return "checkpoint";
  return file.size <= POLICY_MAX && TRUST.test(text) ? "trust" : "file";
}

/**
 * The class that examines a file; null for an archive that is no pack, such as an Office document.
 * @param {File} file
 * @returns {Promise<?typeof Examination>}
 */
async function examinationFor(file) {
  if (await attachmentOf(file).catch(() => null)) return AttachedExamination;
  if (await StatusExamination.partsOf(file)) return StatusExamination;
  const { entries } = await listArchive(file).catch(() => ({ entries: [] }));
  if (entries.some(({ name }) => name === "pack.json")) return Examination;
  if (entries.some(({ name }) => name === "index.cose")) return CombinedExamination;
  return releaseRoot(entries) === null ? null : ReleaseExamination;
}

// The verdict on one would be taken for that on both.
function refuseBoth(one, other) {
  page.run++;
  page.at("result").hidden = false;
  page.at("progress").hidden = true;
  page.at("pack-name").textContent = `${one.name}, ${other.name}`;
  show("found");
  verdict("failed", say("unchecked"), say("one-at-a-time", { one: one.name, other: other.name }));
  page.at("verdict").focus();
}

// The status proofs among files of which one is a release.
async function proofsBesideRelease(files) {
  const kinds = files.length > 1 ? await Promise.all(files.map(examinationFor)) : [];
  return kinds.includes(ReleaseExamination) ? files.filter((_, at) => kinds[at] === StatusExamination) : [];
}

async function take([...files]) {
  const [parts, proofs] = [{}, await proofsBesideRelease(files)];
  for (const file of files.filter((it) => !proofs.includes(it))) {
    const kind = await kindOf(file);
    if (kind in parts) return refuseBoth(parts[kind], file);
    parts[kind] = file;
  }
  const isOpened = page.compare !== null || "opening" in parts || "opening" in page.parts;
  // Beside an opening it names the service's key. Otherwise it is a statement like any other.
  if ("genesis" in parts && !("opening" in parts || "opening" in page.parts)) {
    if ("statement" in parts) return refuseBoth(parts.statement, parts.genesis);
    parts.statement = parts.genesis;
    delete parts.genesis;
  }
  if ("pack" in parts && isOpened && (await examinationFor(parts.pack)) === null) {
    if ("file" in parts) return refuseBoth(parts.file, parts.pack);
    parts.file = parts.pack;
    delete parts.pack;
  }
  if (page.compare !== null && Object.keys(parts).join() === "file") return page.compare(parts.file);
  const { trust, pack, ...others } = parts;
  if (trust !== undefined) await showTrust(trust);
  if (pack !== undefined) Object.assign(page, { pack, proofs, unread: Object.values(others).map(({ name }) => name), parts: {}, isDone: false });
  else if (Object.keys(others).length > 0) keep(others);
  await examine();
}

// Adds to what is there already. Once that was complete, another statement or opening begins anew.
function keep(parts) {
  const isAnother = ["statement", "opening"].some((kind) => kind in parts && kind in page.parts);
  const kept = page.isDone && isAnother ? {} : { ...page.parts };
  // Another statement has another proof.
  if ("statement" in parts) delete kept.proof;
  Object.assign(page, { pack: null, proofs: [], unread: [], parts: { ...kept, ...parts }, isDone: false });
}

async function isAble() {
  if (!globalThis.isSecureContext || !globalThis.crypto?.subtle) {
    return say("unable-here");
  }
  try {
    const point = Uint8Array.of(0x58, ...new Array(31).fill(0x66));
    await crypto.subtle.importKey("raw", point, "Ed25519", false, ["verify"]);
    new DecompressionStream("deflate-raw");
    return null;
  } catch {
    return say("unable-old");
  }
}

async function begin() {
  const unable = await isAble();
  if (unable !== null) {
    page.at("result").hidden = false;
    return verdict("failed", say("unable"), unable);
  }
  page.at("pack-file").addEventListener("change", ({ target }) => take(target.files));
  page.at("trust-file").addEventListener("change", async ({ target }) => {
    const [file] = target.files;
    if (file === undefined) return;
    // The wrong file does not replace a key that is already there.
    if (page.at("trust-text").value.trim() !== "" && (await kindOf(file)) !== "trust") {
      page.at("trust-problem").replaceChildren(html("span", { lang: LANGUAGE }, say("trust-kept", { name: file.name })));
      return;
    }
    await showTrust(file);
    await examine();
  });
  page.at("trust-text").addEventListener("change", examine);
  const zone = page.at("drop");
  document.addEventListener("dragover", (event) => {
    event.preventDefault();
    zone.classList.add("over");
  });
  for (const name of ["dragleave", "drop"]) document.addEventListener(name, () => zone.classList.remove("over"));
  document.addEventListener("drop", (event) => {
    event.preventDefault();
    take([...event.dataTransfer.files]);
  });
  window.addEventListener("beforeprint", () => {
    const items = [...document.querySelectorAll("#found details")];
    if (items.length <= OPENED_FOR_PRINT_MAX) items.forEach((item) => (item.open = true));
  });
  document.documentElement.dataset.ready = "yes";
}

begin();
