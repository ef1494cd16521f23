// A release: its statement against the log, the members against the statement, and the files and attestations against
// the members. The first failure ends it.

/// <reference path="attached.js" />
/// <reference path="cbor.js" />
/// <reference path="commitment.js" />
/// <reference path="manifest.js" />
/// <reference path="release-archive.js" />
/// <reference path="release-tasks.js" />
/// <reference path="status.js" />
/// <reference path="tree.js" />
/// <reference path="words.js" />
/* global AttachedExamination, CborReader, KeyHistory, LEAF, MEMBER_MEMBERS, NOTE_MAX, ReleaseArchive, STATEMENT_MAX, StatusExamination, admitted,
   attachedFacts, attachedKey, attachedReceipts, batchRoot, checkSpeakers, checkTasks, concat, examineFacts, fail, hasMembers,
   hashOfHex, hex, isConsistent, isLitter, jsonOf, measured, parseCheckpoint, parsePayload, parseStatement, readOpenings, require,
   sameBytes, say, sha256, storedName, textOf, u64, utf8, verifyReceipt, verifyStatement */
/* exported ReleaseExamination */

/**
 * `path` is a file's path in its manifest, and `place` its path in the release.
 * @typedef {{path: string, place: string, size: number, sha256: string}} ReleasedFile
 * @typedef {{request: ReleasedFile[], deliverable: ReleasedFile[], commitments: Record<string, string>, purposes: string[],
 *   signedSides: Set<string>, consent?: {index: number, isGiven: boolean}, isVouched?: boolean,
 *   effort?: {occupation: string, minutes: number}}} ReleasedMember
 */

const MEMBER_LINE =
  /^\{"submission":"([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})","request":"([0-9a-f]{64})","deliverable":"([0-9a-f]{64})","clearance":"([0-9a-f]{64})"\}$/;
const RELEASE_DOCUMENTS = ["README.md", "SHA256SUMS", "croissant.json", "provenance.json", "files.jsonl", ".gitattributes"];
const TOOL_FILE = /^((submissions\/[^/]+\/(request|deliverable)\/(.*\/)?)?\.git(\/|$)|\.gitignore$|\.cache\/huggingface\/)/;
const SIDES = /** @type {const} */ (["request", "deliverable"]);
const PURPOSES = ["training", "evaluation", "redistribution"];

