// A status proof: the service's signed claim, followed by the entries that it rests on, and by any that refute it.
// The totals of a training-data summary come in the same form.

/// <reference path="bytes.js" />
/// <reference path="attached.js" />
/* global AttachedExamination, PACK_TYPE, hex, isSize, parseStatement, require, sameBytes, sha256, statementsIn, textOf, verifyStatement */
/* exported StatusExamination */

const STATUS_PROOF_MAX = 1 << 20;
// As in attestry_proof::status_proof.
const STATUS_TOLERANCE_S = 300;

class StatusExamination extends AttachedExamination {
  /**
   * The statements of a status proof; null if the file is something else.
   * @param {Blob} file
   * @returns {Promise<?Uint8Array[]>}
   */
  static async partsOf(file) {
    try {
      const parts = statementsIn(new Uint8Array(await file.slice(0, STATUS_PROOF_MAX).arrayBuffer()));
      return parts.length > 1 && (await parseStatement(parts[0], "the claim")).type === PACK_TYPE ? parts : null;
    } catch {
      return null;
    }
  }

  /** @returns {Promise<this>} */
  async run() {
    const [first, ...entries] = (await StatusExamination.partsOf(this.file)) ?? [];
    await this.checkAttached(entries);
    const signed = await parseStatement(first, "the claim");
    const payload = signed.unprotected.get("attestry-payload");
    require(payload instanceof Uint8Array && sameBytes(await sha256(payload), signed.digest), "the claim is not the one that was signed");
    await verifyStatement(signed, this.identity?.serviceKey);
    const claim = JSON.parse(String(textOf(payload, "the claim")));
    if (claim?.schema === "attestry/training-totals/v1") {
      require(claim.origin === this.index.origin && signed.audience === claim.origin, "the totals are from another log");
      require(signed.subject === `urn:uuid:${claim.subject}`, "the totals have another subject than their signature");
      this.totals = claim;
      return this;
    }
    const isForm = claim?.schema === "attestry/status-proof/v1" && Array.isArray(claim.entries) && isSize(claim.from)
      && claim.entries.every((/** @type {number} */ index) => index < claim.size);
    require(isForm && signed.subject === `urn:uuid:${claim.subject}`, "this is not a status proof, or it has an unsupported version");
    /** @type {any[]} */
    const statements = this.statements ?? [];
    const isNamed = statements.some(({ provenAt, root }) => provenAt === claim.size && hex(root) === claim.root);
    require(isNamed && claim.origin === this.index.origin && signed.audience === claim.origin, "the claim is for another checkpoint");
    for (const { index, subject, type, issuedAt } of statements) {
      const isAboutIt = subject === signed.subject;
      const isMislisted = claim.entries.includes(index) ? !isAboutIt : isAboutIt && index >= claim.from && index < claim.size;
      const existed = index < claim.size || issuedAt < Date.parse(claim.as_of) / 1000 - STATUS_TOLERANCE_S;
      const isOutdated = isAboutIt && type === "status" && index > (claim.status_entry ?? -1) && existed;
      require(!isMislisted && !isOutdated, `the service signed a false status proof: entry ${index} refutes it`);
    }
    const status = statements.find(({ index, subject, type }) => index === claim.status_entry && subject === signed.subject && type === "status");
    require(claim.status_entry === null || Boolean(status?.payload), "the status entry that the claim names is missing");
    this.claim = claim;
    this.status = status?.payload.body ?? null;
    return this;
  }
}
