// Files that the command-line tool has anonymized and scanned. They are submitted as they are, with its report.

import { originals } from "./choose.js";
import { at, say } from "./dom.js";
import { hashed, listsOf } from "./hash.js";
import { inputs, keyOf, roleOf, title } from "./state.js";

/**
 * @param {File} reportFile From `attestry scrub --report`.
 * @returns {Promise<import("./state.js").Prepared>}
 */
export async function takeReport(reportFile) {
  const [chosen, sent, report] = [originals(), inputs(), await reportFile.text()];
  if (chosen.some(({ isPasted }) => isPasted)) throw new Error(say("submit-report-pasted"));
  let scanned, denyListDigest;
  try {
    const parsed = JSON.parse(report);
    if (![parsed.findings, parsed.notRead].every(Array.isArray)) throw new TypeError();
    scanned = new Set(parsed.inputs.map((/** @type {any} */ { name, sha256 }) => `${sha256} ${name}`));
    denyListDigest = parsed.denyListDigest;
  } catch {
    throw new Error(say("submit-report-other"));
  }
  if (denyListDigest !== undefined) throw new Error(say("submit-report-words"));
  let [done, total] = [0, 1];
  for (const { file } of chosen) total += file.size;
  const hasParts = chosen.some(({ part }) => part === "reference" || part === "rubric");
  const files = (await hashed(chosen, (bytes) => at("anonymize-progress").setAttribute("value", `${(done += bytes) / total}`))).map((one) => {
    // As in `attestry submit`, a task request without reference files or a rubric needs no folder.
    const paths = one.part === "deliverable" ? [one.name] : hasParts ? [keyOf(one)] : [keyOf(one), one.name];
    const path = paths.find((candidate) => scanned.has(`${one.digest} ${candidate}`));
    if (path === undefined) throw new Error(say("submit-report-other"));
    return { role: roleOf(one.part), path, file: one.file, digest: one.digest, salt: one.salt };
  });
  // The service scans only the listed files, and would take a report on more files for a false one.
  if (new Set(files.map(({ digest, path }) => `${digest} ${path}`)).size !== scanned.size) throw new Error(say("submit-report-other"));
  const nothing = { removals: { removed: [], cleaned: [] }, kept: {}, settled: [], values: {}, refused: [], notes: [] };
  return { ...nothing, inputs: sent, decisions: null, title: title(), files, lists: await listsOf(files), report };
}
