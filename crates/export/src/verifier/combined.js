// A combined pack: its own index and statements, then the pack of each submission in turn.

/// <reference path="bytes.js" />
/// <reference path="words.js" />
/// <reference path="zip.js" />
/// <reference path="people.js" />
/// <reference path="loadfile.js" />
/// <reference path="pack.js" />
/// <reference path="digest.js" />
/// <reference path="note.js" />
/// <reference path="statement.js" />
/// <reference path="payload.js" />
/// <reference path="opening.js" />
/* global Examination, Fault, READERS, UUID, admitted, attachedReceipts, canonicalJsonOf, checkListed, checkLoadFile, checkSpeakers,
   fail, hasMembers, hashOfHex, hex, isSize, loadLines, openArchive, parsePayload, parseStatement, readEntry, require, sameBytes, say,
   sha256, statementsIn, textOf, verifyReceipt, verifyStatement */
/* exported CombinedExamination */

const COMBINED_MEMBERS = ["schema", "origin", "scope", "subject", "size", "root", "reader", "natives", "files"];
const COMPACT_SCHEMA = "attestry/combined-pack/compact-v1";
const SCOPES = ["case", "hold", "person", "release", "selection"];

/**
 * @typedef {{path: string, size: number, sha256: string}} ListedFile
 * @typedef {{id: string, title: string, status: ?object, events: number}} Member
 */

/**
 * @param {Uint8Array} bytes
 * @returns {any} the index
 */
function parseCombinedIndex(bytes) {
  const index = canonicalJsonOf(bytes, "index.json");
  require(["attestry/combined-pack/v1", COMPACT_SCHEMA].includes(index?.schema), "index.json is not an audit pack index, or has an unsupported version");
  const isForm = hasMembers(index, COMBINED_MEMBERS) && typeof index.origin === "string" && SCOPES.includes(index.scope) &&
    (index.subject === null || UUID.test(index.subject)) && isSize(index.size) && hashOfHex(index.root) !== null &&
    READERS.includes(index.reader) && typeof index.natives === "boolean" && Array.isArray(index.files);
  require(isForm, "index.json is malformed");
  checkListed(index.files, "index");
  return index;
}

class CombinedExamination extends Examination {
  name = "index";
  /** @type {Member[]} */
  members = [];
  /** Whether the service left out submissions that it could not read. */
  isIncomplete = false;
  /** Whether each member is a sequence of public statuses instead of a pack. */
  isCompact = false;

