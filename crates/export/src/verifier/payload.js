// What statements commit to: the kind, who may say it, and what it is about.

const PAYLOAD_MAX = 64 << 10;
const PAYLOAD_MEMBERS = [
  "schema", "type", "salt", "envelope", "body", "flags", "recall", "succeeds", "invitation", "signatures", "event", "arrived_on",
  "title", "originals",
];

function speakerOf(kind) {
  return typeof kind === "string" && Object.hasOwn(STATEMENT_TYPES, kind) ? STATEMENT_TYPES[kind].speaker : null;
}

// What the header of the statement must name as its subject.
function subjectOf(kind, payload, issuer) {
  const { id, key } = STATEMENT_TYPES[kind];
  const at = (path) => path.split(".").reduce((value, name) => value?.[name], payload);
  return id ? `urn:uuid:${at(id)}` : `${THUMBPRINT_URI}${key ? at(key) : issuer}`;
}

/**
 * Reads the payload of a statement and compares it with the header.
 * @param {Uint8Array} bytes
 * @param {any} statement
 * @returns {any} its known members, with its `kind` and `speaker`
 */
function parsePayload(bytes, statement) {
  const what = `the payload of ${statement.what}`;
  require(bytes.length <= PAYLOAD_MAX, `${what} is too long`);
  const payload = jsonOf(bytes, what);
  const speaker = speakerOf(payload?.type);
  const isCritical = payload?.critical !== undefined && JSON.stringify(payload.critical) !== "[]";
  require(speaker !== null && !isCritical && !(payload.schema > 2), `${what} needs a later version of this verifier; update Attestry`);
  const kind = payload.type;
  const isPublic = PUBLIC_TYPES.includes(kind);
  const members = ["schema", "type", ...(isPublic ? [] : ["salt"]), ...(speaker === "service" ? [] : ["envelope"]), "body"];
  if (kind === "clearance" && "flags" in payload) members.push("flags");
  if (kind === "status" && Array.isArray(payload.recall)) members.push("recall");
  if (kind === "genesis" && "succeeds" in payload) members.push("succeeds");
  const extension = { "key-enrolled": "invitation", "key-rotated": "signatures", policy: "event" }[kind];
  if (extension in payload) members.push(extension);
  if (kind === "case-step" && payload.body?.to === "countered" && typeof payload.arrived_on === "string") members.push("arrived_on");
  const hasOptionalMembers = payload.schema === 2 && STATEMENT_TYPES[kind].id === "envelope.subject";
  if (hasOptionalMembers && kind === "task-authority" && "title" in payload) members.push("title");
  if (hasOptionalMembers && kind === "redaction-check" && "originals" in payload) members.push("originals");
  // A member that no payload of this version has is optional, and is left out.
  const known = Object.fromEntries(Object.entries(payload).filter(([name]) => PAYLOAD_MEMBERS.includes(name)));
  const isForm = hasMembers(known, members) && (payload.schema === 1 || hasOptionalMembers) &&
    typeof payload.body === "object" && payload.body !== null &&
    (isPublic || hashOfBase64url(payload.salt) !== null) &&
    (speaker === "service" || (typeof payload.envelope === "object" && payload.envelope !== null));
  require(isForm, `${what} is not a valid ${kind} payload`);
  require(statement.type === (isPublic ? kind : SEALED_TYPE), `${what} does not match the statement's type`);
  // A succession with new keys is about the old service key.
  const hasNewKeys = String(payload.succeeds?.signature).includes(".");
  require(hasNewKeys || subjectOf(kind, payload, statement.kid) === statement.subject, `${what} does not match the statement's subject`);
  return { kind, speaker, ...known };
}

/**
 * Checks the members' signatures inside a rotation or an approved enrollment.
 * @param {?object} payload
 * @param {string} what
 */