const PURPOSE_NAMES = { training: "Training of models", evaluation: "Evaluation of models", redistribution: "Redistribution to others" };
const DESCRIPTION_MAX = 128 << 20;
// The release's own name, which an administrator may have worded in any way.
const TITLE_LINE = /^(# | {2}"name": | {4}"title": ).*$/gm;

class ReleaseExamination extends AttachedExamination {
  archive = new ReleaseArchive(this.file);
  /** @type {any} the body of the release statement */
  release;
  // The leaf hash of that statement.
  leaf = "";
  /** @type {Uint8Array | undefined} */
  genesis;
  /** @type {Map<string, ReleasedMember>} the members in this copy */
  members = new Map();
  /** @type {Map<string, string>} what became of each member that lost its clearance */
  unavailable = new Map();
  /** @type {Map<string, string[]>} the purposes that a member's statuses leave */
  narrowed = new Map();
  /** @type {Map<string, string[]>} the purposes in the newest status proof of a member */
  proven = new Map();
  /** @type {string[]} desktop and git files */
  ignored = [];
  /** @type {File[]} status proofs that were given with the release */
  proofs = [];
  fileCount = 0;
  uncomparedTasks = 0;

  /** @returns {Promise<this>} */
  async run() {
    const { archive } = this;
    await archive.open();
    const statements = await this.checkEvidence();
    this.readRelease(statements);
    await this.readProofs(statements);
    await this.checkDescriptions();
    await this.readManifests(await this.readMembers());
    this.pass(say("passed-release-members"));
    await this.checkAttestations(KeyHistory.of(statements));
    await this.checkContents();
    if (archive.entries.has("tasks.jsonl")) {
      this.uncomparedTasks = await checkTasks(archive, this.members);
      for (const [id, left] of this.proven) {
        const withdrawn = this.members.get(id)?.purposes.find((it) => !left.includes(it));
        require(withdrawn === undefined, `submission ${id} may no longer be used for ${withdrawn}, which tasks.jsonl still permits`);
      }
      this.pass(say("passed-release-tasks"));
    }
    this.ignored = [...archive.unread].filter((path) => !RELEASE_DOCUMENTS.includes(path));
    for (const path of this.ignored) require(isLitter(path) || TOOL_FILE.test(path), `${path} is not part of the release`);
    this.pass(say("passed-release-nothing-added"));
    return this;
  }

  /**
   * @param {string} extension
   * @returns {string[]} the paths of such files among the statements
   */
  evidence(extension) {
    return [...this.archive.unread].filter((path) => /^statements\/[^/]+$/.test(path) && path.endsWith(extension) && !isLitter(path));
  }

  /** @returns {Promise<any[]>} the service's statements, verified and in log order */
  async checkEvidence() {
    const statements = [];
    for (const path of this.evidence(".cose")) {
      const bytes = await this.archive.read(path, STATEMENT_MAX);
      const statement = await this.readAttached(bytes);
      require(statement.payload !== null, `${path} lacks its payload`);
      if (statement.index === 0) this.genesis = bytes;
      statements.push({ ...statement, what: path });
    }
    this.statements = statements.sort((a, b) => a.index - b.index);
    const note = await this.archive.read("checkpoint", NOTE_MAX);
    // A purge adds statuses that are newer than the checkpoint, each with its own proof.
    this.index = { ...parseCheckpoint(note, "checkpoint"), size: Infinity };
    await this.readSuccessions();
    await this.adoptGenesis();
    this.newest = await this.judge(note, "checkpoint");
    await this.checkEarlierCheckpoints();
    await this.checkStatements();
    checkSpeakers(statements, this.identity);
    return statements;
  }

  // A resumed download has several. With a consistency proof, the newest one's cosignatures cover an earlier one.
  async checkEarlierCheckpoints() {
    const { archive, newest } = this;
    for (const path of this.evidence(".checkpoint")) {
      const note = await archive.read(path, NOTE_MAX);
      const { size, root } = parseCheckpoint(note, path);
      const name = `statements/${size}-${newest.size}.json`;
      const hasProof = archive.entries.has(name);
      if (hasProof) {
        const hashes = jsonOf(await archive.read(name, NOTE_MAX), name)?.path?.map?.(hashOfHex) ?? [null];
        const isProven = !hashes.includes(null) && (await isConsistent(size, root, newest.size, newest.root, hashes));
        require(isProven, `${name} does not prove that the latest checkpoint extends an earlier one`);
      }
      await this.judge(note, path, hasProof || size === newest.size ? { ...this.policy, quorum: null } : this.policy);
    }
  }

  /** @param {any[]} statements */
  readRelease(statements) {
    const releases = statements.filter(({ type }) => type === "release");
    require(releases.length === 1, `the archive has ${releases.length} release statements instead of one`);
    [this.release, this.leaf] = [releases[0].payload.body, hex(releases[0].leaf)];
    this.pass(say("passed-release", { index: releases[0].index }));
    for (const statement of statements.filter(({ type }) => type === "status")) {
      const { subject, purposes } = statement.payload.body;
      this.narrowed.set(subject, (this.narrowed.get(subject) ?? PURPOSES).filter((it) => purposes.includes(it)));
      if (statement.index < this.release.judged_at) continue;
      const restriction = this.restrictionBy(statement);
      if (restriction !== null) this.unavailable.set(subject, restriction);
      else if (this.unavailable.has(subject)) this.unavailable.set(subject, "was cleared again, possibly with other files");
    }
  }

  /**
   * @param {any} statement a status since the release
   * @returns {?string} why its submission may not be used
   */
  restrictionBy({ payload: { body: { status, purposes }, recall } }) {
    const { purpose, judged_at: judgedAt } = this.release;
    const isRecalled = recall?.some((/** @type {any} */ it) => it.purpose === purpose && judgedAt < it.before) ??
      ["withdrawn", "erased"].includes(status);
    if (isRecalled) return "is recalled: delete your copies";
    return purposes.includes(purpose) ? null : "is suspended: stop using it and preserve your copies";
  }

  /**
   * Verifies the status proofs, and lets their statuses count as the release's own do.
   * @param {any[]} own the release's statements
   */
  async readProofs(own) {
    const statuses = [];
    for (const file of this.proofs) {
      const proof = await new StatusExamination(file, this.policy, this.progress).run();
      require(admitted(proof.successions, proof.newest.origin).includes(own[0].audience), `${file.name} is from another log`);
      statuses.push(...(proof.statements ?? []).filter((/** @type {any} */ it) => it.type === "status" && it.index >= this.release.judged_at));
    }
    /** @type {Map<string, any>} */
    const newest = new Map();
    for (const statement of statuses.sort((a, b) => a.index - b.index)) {
      const { subject } = statement.payload.body;
      newest.set(subject, statement);
      if (statement.index >= this.newest.size && this.restrictionBy(statement) !== null && !this.unavailable.has(subject)) {
        this.unavailable.set(subject, "was cleared again, possibly with other files");
      }
    }
    for (const [subject, statement] of newest) {
      const restriction = this.restrictionBy(statement);
      if (restriction !== null) this.unavailable.set(subject, restriction);
      this.proven.set(subject, statement.payload.body.purposes);
    }
  }

  // Nobody signs these documents, but none may state another purpose. The phrases are those of the verifier's documents.rs.
  async checkDescriptions() {
    const { archive, release } = this;
    for (const name of ["README.md", "croissant.json", "provenance.json"].filter((it) => archive.entries.has(it))) {
      const text = new TextDecoder().decode(await archive.read(name, DESCRIPTION_MAX)).replace(TITLE_LINE, "");
      for (const [other, words] of Object.entries(PURPOSE_NAMES).filter(([purpose]) => purpose !== release.purpose)) {
        const phrases = [`, for ${other}. Created `, `This release is for ${other} only`, ` cleared for ${other} at log size `,
          ` for ${other}.",`, `"rai:dataUseCases": [\n    "${other}"`, `"description": "${words}"`];
        require(!phrases.some((it) => text.includes(it)), `${name} says that the release is for ${other}, but it is for ${release.purpose}`);
      }
    }
  }

  /** @returns {Promise<Map<string, Record<string, string>>>} each member's commitments, by side */
  async readMembers() {
    const [listed, name] = [new Map(), "members.jsonl"];
    const differs = `${name} is not the list that the release commits to`;
    const leaves = [];
    for await (const line of this.archive.lines(name)) {
      const [, id, ...digests] = MEMBER_LINE.exec(textOf(line, name) ?? "") ?? [];
      require(id !== undefined && leaves.length < this.release.count, differs);
      const idBytes = Uint8Array.from(id.match(/\w\w/g) ?? [], (pair) => parseInt(pair, 16));
      leaves.push(await sha256(LEAF, utf8("attestry/member/v1"), ...[idBytes, ...digests.map(hashOfHex)].map(measured)));
      listed.set(id, { request: digests[0], deliverable: digests[1] });
    }
    require(listed.size === this.release.count, differs);
    require(hex(await sha256(utf8("attestry/release/v1"), u64(leaves.length), await batchRoot(leaves))) === this.release.commitment, differs);
    return listed;
  }

  /** @param {Map<string, Record<string, string>>} listed */
  async readManifests(listed) {
    const name = "openings.jsonl";
    let previous = "";
    for await (const line of this.archive.lines(name)) {
      const opened = jsonOf(line, name);
      const [id, commitments] = [opened?.submission, listed.get(opened?.submission)];
      if (!commitments || !hasMembers(opened, MEMBER_MEMBERS) || id <= previous) return fail(`${name} has a line that was added or moved`);
      require(!this.unavailable.has(id), `submission ${id} ${this.unavailable.get(id)}`);
      previous = id;
      /** @type {ReleasedMember} */
      const member = { request: [], deliverable: [], commitments, purposes: this.narrowed.get(id) ?? PURPOSES, signedSides: new Set() };
      for (const side of SIDES) {
        const { role, commitment, files } = await readOpenings(opened[side], name);
        require(role === side && commitment === commitments[side], `${name} does not list the released files of submission ${id}`);
        member[side] = files.map(({ path, size, sha256: digest }) => {
          const places = [path.split("/").map(storedName).join("/"), path].map((it) => `submissions/${id}/${side}/${it}`);
          return { path, size, sha256: digest, place: places.find((it) => this.archive.entries.has(it)) ?? places[0] };
        });
      }
      this.members.set(id, member);
    }
    for (const id of listed.keys()) require(this.members.has(id) || this.unavailable.has(id), `submission ${id} is missing`);
  }

  /** @returns {AsyncGenerator<Uint8Array>} the statements in attestations.cose */
  async *attestations() {
    let rest = new Uint8Array(0);
    const next = () => {
      const reader = new CborReader(rest, "attestations.cose");
      reader.item(0);
      const statement = rest.slice(0, reader.at);
      rest = rest.subarray(reader.at);
      return statement;
    };
    for await (const piece of this.archive.pieces("attestations.cose")) {
      rest = concat(rest, piece);
      while (rest.length > STATEMENT_MAX) yield next();
    }
    while (rest.length > 0) yield next();
  }

  /** @param {KeyHistory} keys */
  async checkAttestations(keys) {
    let count = 0;
    for await (const bytes of this.attestations()) {
      const statement = await parseStatement(bytes, "a statement in attestations.cose");
      const member = this.members.get(statement.subject.replace("urn:uuid:", ""));
      if (member === undefined) return fail("attestations.cose has a statement about a submission that is not in this copy");
      const index = await this.checkAttestation(statement, keys);
      const { manifest, effort, "own-work": ownWork } = await this.factsOf(statement, member);
      if (manifest && SIDES.includes(manifest.role) && member.commitments[manifest.role] === manifest.commitment) member.signedSides.add(manifest.role);
      member.effort = effort ?? member.effort;
      if (ownWork) {
        const grants = (/** @type {string} */ purpose) => ownWork.consent[purpose] === "granted";
        member.purposes = member.purposes.filter(grants);
        const isOfFiles = ownWork.manifests.every((/** @type {any} */ it) => Object.values(member.commitments).includes(it.commitment));
        if (isOfFiles && index > (member.consent?.index ?? 0)) member.consent = { index, isGiven: grants(this.release.purpose) };
      }
      if (count++ % 100 === 0) await this.progress("Checking attestations", count, 4 * this.members.size);
    }
    for (const [id, { signedSides, consent }] of this.members) {
      require(signedSides.size === SIDES.length, `attestations.cose lacks the contractor's signature on the files of submission ${id}`);
      require(consent?.isGiven, `attestations.cose lacks consent to ${this.release.purpose} for submission ${id}`);
    }
    this.pass(say("passed-release-attestations"));
  }

  /**
   * Checks its signature, its inclusion under a verified checkpoint, and that its key was an active contractor's.
   * @param {any} statement
   * @param {KeyHistory} keys
   * @returns {Promise<number>} its log index
   */
  async checkAttestation(statement, keys) {
    const [{ what, kid, audience }, { origin }] = [statement, this.newest];
    require(admitted(this.successions, origin).includes(audience), `${what} is for another log`);
    await verifyStatement(statement, await attachedKey(statement));
    const receipts = attachedReceipts(statement);
    require(receipts.length === 1, `${what} must have one receipt`);
    const { index, size, root } = await verifyReceipt(receipts[0], statement, this.identity?.receiptKey, origin);
    const isCovered = [...this.judged.values()].some((it) => it.size === size && sameBytes(it.root, root));
    require(isCovered, `${what} is not under a checkpoint of this release`);
    require(keys.before(kid, index)?.roles?.includes("contractor"), `${what} is not signed by an enrolled, active contractor's key`);
    return index;
  }

  /**
   * @param {any} statement
   * @param {ReleasedMember} member
   * @returns {Promise<any>} its verified facts; version 0.1.0 attached the whole payload instead
   */
  async factsOf(statement, member) {
    const payload = statement.unprotected.get("attestry-payload");
    if (payload instanceof Uint8Array) {
      require(sameBytes(await sha256(payload), statement.digest), `the payload of ${statement.what} is not the one that was signed`);
      const { kind, body, envelope } = parsePayload(payload, statement);
      return { [kind]: { ...body, manifests: envelope?.manifests, occupation: body.occupation?.code } };
    }
    const facts = attachedFacts(statement);
    if (facts === null) return {};
    await examineFacts(statement, this, this.policy);
    member.isVouched ||= facts.byContractor === null && !statement.unprotected.has("attestry-joint");
    return facts.said;
  }

  async checkContents() {
    const { archive } = this;
    const files = [...this.members.values()].flatMap(({ request, deliverable }) => request.concat(deliverable));
    for (const { place, size, sha256: digest } of files) {
      require(archive.entry(place).size === size && (await archive.digest(place)) === digest, `${place} was changed`);
      if (this.fileCount++ % 50 === 0 || size > STATEMENT_MAX) await this.progress("Reading files", this.fileCount, files.length);
    }
    this.pass(say("passed-release-files", { count: this.fileCount }));
  }
}
