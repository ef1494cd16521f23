// A file against its opening: whether the log was told of exactly these bytes, and by whom.

const MEMBER_MEMBERS = ["submission", "request", "deliverable"];

async function wholeOf(file) {
  require(file.size <= FILE_MAX, `${file.name} has ${file.size} bytes, more than this page can hash; use attestry verify`);
  const bytes = await file.arrayBuffer().catch(() => fail(`${file.name} is too large for this browser to read, or is unreadable`));
  return new Uint8Array(bytes);
}

// The lists of files in an opening that matter for a file: one list as submissions and packs have it, or, as
// releases have them, both lists of each submission on a line.
async function listsFor(digest, bytes) {
  const what = "the opening";
  const lines = textOf(bytes, what).split("\n").filter((line) => line !== "");
  if (!lines[0]?.startsWith('{"submission"')) return [await parseOpenings(bytes, what)];
  const lists = [];
  for (const line of lines.length === 1 ? lines : lines.filter((line) => line.includes(digest))) {
    const member = jsonOf(utf8(line), what);
    require(hasMembers(member, MEMBER_MEMBERS), `${what} is not a valid manifest`);
    for (const role of ["request", "deliverable"]) {
      const list = await readOpenings(member[role], what);
      require(list.role === role, `${what} has the task request and deliverable manifests swapped`);
      lists.push(list);
    }
  }
  return lists;
}

// The lists that have the file, each with its place in it.
async function openedBy(file, opening) {
  const bytes = await wholeOf(file);
  const digest = hex(await sha256(bytes));
  const lists = await listsFor(digest, opening);
  const found = [];
  for (const list of lists) {
    const record = list.files.find(({ sha256: named, size }) => named === digest && size === bytes.length);
    if (record !== undefined) found.push({ ...list, record });
  }
  const isNamed = lists.some(({ files }) => files.some(({ path }) => path.split("/").at(-1) === file.name));
  const why = isNamed
    ? "the opening lists this name with different contents, so the file was modified or is a different file"
    : "the opening lists no file with these contents, so the file was modified or belongs to a different opening";
  require(found.length > 0, `${file.name} does not match the commitment: ${why}`);
  return found;
}

// Statements that stand one after the other in a file, as releases have them (RFC 8742).
function statementsIn(bytes) {
  const reader = new CborReader(bytes, "the statement");
  const found = [];
  while (reader.at < bytes.length) {
    const start = reader.at;
    reader.item(0);
    found.push(bytes.slice(start, reader.at));
  }
  return found;
}

/**
 * The facts that a release attaches to a statement in place of its payload; null if there are none.
 * @param {object} statement as `parseStatement` returns it
 * @returns {{said: object, bytes: Uint8Array, message: Uint8Array, byContractor: ?Uint8Array, byService: ?Uint8Array} | null}
 */
function attachedFacts(statement) {
  const attached = statement.unprotected.get("attestry-facts");
  if (attached === undefined) return null;
  const what = "the facts attached to the statement";
  const [bytes, byContractor, byService] = Array.isArray(attached) && attached.length === 3 ? attached : [];
  const isSignature = (it) => it === null || (it instanceof Uint8Array && it.length === 64);
  require(bytes instanceof Uint8Array && [byContractor, byService].every(isSignature), `${what} are malformed`);
  const message = concat(utf8("attestry/facts/v1"), statement.leaf, bytes);
  return { said: jsonOf(bytes, what), bytes, message, byContractor, byService };
}

/**
 * Checks who signed the facts of a statement: its signer, or else the service that the first entry of the log names.
 * @param {object} statement as `parseStatement` returns it
 * @param {{genesis?: Uint8Array}} given
 * @param {?object} policy
 * @returns {Promise<string>} what passed
 */
async function examineFacts(statement, { genesis }, policy) {
  const { bytes, message, byContractor, byService } = attachedFacts(statement);
  const refusal = "the signature on the statement's attached facts does not verify";
  const joint = statement.unprotected.get("attestry-joint");
  if (joint !== undefined) {
    require(joint instanceof Uint8Array && [96, 128, 160, 192].includes(joint.length), refusal);
    const [digests, own] = [joint.subarray(64), await sha256(concat(statement.leaf, bytes))];
    require([0, 32, 64, 96].some((start) => sameBytes(digests.subarray(start, start + 32), own)), refusal);
    require(await verifies(await attachedKey(statement), concat(utf8("attestry/facts/v2"), digests), joint.subarray(0, 64)), refusal);
    return say("passed-facts-signed");
  }
  if (byContractor !== null) {
    require(await verifies(await attachedKey(statement), message, byContractor), refusal);
    return say("passed-facts-signed");
  }
  need(genesis, say("need-genesis"));
  const first = await examineStatement(genesis, {}, policy, []);
  const payload = first.unprotected.get("attestry-payload");
  const isFirst = first.index === 0 && admitted(policy?.successions, statement.audience).includes(first.audience) &&
    payload instanceof Uint8Array && sameBytes(await sha256(payload), first.digest);
  require(isFirst, "the genesis statement is not the first entry of this log, or lacks its payload");
  const { serviceKey } = await identityOf(parsePayload(payload, first), first);
  const keys = [serviceKey, ...(policy?.successions ?? []).flatMap((it) => it.newKeys?.service ?? [])];
  require(byService !== null && (await Promise.all(keys.map((key) => verifies(key, message, byService)))).includes(true), refusal);
  return say("passed-facts-vouched");
}

// The statement that commits to one of the lists, and that list. What a statement says is attached to it or in
// a file of its own, which is that of the digest that it has; in a release, its facts are attached.
async function committedBy(lists, { statement: bytes, payload: beside }) {
  const digest = beside === undefined ? null : await sha256(beside);
  let unread = null;
  for (const one of statementsIn(bytes)) {
    const statement = await parseStatement(one, "the statement");
    const attached = statement.unprotected.get("attestry-payload");
    const said = digest !== null && sameBytes(digest, statement.digest) ? beside : attached;
    const facts = said instanceof Uint8Array ? null : attachedFacts(statement);
    if (facts !== null) {
      const named = facts.said?.manifest;
      const list = lists.find((it) => ["role", "commitment", "count"].every((name) => it[name] === named?.[name]));
      if (list !== undefined) return { bytes: one, list, kind: "manifest", isByFacts: true };
      continue;
    }
    if (!(said instanceof Uint8Array)) {
      unread ??= hex(statement.digest);
      continue;
    }
    const isSaid = sameBytes(await sha256(said), statement.digest);
    require(isSaid, "the attached payload does not match the statement");
    statement.payload = parsePayload(said, statement);
    const list = lists.find((it) => isCommittedTo(it, [statement]));
    if (list !== undefined) return { bytes: one, list, kind: statement.payload.kind };
  }
  if (unread !== null) throw new Missing(say("need-payload", { digest: unread }));
  return fail("the statement does not commit to this opening");
}

// From the bytes to the signed root. The first thing that fails, or is not there, ends it.
async function examineFile(given, policy, passed) {
  const { file, opening, statement } = given;
  need(opening, say("need-opening"));
  need(file, say("need-file"));
  const opened = await openedBy(file, opening);
  const places = inWords(opened.map(({ role, record }) => `${role}/${record.path}`));
  passed.push(say("passed-opening", { places }));
  need(statement, say("need-manifest"));
  const { bytes, list, kind, isByFacts } = await committedBy(opened, given);
  passed.push(say("passed-commitment", { kind: kindName(kind) }));
  const found = await examineStatement(bytes, given, policy, passed);
  if (isByFacts) passed.push(await examineFacts(found, given, policy));
  return { ...found, list, file };
}
