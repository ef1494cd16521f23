// What statements commit to: the kind, who may say it, and what it is about.

const PAYLOAD_MAX = 64 << 10;

function speakerOf(kind) {
  return typeof kind === "string" && Object.hasOwn(STATEMENT_TYPES, kind) ? STATEMENT_TYPES[kind].speaker : null;
}

// What the header of the statement must name as its subject.
function subjectOf(kind, payload, issuer) {
  const { id, key } = STATEMENT_TYPES[kind];
  const at = (path) => path.split(".").reduce((value, name) => value?.[name], payload);
  return id ? `urn:uuid:${at(id)}` : `${THUMBPRINT_URI}${key ? at(key) : issuer}`;
}

// Reads the payload of a statement and compares it with the header.
function parsePayload(bytes, statement) {
  const what = `the payload of ${statement.what}`;
  require(bytes.length <= PAYLOAD_MAX, `${what} is too long`);
  const payload = jsonOf(bytes, what);
  const speaker = speakerOf(payload?.type);
  require(speaker !== null, `${what} has an unknown type`);
  const kind = payload.type;
  const isPublic = PUBLIC_TYPES.includes(kind);
  const members = ["schema", "type", ...(isPublic ? [] : ["salt"]), ...(speaker === "service" ? [] : ["envelope"]), "body"];
  if (kind === "clearance" && "flags" in payload) members.push("flags");
  if (kind === "status" && Array.isArray(payload.recall)) members.push("recall");
  const isForm = hasMembers(payload, members) && payload.schema === 1 &&
    typeof payload.body === "object" && payload.body !== null &&
    (isPublic || hashOfBase64url(payload.salt) !== null) &&
    (speaker === "service" || (typeof payload.envelope === "object" && payload.envelope !== null));
  require(isForm, `${what} is not a valid ${kind} payload`);
  require(statement.type === (isPublic ? kind : SEALED_TYPE), `${what} does not match the statement's type`);
  require(subjectOf(kind, payload, statement.kid) === statement.subject, `${what} does not match the statement's subject`);
  return { kind, speaker, ...payload };
}

// The keys of the log, from the payload of its first entry.
async function identityOf(genesis, statement) {
  const { body } = genesis;
  require(body.origin === statement.audience, "the genesis statement is for another log");
  const named = async (member) => {
    const key = await keyOf(hashOfBase64url(body[member]?.public_key), `the ${member} of genesis`);
    require(key.thumbprint === body[member].thumbprint, `the ${member} in the genesis entry does not match its key ID`);
    return key;
  };
  const identity = {
    origin: body.origin,
    noteKey: await parseVkey(String(body.note_vkey), "the checkpoint key in the genesis entry"),
    receiptKey: await named("receipt_key"),
    serviceKey: await named("service_key"),
  };
  const keys = [identity.noteKey.key, identity.receiptKey, identity.serviceKey];
  require(new Set(keys.map((key) => key.thumbprint)).size === 3, "the genesis entry uses the same key for two purposes");
  require(identity.noteKey.name === body.origin, "the checkpoint key in the genesis entry does not match the log's name");
  require(identity.serviceKey.thumbprint === statement.kid, "the genesis entry is not signed by the service key that it names");
  return identity;
}