async function checkMemberSignatures(payload, what) {
  const { body, signatures: both, invitation } = payload ?? {};
  const approval = invitation?.approval;
  if (!both && !approval) return;
  const signers = both ? [body.previous, body.key.thumbprint] : [];
  const lines = both ? ["attestry/rotation/v1", both.origin, ...signers]
    : ["attestry/approval/v1", approval.origin, body.program, "grant", body.roles.toSorted().join(" "), approval.request];
  for (const [at, signed] of (both ? [both.outgoing, both.incoming] : approval.signatures).entries()) {
    const key = await keyOf(hashOfBase64url(signed?.public_key), what);
    const isSigned = await signs(key, utf8(`${lines.join("\n")}\n`), signed.signature);
    require(isSigned && (!both || key.thumbprint === signers[at]), `${what} has an invalid signature by a member`);
  }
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

const SUCCESSION_MEMBERS = [
  "predecessor", "successor", "size", "root", "last_head", "abandoned", "journal_complete", "signature",
];

/**
 * A restore after which a log continued under a new origin. `keys` has its checkpoint key under each origin named.
 * @typedef {{old: string, next: string, replaced: string[], size: number, last: ?{origin: string, size: number},
 *   keys: object[], newKeys?: {oldService: object, service: object, receipt: object}}} Succession
 */

/**
 * Checks that the old origin's key signed a succession.
 * @param {object} said the `succeeds` member of a genesis payload
 * @param {string} what
 * @returns {Promise<Succession>}
 */
async function readSuccession(said, what) {
  const isName = (name) => typeof name === "string" && isKeyName(name);
  const last = said?.last_head;
  const isForm = hasMembers(said, SUCCESSION_MEMBERS) && isSize(said.size) && hashOfHex(said.root) !== null &&
    Array.isArray(said.abandoned) && said.abandoned.every(isName) && typeof said.journal_complete === "boolean" &&
    /^[\w-]{86}(\.[\w-]{86}\.[\w-]{171})?$/.test(said.signature) && (last === null ||
      hasMembers(last, ["origin", "size", "root"]) && isName(last.origin) && isSize(last.size) && hashOfHex(last.root) !== null);
  require(isForm, `${what} is malformed`);
  const old = await parseVkey(String(said.predecessor), `the old key in ${what}`);
  const next = await parseVkey(String(said.successor), `the new key in ${what}`);
  const replaced = [old.name, ...said.abandoned];
  const [byOld, byNext, others] = String(said.signature).split(".");
  const fits = old.kind === LOG_KEY && next.kind === LOG_KEY && (old.key.thumbprint === next.key.thumbprint) === !others;
  require(fits && !replaced.includes(next.name), `${what} does not continue the log under a new name`);
  const lines = [
    "attestry/succession/v1", old.text, next.text, `${said.size} ${said.root}`,
    last === null ? "unknown" : `${last.origin} ${last.size} ${last.root}`, said.abandoned.join(" "), said.journal_complete,
  ];
  const message = utf8(`${[...lines, ...(others ? [others] : [])].join("\n")}\n`);
  const isSigned = (await signs(old.key, message, byOld)) && (!others || (await signs(next.key, message, byNext)));
  require(isSigned, `${what} is not signed by the key of the log that it continues`);
  const keys = [old, next];
  for (const name of said.abandoned) keys.push(await renamed(old, name));
  const succession = { old: old.name, next: next.name, replaced, size: said.size, last, keys };
  if (!others) return succession;
  const bytes = bytesOfUrl(others);
  const [oldService, service, , receipt] = await Promise.all([0, 32, 64, 96].map((at) => keyOf(bytes?.subarray(at, at + 32), what)));
  keys.push(await renamed(next, old.name));
  return { ...succession, newKeys: { oldService, service, receipt } };
}

/** @param {string} text Unpadded base64url. */
const bytesOfUrl = (text) => bytesOfBase64(String(text).replaceAll("-", "+").replaceAll("_", "/") + "=".repeat(-String(text).length & 3));

/**
 * @param {object} key
 * @param {Uint8Array} message
 * @param {string} text A signature in unpadded base64url.
 */
async function signs(key, message, text) {
  const signature = bytesOfUrl(text);
  return signature !== null && verifies(key, message, signature);
}

/**
 * The same checkpoint key under another origin.
 * @param {object} key
 * @param {string} name
 */
async function renamed(key, name) {
  const encoded = key.text.slice(`${key.name}+${key.id}+`.length);
  const id = hex((await sha256(utf8(`${name}\n`), bytesOfBase64(encoded))).subarray(0, 4));
  return { ...key, name, id, text: `${name}+${id}+${encoded}` };
}

/**
 * Also trusts the origins that successions connect to a trusted log, in either direction; with new keys, only back from
 * the new one. A replaced key is trusted `until` the size at which it ended.
 * @param {{logs: object[], successions?: Succession[]}} policy
 * @param {Succession[]} successions
 * @returns {object} the wider policy
 */
function following(policy, successions) {
  const [logs, followed] = [[...policy.logs], [...(policy.successions ?? [])]];
  const isKnown = (key) => logs.some((log) => log.text === key.text);
  const until = ({ key }) => followed.find((it) => it.newKeys && it.keys[0].key.thumbprint === key.thumbprint)?.size;
  for (const left = [...successions]; ;) {
    const at = left.findIndex(({ keys, newKeys }) => (newKeys || until(keys[0]) ? isKnown(keys[1]) : keys.some(isKnown)));
    if (at < 0) break;
    const [succession] = left.splice(at, 1);
    logs.push(...succession.keys.filter((key) => !isKnown(key)));
    followed.push(succession);
  }
  return { ...policy, logs: logs.map((log) => ({ ...log, until: until(log) })), successions: followed.sort((a, b) => a.size - b.size) };
}

/**
 * The origins whose statements the log `origin` may contain: itself, and those that it replaced.
 * @param {Succession[] | undefined} successions
 * @param {string} origin
 * @returns {string[]}
 */
function admitted(successions, origin) {
  const origins = [origin];
  let log = origin;
  for (const { old, next, replaced } of (successions ?? []).toReversed()) {
    if (next !== log) continue;
    origins.push(...replaced);
    log = old;
  }
  return origins;
}

/**
 * The origin under which the log `origin` first had `size` entries.
 * @param {Succession[]} successions
 * @param {string} origin
 * @param {number} size
 * @returns {string}
 */
function originAt(successions, origin, size) {
  return successions.reduceRight((later, it) => (it.next === later && size <= it.size ? it.old : later), origin);
}
