// The statements attached to a certificate of erasure or a signed declaration. The service stores them uncompressed, so no
// PDF parser is needed.

/// <reference path="bytes.js" />
/// <reference path="digest.js" />
/// <reference path="note.js" />
/// <reference path="statement.js" />
/// <reference path="payload.js" />
/// <reference path="people.js" />
/// <reference path="pack.js" />
/// <reference path="opening.js" />
/* global Examination, checkSpeakers, parseCheckpoint, parseLogProof, parsePayload, parseStatement, require, sameBytes,
   sha256, statementsIn */
/* exported AttachedExamination */

const PDF_MAX = 64 << 20;

/**
 * The CBOR sequence in a PDF; null if the file is no PDF or has none.
 * @param {Blob} file
 * @returns {Promise<?Uint8Array>}
 */
async function attachmentOf(file) {
  if (file.size > PDF_MAX || (await file.slice(0, 5).text()) !== "%PDF-") return null;
  const bytes = new Uint8Array(await file.arrayBuffer());
  // One character for each byte. A tagged COSE_Sign1 message begins with these two.
  const decoder = new TextDecoder("latin1");
  const text = decoder.decode(bytes);
  const start = text.indexOf(`stream\n${decoder.decode(Uint8Array.of(0xd2, 0x84))}`);
  const end = start < 0 ? -1 : text.indexOf("\nendstream", start);
  return end < 0 ? null : bytes.subarray(start + "stream\n".length, end);
}

class AttachedExamination extends Examination {
  /** @returns {Promise<this>} */
  async run() {
    return this.checkAttached(statementsIn(await attachmentOf(this.file)));
  }

  /**
   * @param {Uint8Array[]} sequence
   * @returns {Promise<this>}
   */
  async checkAttached(sequence) {
    const statements = [];
    for (const bytes of sequence) statements.push(await this.readAttached(bytes));
    this.statements = statements.sort((a, b) => a.index - b.index);
    const { checkpoint } = statements[statements.length - 1];
    this.index = parseCheckpoint(checkpoint, "the checkpoint");
    await this.readSuccessions();
    await this.adoptGenesis();
    this.newest = await this.judge(checkpoint, "the checkpoint");
    await this.checkStatements();
    checkSpeakers(this.statements, this.identity);
    return this;
  }

  /**
   * @param {Uint8Array} bytes
   * @returns {Promise<any>} the statement, with the position and checkpoint of its proof, and its payload if that is attached
   */
  async readAttached(bytes) {
    const statement = await parseStatement(bytes, "an attached statement");
    const [proof, payload] = ["attestry-tlog-proof", "attestry-payload"].map((name) => statement.unprotected.get(name));
    require(proof instanceof Uint8Array, "an attached statement has no inclusion proof");
    const { index, checkpoint } = parseLogProof(proof, "the proof of an attached statement");
    const placed = { ...statement, index, checkpoint, what: `entry ${index}`, payload: null };
    if (payload === undefined) return placed;
    const isSigned = payload instanceof Uint8Array && sameBytes(await sha256(payload), statement.digest);
    require(isSigned, `the payload of entry ${index} is not the one that was signed`);
    return { ...placed, payload: parsePayload(payload, placed) };
  }
}
