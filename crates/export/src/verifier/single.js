// One statement with its proof, checked without a pack around it.

// Nothing is wrong so far, and something else has to be there.
class Missing extends Fault {}

function need(given, sentence) {
  if (given === undefined) throw new Missing(sentence);
}

// Where a statement is in the log, as of a checkpoint: by a proof with one in it, or by a receipt and the
// checkpoint of the same size that came along with it, as in releases.
async function provenBy(statement, { proof: given, checkpoint: note }, policy) {
  const isOwn = (checkpoint) => admitted(policy?.successions, checkpoint.origin).includes(statement.audience);
  const hint = "; if the log was restored under a new origin, choose a trust file written after that";
  const attached = given ?? statement.unprotected.get("attestry-tlog-proof");
  const [receipt] = attachedReceipts(statement);
  if (attached === undefined) {
    need(receipt, say("need-proof"));
    need(note, say("need-checkpoint"));
    const checkpoint = parseCheckpoint(note, "the checkpoint");
    const place = await followReceipt(receipt, statement, isOwn(checkpoint) ? checkpoint.origin : statement.audience);
    const isOfSize = checkpoint.size === place.size;
    require(isOfSize, `the checkpoint has ${checkpoint.size} entries, but the statement's receipt is for size ${place.size}`);
    const isThere = isOwn(checkpoint) && sameBytes(place.root, checkpoint.root);
    require(isThere, "the receipt of the statement does not lead to the root of the checkpoint");
    return { ...place, checkpoint };
  }
  require(attached instanceof Uint8Array, "the proof attached to the statement is not a byte string");
  const proof = parseLogProof(attached, "the proof");
  const checkpoint = parseCheckpoint(proof.checkpoint, "the checkpoint of the proof");
  require(isOwn(checkpoint), `the proof and the statement are from different logs${hint}`);
  const { root, steps } = await followPath(statement.leaf, proof.index, checkpoint.size, proof.path, "the proof");
  const isThere = sameBytes(root, checkpoint.root);
  require(isThere, "the proof is for another statement: its path does not lead to the root of the checkpoint");
  return { index: proof.index, root, steps, checkpoint };
}

// Notes in `passed` what holds, so that it is known when something later does not.
async function examineStatement(bytes, beside, policy, passed) {
  const statement = await parseStatement(bytes, "the statement");
  require(statement.type !== PACK_TYPE, "this is the signature of an audit pack: choose the whole pack");
  const key = await attachedKey(statement);
  require(key !== null, "the key that signed the statement is not attached to it, so it cannot be verified");
  await verifyStatement(statement, key);
  passed.push(say("passed-signature"));
  const { index, root, steps, checkpoint } = await provenBy(statement, beside, policy);
  passed.push(say("passed-path", { size: checkpoint.size, index }));
  const verdict = policy === null ? null : await judgeCheckpoint(checkpoint, policy, "the checkpoint of the proof");
  if (verdict !== null) {
    passed.push(say(verdict.isWitnessed ? "passed-root-witnessed" : "passed-root"));
  }
  return { ...statement, index, steps, root, provenAt: checkpoint.size, verdict };
}
