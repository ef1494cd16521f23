// A pack, from the archive to the verdict. The first thing that fails ends it.

const PACK_MEMBERS = ["schema", "origin", "subject", "size", "root", "first_size", "reader", "natives", "erased_files", "files"];
const READERS = ["legal", "auditor", "contractor", "reviewer", "consumer", "public"];
const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;

function parseIndex(bytes) {
  const index = canonicalJsonOf(bytes, "pack.json");
  require(index?.schema === "attestry/pack/v1", "pack.json is not an audit pack index, or has an unsupported version");
  const isForm = hasMembers(index, PACK_MEMBERS) && typeof index.origin === "string" && UUID.test(index.subject) &&
    isSize(index.size) && isSize(index.first_size) && hashOfHex(index.root) !== null &&
    READERS.includes(index.reader) && typeof index.natives === "boolean" && Array.isArray(index.files) &&
    Array.isArray(index.erased_files) && index.erased_files.every((digest) => hashOfHex(digest) !== null);
  require(isForm, "pack.json is malformed");
  require(index.first_size <= index.size, "pack.json: the first checkpoint is larger than the latest");
  const isSorted = index.erased_files.every((digest, at, all) => at === 0 || compareText(all[at - 1], digest) < 0);
  require(isSorted, "pack.json lists erased files out of order or more than once");
  checkListed(index.files, "pack");
  return index;
}

/**
 * Checks the list of files in an index.
 * @param {object[]} files
 * @param {string} name the name of the index and its signature, without extension
 */
function checkListed(files, name) {
  let before = "";
  for (const file of files) {
    const isFile = hasMembers(file, ["path", "size", "sha256"]) && typeof file.path === "string" &&
      isSize(file.size) && hashOfHex(file.sha256) !== null;
    require(isFile, `${name}.json contains a malformed file entry`);
    const isPlace = isPath(file.path) && file.path !== `${name}.json` && file.path !== `${name}.cose`;
    require(isPlace, `${name}.json lists ${JSON.stringify(file.path)}, which is not a valid path in a pack`);
    require(compareText(before, file.path) < 0, `${name}.json lists ${file.path} out of order or twice`);
    before = file.path;
  }
}

// One pack on its way to a verdict.
class Examination {
  // The name of the index and its signature, without extension.
  name = "pack";
  // For a member of a combined pack: the outer index's entry for a file that the member does not contain itself.
  outer = null;

  constructor(file, policy, progress) {
    this.file = file;
    this.policy = policy;
    this.progress = progress;
    this.bytes = new Map();
    this.roots = new Map();
    this.judged = new Map();
    this.passed = [];
  }

  async run() {
    const found = await openArchive(this.file);
    require(found.has("pack.json"), "this archive is not an audit pack or a release: it has no pack.json or members.jsonl. " +
      "To verify it as a submitted file, choose its opening first");
    require(found.has("pack.cose"), "pack.cose, the signature over the index, is missing");
    this.indexBytes = await readEntry(this.file, found.get("pack.json"));
    this.index = parseIndex(this.indexBytes);
    await this.readFiles(found);
    await this.readStatements();
    await this.adoptGenesis();
    await this.checkPosition();
    await this.checkStatements();
    const unknown = checkSpeakers(this.statements, this.identity);
    this.pass(say(unknown > 0 ? "passed-keys-unknown" : "passed-keys", { unknown }));
    const unsigned = this.statements.filter(({ payload }) => payload?.kind === "key-rotated" && !payload.signatures).length;
    if (unsigned > 0) this.pass(say("rotations-unsigned", { unsigned }));
    checkErasures(this.statements);
    await this.checkSignature(await readEntry(this.file, found.get("pack.cose")), this.index.subject);
    await this.checkDerived();
    return this;
  }

  pass(sentence) {
    this.passed.push(sentence);
  }

