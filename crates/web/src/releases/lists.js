// Makes copies of a release's lists without the submissions that are to be deleted. The files stay on the device.

const LISTS = ["tasks.jsonl", "files.jsonl", "openings.jsonl", "SHA256SUMS"];

const input = /** @type {HTMLInputElement} */ (document.getElementById("lists"));
const deleted = new Set(input.dataset.submissions?.trim().split(" "));
/** @type {Map<string, (string | Node)[]>} */
const results = new Map();

/**
 * The submission that a line describes. The text of a task may mention others.
 * @param {string} line
 * @returns {string}
 */
function submissionOf(line) {
  const record = line.startsWith("{") ? JSON.parse(line) : { path: line };
  return record.task_id ?? record.submission ?? /submissions\/([0-9a-f-]{36})\//u.exec(record.path)?.[1] ?? "";
}

/**
 * @param {File} file
 * @returns {Promise<?Blob>} null if no line has to go.
 */
async function withoutDeleted(file) {
  const reader = file.stream().pipeThrough(new TextDecoderStream("utf-8", { fatal: true })).getReader();
  const parts = [];
  let rest = "";
  let hasChanged = false;
  for (let isDone = false; !isDone; ) {
    const { done, value = "" } = await reader.read();
    isDone = done;
    const text = rest + value;
    const end = done ? text.length : text.lastIndexOf("\n") + 1;
    const lines = text.slice(0, end).match(/[^\n]*\n|[^\n]+/gu) ?? [];
    const kept = lines.filter((line) => !deleted.has(submissionOf(line)));
    hasChanged ||= kept.length < lines.length;
    parts.push(new Blob(kept));
    rest = text.slice(end);
  }
  return hasChanged ? new Blob(parts, { type: "application/octet-stream" }) : null;
}

/**
 * @param {File} file
 * @returns {Promise<(string | Node)[]>}
 */
async function resultFor(file) {
  const { other, clean, unreadable, save } = input.dataset;
  if (!LISTS.includes(file.name)) return [`${file.name} ${other}`];
  const copy = await withoutDeleted(file).catch(() => undefined);
  if (!copy) return [`${file.name} ${copy === null ? clean : unreadable}`];
  return [Object.assign(document.createElement("a"), { href: URL.createObjectURL(copy), download: file.name, textContent: `${save}: ${file.name}` })];
}

input.addEventListener("change", async () => {
  for (const file of [...(input.files ?? [])]) results.set(file.name, await resultFor(file));
  const items = [...new Set([...LISTS, ...results.keys()])].map((name) => {
    const item = document.createElement("li");
    item.append(...(results.get(name) ?? [`${name} ${input.dataset.missing}`]));
    return item;
  });
  document.getElementById("new-lists")?.replaceChildren(...items);
});

export {};
