// Statements: signed in this browser, sent to the log, and its receipt checked before anything is said to be done.

const SEALED_MEDIA = "application/vnd.attestry.statement+json";

function cborText(text) {
  const bytes = utf8(text);
  return concat(cborHead(3, bytes.length), bytes);
}

function cborNumber(number) {
  return number < 0 ? cborHead(1, -1 - number) : cborHead(0, number);
}

function cborMap(...pairs) {
  return concat(cborHead(5, pairs.length), ...pairs.flat());
}

/**
 * Signs statements, and all their facts for consumers at once.
 * @param {{privateKey: CryptoKey, thumbprint: string}} key
 * @param {{subject: string, audience: string, payload: Uint8Array, facts?: string}[]} drafts
 * @returns {Promise<Uint8Array[]>} Each with its attachments.
 */
async function signStatements(key, drafts) {
  const encoders = await Promise.all(drafts.map((draft) => signEnvelope(key, draft)));
  const digests = [];
  for (const [position, { facts }] of drafts.entries()) {
    if (facts) digests.push(await sha256(concat(await leafHash(encoders[position]()), utf8(facts))));
  }
  const signature = digests.length && await crypto.subtle.sign("Ed25519", key.privateKey, concat(utf8("attestry/facts/v2"), ...digests));
  const joint = [cborText("attestry-joint"), cborBytes(concat(new Uint8Array(signature), ...digests))];
  return drafts.map(({ payload, facts }, position) => encoders[position](...facts ? [joint] : [], [cborText("attestry-payload"), cborBytes(payload)]));
}

// Signs a hash envelope (RFC 9052, RFC 9995) over exactly these bytes. Returns a function that encodes it with attachments.
async function signEnvelope(key, { subject, audience, payload }) {
  const issuer = `${THUMBPRINT_URI}${key.thumbprint}`;
  const issuedAt = Math.floor(Date.now() / 1000);
  const claims = cborMap(
    [cborNumber(1), cborText(issuer)], [cborNumber(2), cborText(subject)],
    [cborNumber(3), cborText(audience)], [cborNumber(6), cborNumber(issuedAt)],
  );
  const header = cborMap(
    [cborNumber(1), cborNumber(-8)], [cborNumber(4), cborBytes(hashOfBase64url(key.thumbprint))],
    [cborNumber(15), claims], [cborNumber(258), cborNumber(-16)], [cborNumber(259), cborText(SEALED_MEDIA)],
  );
  const digest = await sha256(payload);
  const signature = await crypto.subtle.sign("Ed25519", key.privateKey, toBeSigned(header, digest));
  return (...pairs) => concat(
    Uint8Array.of(0xd2, 0x84), cborBytes(header), cborMap(...pairs),
    cborBytes(digest), cborBytes(new Uint8Array(signature)),
  );
}

/**
 * Registers one statement, or a submission's attestations atomically, and verifies the receipts. It is safe to repeat.
 * @param {Uint8Array[]} sent
 * @param {{audience: string, receiptKey: string, offline: string}} log
 * @returns {Promise<number[]>} Their positions in the log.
 */
async function register(sent, { audience, receiptKey, offline }) {
  const [route, type] = sent.length > 1 ? ["attestations", "cose-seq"] : ["statements", "cose"];
  const headers = { accept: "application/json", "content-type": `application/${type}` };
  const answer = await fetch(`/api/v1/${route}`, { method: "POST", headers, body: concat(...sent) }).catch(() => null);
  require(answer !== null, offline);
  const said = await answer.json().catch(() => ({}));
  if (!answer.ok) throw Object.assign(new Fault(problemText(said) ?? `${answer.status}`), { type: said.type });
  const key = await keyOf(hashOfBase64url(receiptKey), "the receipt key");
  return Promise.all(sent.map(async (statement, position) => {
    const { receipt, index } = [said].flat()[position] ?? {};
    require(receipt !== undefined, offline);
    const place = await verifyReceipt(bytesOfBase64(receipt), await parseStatement(statement, "the statement"), key, audience);
    require(place.index === index, "the receipt is for another entry");
    return index;
  }));
}
