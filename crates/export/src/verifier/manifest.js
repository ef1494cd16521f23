// Lists of files, held against the commitment to each.

const OPENINGS_MAX = 1_000_000;

function isFileRecord(file) {
  return hasMembers(file, ["path", "size", "media_type", "sha256", "salt"]) &&
    typeof file.path === "string" && isPath(file.path) && file.path.normalize("NFC") === file.path &&
    isSize(file.size) && typeof file.media_type === "string" &&
    hashOfHex(file.sha256) !== null && hashOfBase64url(file.salt) !== null;
}

// Reads a list of files and computes its commitment.
function parseOpenings(bytes, path) {
  return readOpenings(jsonOf(bytes, path), path);
}

async function readOpenings(list, path) {
  const isForm = hasMembers(list, ["schema", "role", "count", "total_size", "commitment", "files"]) &&
    list.schema === "attestry/openings/v1" && ["request", "deliverable"].includes(list.role) &&
    Array.isArray(list.files) && list.files.length > 0 && list.files.length <= OPENINGS_MAX &&
    list.files.every(isFileRecord);
  require(isForm, `${path} is not a valid manifest`);
  const files = [...list.files].sort((a, b) => compareText(a.path, b.path));
  const isDistinct = files.every((file, number) => number === 0 || files[number - 1].path !== file.path) &&
    new Set(files.map((file) => file.salt)).size === files.length;
  require(isDistinct, `${path} contains a duplicate file or salt`);
  const total = files.reduce((sum, file) => sum + file.size, 0);
  require(list.count === files.length && list.total_size === total, `${path} states an incorrect file count or size`);
  const leaves = [];
  for (const file of files) leaves.push(await fileLeaf(file));
  const root = await batchRoot(leaves);
  const commitment = await sha256(utf8("attestry/manifest/v1"), u64(files.length), root);
  require(hex(commitment) === list.commitment, `${path}: the files do not match the stated commitment`);
  return { path, role: list.role, count: list.count, total, commitment: list.commitment, files };
}

// Whether a statement commits to a list: null if none that could is readable.
function isCommittedTo(list, statements) {
  const named = statements.flatMap(({ payload }) => payload?.envelope?.manifests ?? []);
  const ofRole = named.filter(({ role }) => role === list.role);
  if (ofRole.length === 0) return null;
  return ofRole.some(({ commitment, count }) => commitment === list.commitment && count === list.count);
}

/**
 * Gives each manifest its version and folder, and sorts them as the load file does: the current ones come first.
 * @param {any[]} lists
 * @param {any[]} statements
 * @param {string} subject
 */
function placeVersions(lists, statements, subject) {
  const own = statements.filter((it) => it.payload?.kind === "manifest" && it.subject === `urn:uuid:${subject}`);
  for (const list of lists) {
    const stated = own.map(({ payload }) => payload.body).filter(({ role }) => role === list.role).map((it) => it.commitment);
    list.version = [...new Set(stated)].indexOf(list.commitment) + 1;
    list.isEarlier = list.version > 0 && stated.at(-1) !== list.commitment;
    list.folder = list.isEarlier ? `${list.role}-v${list.version}` : list.role;
  }
  for (const { role, path, folder } of lists) {
    const isPlaced = path === `openings/${folder}.json` && lists.some((other) => other.folder === role);
    require(isPlaced, `${path} is not the manifest that the statements commit to`);
  }
  lists.sort((a, b) => a.isEarlier - b.isEarlier || compareText(a.role, b.role) || a.version - b.version);
}

// Files of the submission in the pack are those of the lists, all of them.
function checkNatives({ index, lists, isVerbatim }) {
  const natives = new Map(index.files.filter(({ path }) => path.startsWith("files/")).map((file) => [file.path, file]));
  require(index.natives || natives.size === 0, "the pack contains native files, but its index lists none");
  if (!index.natives) return;
  for (const { folder, files } of lists) {
    for (const { path, size, sha256: digest } of files) {
      if (index.erased_files.includes(digest)) continue;
      const place = `files/${nativePath(folder, path, isVerbatim)}`;
      const found = natives.get(place);
      require(found !== undefined, `${place} is in the manifest but not in the pack`);
      require(found.size === size && found.sha256 === digest, `${place} does not match the manifest`);
      natives.delete(place);
    }
  }
  const [more] = natives.keys();
  require(more === undefined, `${more} is not in any manifest`);
}
