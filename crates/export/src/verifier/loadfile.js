// The load file that follows from the lists of files. MD5 is not computed here: browsers do not
// have it, and the SHA-256 beside it is.

const SEPARATOR = "\u0014";
const QUOTE = "\u00fe";
const LINE_BREAK = "\u00ae";
const LOAD_COLUMNS = [
  "DOCID", "BEGBATES", "ENDBATES", "CUSTODIAN", "SUBMISSION", "SIDE", "FILEPATH", "FILENAME", "FILESIZE", "MEDIATYPE",
  "SHA256HASH", "MD5HASH", "NATIVELINK",
];

// A production has these columns too, and rows for drafts and attachments. They are the service's word.
const PRODUCTION_COLUMNS = [
  "CUSTODIANNAME", "DATESUBMITTED", "DATESUPERSEDED", "FAMILYID", "BEGATTACH", "ENDATTACH", "VERSION", "ISCURRENT", "RELEASES",
  "TEXTLINK",
];

function loadCell(text) {
  const plain = text.replaceAll("\n", LINE_BREAK).replace(/[\r\u0014]/g, "").replaceAll(QUOTE, QUOTE + QUOTE);
  return QUOTE + plain + QUOTE;
}

function loadLine(cells) {
  return `${cells.map(loadCell).join(SEPARATOR)}\r\n`;
}

/**
 * The part of a load file that the manifests prove.
 * @param {string} text
 * @returns {string}
 */
function provenPart(text) {
  const columns = [...LOAD_COLUMNS, ...PRODUCTION_COLUMNS];
  if (!text.startsWith(`\ufeff${loadLine(columns)}`) || !text.endsWith("\r\n")) return text;
  const rows = text.slice(0, -2).split("\r\n").map((line) => line.split(SEPARATOR));
  require(rows.every((cells) => cells.length === columns.length), "loadfile.dat does not match the manifests");
  const own = rows.filter((cells) => !["draft", "attachment"].map(loadCell).includes(cells[5]));
  return own.map((cells) => `${cells.slice(0, LOAD_COLUMNS.length).join(SEPARATOR)}\r\n`).join("");
}

/**
 * Where a file is below the directory of natives. A load file would split a path at a registered sign, so it is escaped.
 * @param {string} role
 * @param {string} path
 * @param {boolean} isVerbatim whether the pack is from a version that escaped nothing
 * @returns {string}
 */
function nativePath(role, path, isVerbatim) {
  if (isVerbatim || !path.includes(LINE_BREAK)) return `${role}/${path}`;
  return `${role}-escaped/${path.replaceAll("%", "%25").replaceAll(LINE_BREAK, "%C2%AE")}`;
}

/**
 * The line of each file of a pack.
 * @param {Examination} pack
 * @param {string} natives the directory that the lines link into
 * @returns {string}
 */
function loadLines({ index, lists, custody, loadFile, isVerbatim }, natives) {
  const found = loadFile.split("\r\n");
  const own = custody.events.find(({ subject }) => subject === `urn:uuid:${index.subject}`);
  const named = (name) => (isVerbatim ? name : name.replaceAll(LINE_BREAK, "(R)"));
  let text = "";
  let number = 0;
  for (const { role, folder, files } of lists) {
    for (const { path, size, media_type: mediaType, sha256: digest } of files) {
      number += 1;
      const id = `${index.subject}-${String(number).padStart(6, "0")}`;
      const [, md5] = /^\u00fe([0-9a-f]{32})\u00fe$/.exec(found[number]?.split(SEPARATOR)[11] ?? "") ?? [];
      const isHere = index.natives && !index.erased_files.includes(digest);
      const link = isHere ? (natives + nativePath(folder, path, isVerbatim)).replaceAll("/", "\\") : "";
      text += loadLine([
        id, id, id, own?.signed_by.key ?? "", index.subject, role, named(path), named(path.split("/").at(-1)), String(size),
        named(mediaType), digest, isHere ? (md5 ?? "none") : "", link,
      ]);
    }
  }
  return text;
}

/**
 * @param {string} found the text of a load file
 * @param {string} lines what must follow its header
 */
function checkLoadFile(found, lines) {
  require(provenPart(found) === `\ufeff${loadLine(LOAD_COLUMNS)}${lines}`, "loadfile.dat does not match the manifests");
}
