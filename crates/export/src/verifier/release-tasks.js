// Derives each row of tasks.jsonl from the verified files and facts, as `attestry-task` does, and compares them.

/// <reference path="bytes.js" />
/// <reference path="release-archive.js" />
/// <reference path="release.js" />
/* global hasMembers, jsonOf, require, textOf, utf8 */
/* exported checkTasks */

const TASK_TEXT_MAX = 256 << 10;
// In a longer file, rows may have been moved to the top.
const TASKS_SORTED_MAX = 32 << 10;
const TEXT_FILE = /\.(eml|txt|text|md|markdown)$/i;
const TITLE_COLUMNS = ["sector", "occupation_title", "occupation_scheme"];
const TEXT_COLUMNS = ["prompt", "prompt_files", "reference_files", "rubric_pretty", "rubric_json"];

/**
 * @param {ReleasedFile[]} files
 * @returns {ReleasedFile | undefined} in a request without a prompt folder, the file that most likely has the instruction
 */
function unmarkedInstruction(files) {
  if (files.some(({ path }) => path.startsWith("prompt/"))) return undefined;
  const rank = (/** @type {ReleasedFile} */ { path }) =>
    (/(\.eml|(prompt|request|task|brief|instruction|assignment)[^/]*)$/i.test(path) ? 0 : 2e4) +
    (TEXT_FILE.test(path) ? 0 : 1e4) + path.split("/").length;
  return files
    .filter(({ path }) => !/^(reference|rubric)\//.test(path) && (TEXT_FILE.test(path) || /\.(docx?|pdf|odt|rtf|msg|html)$/i.test(path)))
    .sort((a, b) => rank(a) - rank(b))[0];
}

/**
 * @param {ReleaseArchive} archive
 * @param {ReleasedFile} file
 * @returns {Promise<?string>} empty if it has no usable text; null for an e-mail or an encoding other than UTF-8
 */
async function taskText(archive, { path, place, size }) {
  if (/\.eml$/i.test(path)) return null;
  if (size > TASK_TEXT_MAX) return "";
  const bytes = await archive.read(place, size);
  let text;
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(bytes).replace(/^\ufeff+/, "").replaceAll("\r\n", "\n");
  } catch {
    return null;
  }
  return text.includes("\0") ? "" : (/\P{White_Space}(.*\P{White_Space})?/su.exec(text)?.[0] ?? "");
}

/**
 * @param {ReleaseArchive} archive
 * @param {ReleasedFile[]} files the request
 * @returns {Promise<?object>} the text columns; null if this page cannot read one of their sources
 */
async function textColumns(archive, files) {
  const instruction = unmarkedInstruction(files);
  /** @type {Record<string, any>} */
  const row = { prompt: null, prompt_files: [], reference_files: [], rubric_pretty: null, rubric_json: null };
  for (const file of files) {
    const { path, place } = file;
    const isRubric = path.startsWith("rubric/");
    let column = "";
    if (isRubric && (TEXT_FILE.test(path) || /\.csv$/i.test(path))) column = "rubric_pretty";
    else if (isRubric && /\.json$/i.test(path) && row.rubric_json === null) column = "rubric_json";
    else if ((path.startsWith("prompt/") || file === instruction) && TEXT_FILE.test(path)) column = "prompt";
    const text = column && (await taskText(archive, file));
    if (text === null) return null;
    const isUsed = text !== "" && (row[column] === null || utf8(row[column] + text).length < TASK_TEXT_MAX);
    if (isUsed) row[column] = row[column] === null ? text : `${row[column]}\n\n${text}`;
    if (!isRubric) row[isUsed ? "prompt_files" : "reference_files"].push(place);
  }
  row.prompt ??= "Complete the task that the reference files describe.";
  return row;
}

/**
 * @param {ReleaseArchive} archive
 * @param {Map<string, ReleasedMember>} members
 * @returns {Promise<number>} how many tasks have texts that were not compared
 */
async function checkTasks(archive, members) {
  const name = "tasks.jsonl";
  const due = new Map(members);
  const places = (/** @type {ReleasedFile[]} */ files) => files.map(({ place }) => place);
  // Lists hold paths, which may be in either Unicode form.
  const comparable = (/** @type {unknown} */ value) => (Array.isArray(value) ? JSON.stringify(value).normalize() : JSON.stringify(value));
  let [uncompared, previous] = [0, ""];
  for await (const line of archive.lines(name)) {
    const row = jsonOf(line, name);
    const id = row?.submission;
    const isInOrder = previous < id || archive.entry(name).size > TASKS_SORTED_MAX;
    require(due.delete(id) && isInOrder, `${name} has a row that was added or moved`);
    previous = id;
    const { request, deliverable, effort, purposes } = /** @type {ReleasedMember} */ (members.get(id));
    const expected = {
      submission: id,
      request: places(request),
      deliverable: places(deliverable),
      occupation: effort?.occupation ?? null,
      hours: effort ? Math.round(effort.minutes / 0.6) / 100 : null,
    };
    const skipped = [];
    // Version 0.1.0 wrote only the columns above.
    if ("task_id" in row) {
      const texts = await textColumns(archive, request);
      const rubrics = places(request.filter(({ path }) => path.startsWith("rubric/")));
      Object.assign(expected, texts, { task_id: id, permitted_purposes: purposes, deliverable_files: expected.deliverable, rubric_files: rubrics });
      skipped.push(...TITLE_COLUMNS, ...(texts === null ? TEXT_COLUMNS : []));
      if (texts === null) uncompared++;
    }
    const isSame = textOf(line, name)?.startsWith('{"submission":"') && hasMembers(row, [...Object.keys(expected), ...skipped]) &&
      Object.entries(expected).every(([column, value]) => comparable(row[column]) === comparable(value));
    require(isSame, `${name} does not match the files and attestations of submission ${id}`);
  }
  require(due.size === 0, `${name} lacks the row of submission ${[...due.keys()][0]}`);
  return uncompared;
}