  // Every file has the size and digest that the index names; all but the natives are kept.
  async readFiles(found) {
    const { files } = this.index;
    const listed = new Set(files.map(({ path }) => path));
    const more = [...found.keys()].find((path) => !listed.has(path) && path !== `${this.name}.json` && path !== `${this.name}.cose`);
    require(more === undefined, `${more} is not in the index`);
    let kept = 0;
    for (const [number, { path, size, sha256: digest }] of files.entries()) {
      const entry = found.get(path);
      if (this.outer !== null && /^(files|policies)\//.test(path)) {
        const stored = this.outer(path);
        require(entry === undefined && stored?.size === size && stored.sha256 === digest, `${path} does not match the index`);
        continue;
      }
      require(entry !== undefined, `${path} is missing`);
      const bytes = await readEntry(this.file, entry);
      const isSame = bytes.length === size && hex(await sha256(bytes)) === digest;
      require(isSame, `${path} does not match the index`);
      if (!/^(files|submissions|text|drafts|attachments)\//.test(path)) {
        kept += bytes.length;
        require(kept <= TOTAL_MAX, "the archive exceeds the size limit for a pack when extracted");
        this.bytes.set(path, bytes);
      }
      if (number % 50 === 0) await this.progress("Reading files", number, files.length);
    }
    const natives = files.filter(({ path }) => path.startsWith("files/")).length;
    this.pass(say(natives > 0 ? "passed-files-natives" : "passed-files", { count: files.length, natives }));
  }

  fileAt(path) {
    return this.bytes.get(path) ?? fail(`${path} is missing`);
  }

  async readStatements() {
    this.statements = [];
    const payloads = new Map();
    for (const [path, bytes] of this.bytes) {
      if (path.startsWith("payloads/")) payloads.set(hex(await sha256(bytes)), { path, bytes });
    }
    for (const [path, bytes] of this.bytes) {
      if (!path.startsWith("statements/")) continue;
      const [, digits] = /^statements\/([0-9]{10,16})\.cose$/.exec(path) ?? [];
      const index = Number(digits);
      const isPlace = isSize(index) && path === `statements/${String(index).padStart(10, "0")}.cose`;
      require(isPlace, `${path} is not named after a log entry`);
      const statement = await parseStatement(bytes, path);
      require(statement.type !== PACK_TYPE, `${path} is a pack signature, not a log entry`);
      const payload = payloads.get(hex(statement.digest));
      statement.index = index;
      statement.payloadPath = payload?.path ?? null;
      statement.payload = payload ? parsePayload(payload.bytes, statement) : null;
      this.statements.push(statement);
    }
    this.statements.sort((a, b) => a.index - b.index);
    await this.readSuccessions();
    const committed = new Set(this.statements.map(({ digest }) => hex(digest)));
    for (const [digest, { path }] of payloads) {
      require(path === `payloads/${digest}.json`, `${path} does not match the hash in its name`);
      require(committed.has(digest), `${path} does not belong to any statement in the pack`);
    }
  }

  // After a restore, the log contains statements that were addressed to its earlier origins.
  async readSuccessions() {
    this.successions = [];
    for (const { payload, audience, index, what } of this.statements) {
      await checkMemberSignatures(payload, what);
      if (payload?.kind !== "genesis" || index === 0) continue;
      const succession = await readSuccession(payload.succeeds, `the succession in ${what}`);
      require(succession.next === audience && succession.size === index, `the succession in ${what} is out of place`);
      this.successions.push(succession);
    }
    const origins = admitted(this.successions, this.index.origin);
    for (const { audience, what } of this.statements) require(origins.includes(audience), `${what} is for another log`);
  }