  /** @returns {Promise<this>} */
  async run() {
    const found = await openArchive(this.file);
    require(found.has("index.json") && found.has("index.cose"), "index.json or index.cose, its signature, is missing");
    this.indexBytes = await readEntry(this.file, found.get("index.json"));
    this.index = parseCombinedIndex(this.indexBytes);
    await this.readFiles(found);
    await this.readStatements();
    await this.adoptGenesis();
    this.newest = await this.judge(this.fileAt("checkpoint"), "checkpoint");
    const isNamed = this.newest.size === this.index.size && hex(this.newest.root) === this.index.root;
    require(isNamed, "checkpoint does not match the size and root hash in index.json");
    await this.checkStatements();
    checkSpeakers(this.statements, this.identity);

    /** @type {Map<string, ListedFile>} */
    const listed = new Map(this.index.files.map((/** @type {ListedFile} */ file) => [file.path, file]));
    this.isIncomplete = listed.has("unreadable.txt");
    this.isCompact = this.index.schema === COMPACT_SCHEMA;
    const extension = this.isCompact ? ".cose" : ".zip";
    const ids = [...listed.keys()].filter((path) => path.startsWith("submissions/")).map((path) => {
      const id = path.slice("submissions/".length, -extension.length);
      require(path.endsWith(extension) && UUID.test(id), `${path} is not named after a submission`);
      return id;
    });
    await this.checkSignature(await readEntry(this.file, found.get("index.cose")), this.index.subject ?? ids[0]);

    if (this.isCompact) {
      for (const [number, id] of ids.entries()) {
        if (number % 20 === 0) await this.progress("Checking submissions", number, ids.length);
        await this.checkStatuses(id, await readEntry(this.file, found.get(`submissions/${id}.cose`)));
      }
      this.pass(say("passed-statuses"));
      return this;
    }

    const natives = new Set([...listed.keys()].filter((path) => path.startsWith("files/")));
    let lines = "";
    for (const [number, id] of ids.entries()) {
      await this.progress("Checking submissions", number, ids.length);
      const bytes = await readEntry(this.file, found.get(`submissions/${id}.zip`));
      lines += await this.checkMember(id, bytes, (path) => {
        const stored = path.replace(/^files\//, `files/${id}/`);
        natives.delete(stored);
        return listed.get(stored);
      });
    }
    require(natives.size === 0, `${[...natives][0]} belongs to no submission in the pack`);
    checkLoadFile(String(textOf(this.fileAt("loadfile.dat"), "loadfile.dat")), lines);
    this.pass(say("passed-members", { count: ids.length }));
    return this;
  }

  /**
   * A member of a compact pack. The receipts' paths must lead to the root of the pack's checkpoint.
   * @param {string} id
   * @param {any} bytes its statuses, as a CBOR sequence
   */
  async checkStatuses(id, bytes) {
    const what = `a status of submission ${id}`;
    /** @type {any} */
    const { identity, index } = this;
    const items = statementsIn(bytes);
    require(items.length <= 256, `submission ${id} has too many statuses`);
    let [position, status] = [-1, null];
    for (const item of items) {
      const statement = await parseStatement(item, what);
      require(statement.type === "status" && statement.subject === `urn:uuid:${id}`, `the file of submission ${id} has another statement`);
      require(admitted(this.successions, index.origin).includes(statement.audience), `${what} is for another log`);
      await verifyStatement(statement, this.knownKey(statement.kid));
      const payload = statement.unprotected.get("attestry-payload");
      require(payload instanceof Uint8Array && sameBytes(await sha256(payload), statement.digest), `${what} is not the one that was signed`);
      const [receipt] = attachedReceipts(statement);
      require(receipt !== undefined, `${what} has no receipt`);
      const place = await verifyReceipt(receipt, statement, identity.receiptKey, index.origin);
      require(place.size === index.size && hex(place.root) === index.root, `${what} is not proven under the pack's checkpoint`);
      require(place.index > position, `the statuses of submission ${id} are out of order`);
      [position, status] = [place.index, parsePayload(payload, { ...statement, index: place.index }).body];
    }
    this.members.push({ id, title: "", status, events: items.length });
  }

  /**
   * @param {string} id
   * @param {any} bytes the submission's pack
   * @param {(path: string) => ListedFile | undefined} outer
   * @returns {Promise<string>} its lines of the load file
   */
  async checkMember(id, bytes, outer) {
    /** @type {any} */
    const member = Object.assign(new Examination(new Blob([bytes]), this.policy, () => {}), { outer });
    await member.run().catch((/** @type {unknown} */ error) => {
      if (error instanceof Fault) fail(`submission ${id}: ${error.message}`);
      throw error;
    });
    const isSame = member.index.subject === id &&
      ["origin", "size", "root", "reader"].every((name) => member.index[name] === this.index[name]);
    require(isSame, `submission ${id}: its pack is for another submission, checkpoint or reader`);
    /**
     * @type {{statements: any[], custody: {events: any[]}}}
     */
    const { statements, custody: { events } } = member;
    const title = statements.findLast(({ payload }) => payload?.title)?.payload.title ?? "";
    this.members.push({ id, title, status: events.findLast(({ event }) => event === "status") ?? null, events: events.length });
    return loadLines(member, `files/${id}/`);
  }
}
