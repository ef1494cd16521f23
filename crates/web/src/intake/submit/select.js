// Which of the chosen files are left out, as in `attestry submit`: desktop litter, and what a git repository ignores.
// The submit page loads this module when files are chosen. It is served with `LITTER` before it: names in lower case,
// where `*` stands for any text, each with its kind.

/** @typedef {[string, File]} Chosen A file with its path. */

/**
 * @param {string} name
 * @returns {string | undefined} The kind of litter that a file or folder of this name is.
 */
function litterOf(name) {
  const lower = name.toLowerCase();
  const matches = ([pattern]) => {
    const [start, end] = pattern.split("*");
    return end === undefined ? lower === start : lower.startsWith(start) && lower.slice(start.length).endsWith(end);
  };
  return LITTER.find(matches)?.[1];
}

/**
 * @param {string} path
 * @returns {string[]} The folders above it, each with its slash and outermost first, then the path itself.
 */
function stepsTo(path) {
  return [...[...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index + 1)), path];
}

/**
 * @param {Chosen[]} found
 * @param {string} ignoreModule The address of ignore.js.
 * @returns {Promise<{taken: Chosen[], left: {chosen: Chosen, kind: string, name: string}[]}>}
 *   `name` is the path of what is left out, or of the folder that it is left out with.
 */
export async function select(found, ignoreModule) {
  const files = new Map(found);
  const repositories = new Map();
  for (const path of files.keys()) {
    const root = path.slice(0, -".git/HEAD".length);
    if (!path.endsWith("/.git/HEAD")) continue;
    const { ignoredBy } = await import(ignoreModule);
    repositories.set(root, await ignoredBy(files, root, stepsTo));
  }
  const [taken, left] = [[], []];
  for (const chosen of found) {
    const steps = stepsTo(chosen[0]);
    const kindOf = (step) => litterOf(step.replace(/\/$/, "").split("/").pop());
    const litter = steps.find(kindOf);
    // A repository inside another has its own rules; the outer one can only ignore it as a whole.
    const roots = steps.filter((step) => repositories.has(step));
    const ignored = roots.map((root, at) => repositories.get(root)(roots[at + 1] ?? chosen[0])).find(Boolean);
    if (litter) left.push({ chosen, kind: kindOf(litter), name: litter });
    else if (ignored) left.push({ chosen, kind: "ignored", name: ignored });
    else taken.push(chosen);
  }
  return { taken, left };
}

/**
 * @param {string[]} paths
 * @returns {string[]} Those that no manifest can list: for a character in them, or because they differ only in case.
 */
export function unlistable(paths) {
  const folded = (path) => path.toUpperCase().toLowerCase();
  const counts = new Map();
  for (const path of paths.map(folded)) counts.set(path, (counts.get(path) ?? 0) + 1);
  const folders = new Set([...counts.keys()].flatMap((path) => stepsTo(path).slice(0, -1)));
  const collides = (path) => counts.get(path) > 1 || folders.has(`${path}/`);
  return paths.filter((path) => /[\p{Cc}\\]|^[a-z]:/iu.test(path) || collides(folded(path)));
}