  // The keys of the log, as entry 0 names them. That it is entry 0 is proven with the others.
  async adoptGenesis() {
    const [first] = this.statements;
    const isGenesis = first?.index === 0 && first.payload?.kind === "genesis";
    require(isGenesis, "the genesis entry, which lists the log's keys, is not in the pack");
    this.identity = await identityOf(first.payload, first);
    const { identity } = this;
    [identity.noteKeys, identity.serviceKeys] = [[identity.noteKey], [identity.serviceKey]];
    for (const { keys, newKeys, size } of this.successions.filter((it) => it.newKeys)) {
      require(newKeys.oldService.thumbprint === identity.serviceKey.thumbprint, `the succession in entry ${size} is out of place`);
      Object.assign(identity, { noteKey: keys[1], serviceKey: newKeys.service, receiptKey: newKeys.receipt });
      identity.noteKeys.push(keys[1]);
      identity.serviceKeys.push(newKeys.service);
      // The new key signs earlier sizes under the origins that they had.
      for (const { old } of this.successions.filter((it) => it.size < size)) keys.push(await renamed(keys[1], old));
    }
    // Without a trust file the log is taken at its word about who it is, and at that only.
    this.policy ??= { logs: [identity.noteKey], witnesses: [], groups: [], quorum: null };
    this.policy = following(this.policy, this.successions);
  }

  // Judges a checkpoint once; two roots for one size are two histories.
  async judge(bytes, what, policy = this.policy) {
    const id = hex(await sha256(bytes));
    if (!this.judged.has(id)) {
      const checkpoint = parseCheckpoint(bytes, what);
      const verdict = await judgeCheckpoint(checkpoint, policy, what);
      const origin = originAt(this.successions, this.index.origin, checkpoint.size);
      require(checkpoint.origin === origin, `${what} is not from the log named in ${this.name}.json`);
      const isOwn = this.identity.noteKeys.some(({ key }) => key.thumbprint === verdict.log.key.thumbprint);
      require(isOwn, `${what} is not signed by the key in the genesis entry`);
      this.addRoot(checkpoint.size, checkpoint.root, what);
      this.judged.set(id, { ...checkpoint, ...verdict });
    }
    return this.judged.get(id);
  }

  addRoot(size, root, what) {
    const known = this.roots.get(size);
    require(known === undefined || known === hex(root), `${what}: the log signed two conflicting histories of ${size} entries`);
    this.roots.set(size, hex(root));
  }

  // The newest checkpoint is the one that the index names, and continues the first one.
  async checkPosition() {
    const { size, root, first_size: firstSize } = this.index;
    const newest = await this.judge(this.fileAt("checkpoint"), "checkpoint");
    require(newest.size === size && hex(newest.root) === root, "checkpoint does not match the size and root hash in pack.json");
    // The newest one, which continues it, was seen by the witnesses that are asked for.
    const unwitnessed = { ...this.policy, quorum: null };
    const first = await this.judge(this.fileAt("first.checkpoint"), "first.checkpoint", unwitnessed);
    require(first.size === firstSize, "first.checkpoint does not match the size in pack.json");
    const proof = canonicalJsonOf(this.fileAt("consistency.json"), "consistency.json");
    const path = Array.isArray(proof?.path) ? proof.path.map(hashOfHex) : [null];
    const isForm = hasMembers(proof, ["from", "path", "to"]) && proof.from === firstSize && proof.to === size &&
      !path.includes(null);
    const isOne = isForm && (await isConsistent(firstSize, first.root, size, newest.root, path));
    require(isOne, "consistency.json does not prove that the latest checkpoint extends the first");
    this.newest = newest;
    this.pass(say(newest.isWitnessed ? "passed-checkpoint-witnessed" : "passed-checkpoint", { size, first: firstSize }));
  }

  async checkStatements() {
    for (const [number, statement] of this.statements.entries()) {
      await this.checkStatement(statement);
      if (number % 10 === 0) await this.progress("Checking statements", number, this.statements.length);
    }
    const count = this.statements.length;
    this.pass(say("passed-statements", { count }));
  }

