// The files of a release in a ZIP archive, as downloaded or as zipped again. Large files are read as streams.

/// <reference path="bytes.js" />
/// <reference path="digest.js" />
/// <reference path="sha256.js" />
/// <reference path="zip.js" />
/// <reference path="tables.d.ts" />
/* global LITTER_NAMES, STORED, Sha256, concat, fail, hex, locateEntries, require, sha256, utf8 */
/* exported ReleaseArchive, storedName */

// Larger files are hashed in pieces, which is slower.
const BUFFERED_MAX = 64 << 20;
// What notebooks, linters, editors and network file systems leave. No tool executes any of it.
const TOOL_LEFTOVERS = [".ipynb_checkpoints", ".virtual_documents", ".~*.ipynb", ".pytest_cache", ".mypy_cache", ".ruff_cache",
  ".rhistory", "*~", "#*#", ".nfs0*", ".fuse_hidden*"];
const RESERVED_NAME = /^(\.git(attributes|ignore)?$|git~1$|(con|prn|aux|nul|conin\$|conout\$|(com|lpt)[0-9¹²³]) *(\.|$))/i;

/**
 * @param {{name: string}} entry
 * @returns {string} its path, whichever separator the archiver used
 */
function entryPath({ name }) {
  return name.split(/[/\\]/).filter((part) => part !== ".").join("/");
}

/**
 * @param {string} path
 * @returns {boolean} whether a desktop, an editor or an everyday tool created it
 */
function isLitter(path) {
  return path.toLowerCase().split("/").some((name) => [...LITTER_NAMES, ...TOOL_LEFTOVERS].some((pattern) => {
    const [start, end] = pattern.split("*");
    return end === undefined ? name === start : name.startsWith(start) && name.slice(start.length).endsWith(end);
  }));
}

/**
 * @param {{name: string}[]} entries
 * @returns {?string} the folder that holds a release, with its final slash; null if there is none
 */
function releaseRoot(entries) {
  const lists = entries.map(entryPath).filter((path) => /(^|\/)members\.jsonl$/.test(path) && !isLitter(path));
  return lists.sort((a, b) => a.length - b.length)[0]?.slice(0, -"members.jsonl".length) ?? null;
}

/**
 * @param {string} name one part of a path
 * @returns {string} the name, percent-encoded where git or Windows would mishandle it
 */
function storedName(name) {
  const encode = (/** @type {string} */ letter) => `%${hex(utf8(letter)).toUpperCase()}`;
  let stored = name.replace(/["*:<>?|]|%(?=[0-9a-f]{2})|[. ]$/gi, encode);
  if (RESERVED_NAME.test(name)) stored = stored.replace(/^./, encode);
  return utf8(stored).length > 255 ? name : stored;
}

class ReleaseArchive {
  /** @type {Map<string, any>} by path within the release; paths outside it begin with a slash */
  entries = new Map();
  /** @type {Set<string>} paths that nothing has read yet */
  unread = new Set();

  /** @param {Blob} file */
  constructor(file) {
    this.file = file;
  }

  async open() {
    const entries = await locateEntries(this.file);
    const root = releaseRoot(entries) ?? "";
    for (const entry of entries) {
      const whole = entryPath(entry);
      if (whole === "" || whole.endsWith("/")) continue;
      require(whole.split("/").every((part) => part !== "" && part !== ".."), `${whole} leads out of the archive`);
      const path = whole.startsWith(root) ? whole.slice(root.length) : `/${whole}`;
      require(!this.entries.has(path), `the archive contains ${path} twice`);
      this.entries.set(path, entry);
      this.unread.add(path);
    }
    this.composeNames();
  }

  // A Mac may decompose the accents in a name. The released name stands for it, unless several names have that form.
  composeNames() {
    /** @type {Map<string, string[]>} */
    const forms = new Map();
    for (const path of this.entries.keys()) forms.set(path.normalize(), [...(forms.get(path.normalize()) ?? []), path]);
    for (const [composed, [path, ...others]] of forms) {
      if (path === composed || others.length > 0) continue;
      this.entries.set(composed, this.entries.get(path)).delete(path);
      this.unread.add(composed).delete(path);
    }
  }

  /**
   * @param {string} path
   * @returns {any} its entry, which must exist
   */
  entry(path) {
    if (this.entries.has(path)) return this.entries.get(path);
    const fold = (/** @type {string} */ name) => name.toLowerCase().normalize();
    const isRenamed = [...this.unread].some((other) => fold(other) === fold(path));
    return fail(isRenamed ? `a file system changed the case or the accents in the name of ${path}` : `${path} is missing`);
  }

  /**
   * @param {string} path
   * @returns {AsyncGenerator<Uint8Array>}
   */
  async *pieces(path) {
    const { data, packed, method, size } = this.entry(path);
    this.unread.delete(path);
    const stored = this.file.slice(data, data + packed).stream();
    const reader = (method === STORED ? stored : stored.pipeThrough(new DecompressionStream("deflate-raw"))).getReader();
    let length = 0;
    try {
      for (;;) {
        const piece = (await reader.read().catch(() => fail(`${path} cannot be read from the archive`)))?.value;
        if (piece === undefined || (length += piece.length) > size) break;
        yield piece;
      }
    } finally {
      await reader.cancel().catch(() => {});
    }
    require(length === size, `${path} does not match the size in the archive's directory`);
  }

  /**
   * @param {string} path
   * @param {number} limit in bytes
   * @returns {Promise<Uint8Array>}
   */
  async read(path, limit) {
    const { size } = this.entry(path);
    require(size <= limit, `${path} has more than ${limit} bytes`);
    const bytes = new Uint8Array(size);
    let at = 0;
    for await (const piece of this.pieces(path)) {
      bytes.set(piece, at);
      at += piece.length;
    }
    return bytes;
  }

  /**
   * @param {string} path
   * @returns {Promise<string>} its SHA-256
   */
  async digest(path) {
    if (this.entry(path).size <= BUFFERED_MAX) return hex(await sha256(await this.read(path, BUFFERED_MAX)));
    const hasher = new Sha256();
    for await (const piece of this.pieces(path)) hasher.update(piece);
    return hex(hasher.finish());
  }

  /**
   * @param {string} path
   * @returns {AsyncGenerator<Uint8Array>} its lines, without line feeds
   */
  async *lines(path) {
    /** @type {Uint8Array[]} */
    const begun = [];
    let length = 0;
    for await (let piece of this.pieces(path)) {
      for (let end; (end = piece.indexOf(10)) >= 0; piece = piece.subarray(end + 1)) {
        const line = concat(...begun.splice(0), piece.subarray(0, end));
        require(line.at(-1) !== 13, `the line endings of ${path} were converted`);
        length = 0;
        yield line;
      }
      begun.push(piece);
      length += piece.length;
      require(length <= BUFFERED_MAX, `${path} has a line that is too long for this page; use attestry verify`);
    }
    require(length === 0, `${path} is truncated`);
  }
}
