// Which files of a work tree git ignores. The submit page loads this module when a repository is chosen.

/** @typedef {{base: string, matches: RegExp, isNegative: boolean, isForFolders: boolean}} IgnoreRule */

/**
 * @param {string} text A file in the format of gitignore(5).
 * @param {string} base The folder that its patterns start from, with its slash.
 * @param {string} flags
 * @returns {IgnoreRule[]}
 */
function ignoreRules(text, base, flags) {
  const piece = (token) => {
    if (token === "**/") return "(?:.*/)?";
    if (token === "/**") return "/.+";
    if (token[0] === "*") return "[^/]*";
    if (token === "?") return "[^/]";
    if (token[0] === "[" && token.length > 1) return `(?!/)${token.replace(/^\[!/, "[^")}`;
    return token.at(-1).replace(/[\\^$.*+?()[\]{}|]/, "\\$&");
  };
  return text.normalize("NFC").split(/\r?\n/).flatMap((line) => {
    const [, not, pattern, slash] = /^(!?)(.*?)(\/?)(?<!\\) *$/s.exec(line) ?? [];
    if (!pattern || line.startsWith("#")) return [];
    const body = pattern.replace(/^\//, "").replace(/(?<=^|\/)\*\*\/|\/\*\*$|\*+|\\.|\[[^\]]+\]|./gs, piece);
    try {
      const matches = new RegExp(`${pattern.includes("/") ? "^" : "(?:^|/)"}${body}$`, flags);
      return [{ base, matches, isNegative: not === "!", isForFolders: slash === "/" }];
    } catch {
      // Git, too, matches nothing with a malformed pattern.
      return [];
    }
  });
}

/**
 * @param {Uint8Array} index A file in the format of gitformat-index(5).
 * @param {number} idBytes The length of an object ID.
 * @returns {string[]} The paths in it.
 */
function trackedIn(index, idBytes) {
  const [HEAD_BYTES, STAT_BYTES, EXTENDED] = [12, 40, 0x40];
  const view = new DataView(index.buffer);
  const [version, count] = [view.getUint32(4), view.getUint32(8)];
  const paths = [];
  for (let start = HEAD_BYTES, name = []; paths.length < count; ) {
    let next = start + STAT_BYTES + idBytes;
    next += view.getUint8(next) & EXTENDED ? 4 : 2;
    // Version 4 says how many bytes at the end of the previous name do not belong to this one.
    let dropped = version < 4 ? name.length : index[next] & 0x7f;
    while (version >= 4 && index[next++] & 0x80) dropped = (dropped + 1) * 128 + (index[next] & 0x7f);
    const end = index.indexOf(0, next);
    if (end < 0) throw new RangeError("the Git index is truncated");
    name = [...name.slice(0, name.length - dropped), ...index.subarray(next, end)];
    paths.push(new TextDecoder().decode(Uint8Array.from(name)).normalize("NFC"));
    start = version < 4 ? start + (Math.floor((end - start) / 8) + 1) * 8 : end + 1;
  }
  return paths;
}

/**
 * @param {Map<string, File>} files
 * @param {string} root The folder of a work tree, with its slash.
 * @param {(path: string) => string[]} stepsTo The folders above a path, then the path itself.
 * @returns {Promise<(path: string) => string | undefined>} For a path below it, the outermost step that git ignores.
 */
export async function ignoredBy(files, root, stepsTo) {
  const text = async (path) => (await files.get(path)?.text()) ?? "";
  const config = await text(`${root}.git/config`);
  const flags = /^\s*ignorecase\s*=\s*true/im.test(config) ? "si" : "s";
  const idBytes = /^\s*objectformat\s*=\s*sha256/im.test(config) ? 32 : 20;
  const rules = new Map([[root, ignoreRules(await text(`${root}.git/info/exclude`), root, flags)]]);
  const tracked = new Set();
  for (const [path, file] of files) {
    if (path.startsWith(root) && path.endsWith("/.gitignore")) {
      const base = path.slice(0, -".gitignore".length);
      rules.set(base, [...(rules.get(base) ?? []), ...ignoreRules(await file.text(), base, flags)]);
    } else if (path === `${root}.git/index` || path.startsWith(`${root}.git/sharedindex.`)) {
      const paths = trackedIn(new Uint8Array(await file.arrayBuffer()), idBytes);
      for (const step of paths.flatMap(stepsTo)) tracked.add(root + step.replace(/\/$/, ""));
    }
  }
  const isMatched = (step, above) => {
    const [name, isFolder] = [step.replace(/\/$/, ""), step.endsWith("/")];
    const applies = (rule) => (isFolder || !rule.isForFolders) && rule.matches.test(name.slice(rule.base.length));
    return above.flatMap((folder) => rules.get(folder) ?? []).findLast(applies)?.isNegative === false;
  };
  return (path) => {
    if (path.startsWith(`${root}.git/`)) return undefined;
    const steps = stepsTo(path);
    const first = steps.findIndex((step, at) => step.length > root.length && isMatched(step, steps.slice(0, at)));
    return first < 0 ? undefined : steps.slice(first).find((step) => !tracked.has(step.replace(/\/$/, "")));
  };
}