  // Signature, path to the root of a checkpoint, receipts.
  async checkStatement(statement) {
    const { what, leaf, index, unprotected } = statement;
    require(index < this.index.size, `${what} is later than the pack's checkpoint`);
    await verifyStatement(statement, (await attachedKey(statement)) ?? this.knownKey(statement.kid));
    const proofBytes = unprotected.get("attestry-tlog-proof");
    require(proofBytes instanceof Uint8Array, `${what} has no inclusion proof`);
    const proof = parseLogProof(proofBytes, `the proof of ${what}`);
    const isHere = proof.index === index;
    require(isHere, `${what} has the wrong entry number: its proof is for entry ${proof.index}`);
    const checkpoint = await this.judge(proof.checkpoint, `the checkpoint of ${what}`);
    const { root, steps } = await followPath(leaf, index, checkpoint.size, proof.path, `the proof of ${what}`);
    require(sameBytes(root, checkpoint.root), `${what}: the path does not lead to the root of the checkpoint`);
    Object.assign(statement, { steps, provenAt: checkpoint.size, root });
    statement.receipts = 0;
    for (const receipt of attachedReceipts(statement)) {
      const place = await verifyReceipt(receipt, statement, this.identity.receiptKey, this.index.origin);
      require(place.index === index, `the receipt of ${what} is for a different entry`);
      this.addRoot(place.size, place.root, `the receipt of ${what}`);
      statement.receipts += 1;
    }
  }

  // A key that the log's own statements name, for statements without an attached one.
  knownKey(thumbprint) {
    return this.identity.serviceKeys.find((key) => key.thumbprint === thumbprint) ?? null;
  }

  // The index is the service's.
  async checkSignature(bytes, subject) {
    const what = `${this.name}.cose`;
    const signature = await parseStatement(bytes, what);
    require(signature.unprotected.size === 0, `${what} has unexpected unprotected headers`);
    require(signature.type === PACK_TYPE, `${what} has the wrong content type`);
    require(signature.audience === this.index.origin, `${what} is for another log`);
    require(signature.subject === `urn:uuid:${subject}`, `${what} is for a different submission`);
    const isOver = sameBytes(signature.digest, await sha256(this.indexBytes));
    require(isOver, `${what} is not the service's signature on this ${this.name}.json`);
    await verifyStatement(signature, this.identity.serviceKey);
    this.pass(say("passed-index"));
  }

  async checkDerived() {
    const { index, statements } = this;
    this.custody = checkCustody(this.fileAt("custody.json"), index, statements);
    const derived = { "custody.csv": custodyTable(this.custody), "keys.json": keysDocument(statements) };
    for (const [path, required] of Object.entries(derived)) {
      require(sameBytes(required, this.fileAt(path)), `${path} does not match the statements`);
    }
    this.pass(say("passed-custody"));
    this.lists = [];
    for (const [path, bytes] of this.bytes) {
      if (!path.startsWith("openings/")) continue;
      const list = await parseOpenings(bytes, path);
      list.isCommitted = isCommittedTo(list, statements);
      require(list.isCommitted !== false, `${path} is not the manifest that the statements commit to`);
      this.lists.push(list);
    }
    placeVersions(this.lists, statements, index.subject);
    this.loadFile = provenPart(textOf(this.fileAt("loadfile.dat"), "loadfile.dat"));
    this.isVerbatim = this.loadFile.includes(LINE_BREAK);
    checkNatives(this);
    if (this.lists.some((list) => list.isCommitted)) {
      this.pass(say("passed-lists"));
    }
    checkLoadFile(this.loadFile, loadLines(this, "files/"));
    checkPolicies(index, statements);
    this.pass(say("passed-rules"));
  }

  // Numbers of events whose payload is readable, withheld and erased.
  counts() {
    const count = (state) => this.custody.events.filter((event) => event.payload === state).length;
    return { readable: count("readable"), withheld: count("withheld"), erased: count("erased") };
  }
}
