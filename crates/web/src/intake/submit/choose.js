// The originals: the pasted task request, and the files that are chosen or dropped for each part of the submission.

import { SHOWN, all, appendSome, at, linkButton, messageOf, say, setProblem } from "./dom.js";
import { draft, save, saveFiles, start, stored } from "./draft.js";
import { ask, clearCorrected, element, form, place } from "./service.js";

/** @typedef {[string, File]} Chosen A file with its path. */
/** @typedef {{part: string, name: string, file: File, isPasted?: boolean}} Original */

const PASTED = "request.txt";
const TYPED = "criteria.txt";
/** The text of a document, which is extracted again from each version. */
export const EXTRACTED = /^(prompt|rubric)\/.* \(extracted from \w+\)\.(txt|json)$/;
const UNITS = ["byte", "kilobyte", "megabyte", "gigabyte"];
const LEFT_OUT = ["macos", "windows", "linux", "office", "editor", "ignored"];

const SIZES = UNITS.map((unit) => new Intl.NumberFormat(document.documentElement.lang, { style: "unit", unit, maximumFractionDigits: 1 }));

/** @type {typeof import("./select.js") | undefined} Loaded with the first files. */
let selection;

/**
 * @param {number} bytes
 * @returns {string}
 */
function sizeText(bytes) {
  const unit = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), UNITS.length - 1);
  return SIZES[unit].format(bytes / 1000 ** unit);
}

/**
 * @param {string} message
 * @param {string[]} names
 * @returns {string} The message with the first names; empty without names.
 */
function naming(message, names) {
  const shown = names.slice(0, SHOWN).join(", ").replace(/\p{Cc}/gu, (character) => JSON.stringify(character).slice(1, -1));
  return names.length > 0 ? `${say(message)} ${shown}${names.length > SHOWN ? ", …" : ""}` : "";
}

/**
 * @param {any} entry A dropped file or folder.
 * @returns {Promise<Chosen[]>}
 */
async function filesOf(entry) {
  if (entry.isFile) return [[entry.fullPath.slice(1), await new Promise((resolve, reject) => entry.file(resolve, reject))]];
  const reader = entry.createReader();
  const found = [];
  for (;;) {
    const some = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (some.length === 0) return found.flat();
    for (const inner of some) found.push(await filesOf(inner));
  }
}

class Part {
  /** @type {Map<string, File>} */
  files = new Map();
  /** @type {Map<string, {chosen: Chosen, kind: string, name: string}>} Files that were left out. */
  left = new Map();
  /** @type {string[]} Paths from before a reload whose files could not be kept. */
  lost = [];
  /** @type {string[]} What the last choice replaced or removed. */
  notes = [];
  busy = 0;

  /** @param {HTMLElement} field */
  constructor(field) {
    this.field = field;
    this.name = field.dataset.part ?? "";
    this.chooser = at(`${this.name}-files`);
    for (const [path, file] of stored.parts?.[this.name] ?? []) {
      if (file) this.files.set(path, file);
      else this.lost.push(path);
    }
    for (const chooser of all(field, "[type=file]")) {
      chooser.addEventListener("change", () => {
        /** @type {Chosen[]} */
        const chosen = [...(chooser.files ?? [])].map((file) => [file.webkitRelativePath || file.name, file]);
        // The same file can be chosen again once it has been corrected.
        chooser.value = "";
        this.take(async () => chosen);
      });
    }
    field.addEventListener("drop", ({ dataTransfer }) => {
      const entries = [...(dataTransfer?.items ?? [])].map((item) => item.webkitGetAsEntry()).filter(Boolean);
      if (entries.length > 0) this.take(async () => (await Promise.all(entries.map(filesOf))).flat());
    });
    this.find("[data-do=clear]").addEventListener("click", () => this.remove([...this.files.keys(), ...this.left.keys()]));
    this.find("[data-do=include]").addEventListener("click", () => {
      this.take(async () => this.ignored, false);
      this.chooser.focus();
    });
  }

  /** @param {string} selector */
  find(selector) {
    return all(this.field, selector)[0];
  }

  get ignored() {
    return [...this.left.values()].filter(({ kind }) => kind === "ignored").map(({ chosen }) => chosen);
  }

  /** @returns {Original[]} A chosen folder that has the part's own name is that part's folder. */
  get originals() {
    const folder = this.name === "deliverable" ? "" : `${this.name}/`;
    return [...this.files].map(([path, file]) => ({ part: this.name, name: path.slice(path.startsWith(folder) ? folder.length : 0), file }));
  }

  /**
   * @param {() => Promise<Chosen[]>} read
   * @param {boolean} [isSifted] Whether desktop litter and ignored files are left out.
   */
  async take(read, isSifted = true) {
    this.busy++;
    this.show();
    let problem = "";
    try {
      /** @type {Chosen[]} */
      const chosen = (await read()).map(([path, file]) => [path.normalize("NFC"), file]);
      selection ??= await import(form.dataset.select);
      const { taken, left } = isSifted && selection ? await selection.select(chosen, form.dataset.ignore) : { taken: chosen, left: [] };
      const removed = isSifted ? this.forgetFolders(chosen, taken) : [];
      const replaced = taken.filter(([path, file]) => (this.files.get(path) ?? file).lastModified !== file.lastModified);
      // In an amendment, an original also replaces its copy if that has an anonymized name.
      const copies = taken.map(([path]) => draft.renamed?.[`${this.name}/${path}`]?.slice(this.name === "deliverable" ? 0 : this.name.length + 1) ?? path);
      const superseded = copies.filter((copy, number) => isSifted && copy !== taken[number][0] && this.files.delete(copy));
      for (const [path, file] of taken) {
        this.left.delete(path);
        this.files.set(path, file);
      }
      for (const one of left) this.left.set(one.chosen[0], one);
      this.notes = [naming("submit-replaced", replaced.map(([path]) => path)), naming("submit-superseded", superseded), naming("submit-no-longer-there", removed)];
    } catch (error) {
      problem = messageOf(error);
    }
    this.busy--;
    this.changed(problem);
  }

  /**
   * A folder that is chosen again replaces what was listed of it.
   * @param {Chosen[]} chosen
   * @param {Chosen[]} taken
   * @returns {string[]} The paths that are no longer in it.
   */
  forgetFolders(chosen, taken) {
    const folderOf = (/** @type {string} */ path) => path.slice(0, path.indexOf("/") + 1);
    const folders = new Set(chosen.map(([path]) => folderOf(path)).filter(Boolean));
    const [there, stays] = [new Map(chosen), new Map(taken)];
    const gone = [...this.files.keys(), ...this.left.keys()].filter((path) => folders.has(folderOf(path)) && !stays.has(path));
    for (const path of gone) this.left.delete(path);
    return gone.filter((path) => this.files.delete(path) && !there.has(path));
  }

  /** @param {string[]} paths */
  remove(paths) {
    for (const path of paths) {
      this.files.delete(path);
      this.left.delete(path);
    }
    this.notes = [];
    this.changed();
    this.chooser.focus();
  }

  changed(problem = "") {
    const fits = fitting(originals());
    /** @param {Part} part */
    const record = ({ name, files, lost }) => {
      const kept = [...files].map(([path, file]) => [path, fits.has(file) ? file : null]);
      return [name, files.size > 0 ? kept : lost.map((path) => [path, null])];
    };
    if (this.files.size > 0) this.lost = [];
    stored.parts = Object.fromEntries(parts.map(record));
    stored.tooLarge = originals().filter(({ file, isPasted }) => !isPasted && !fits.has(file)).map(({ part, name, file }) => [part, name, file.size, file.lastModified]);
    this.show(problem);
    saveFiles();
  }

  show(problem = "") {
    const unfit = naming("submit-fault-names", selection?.unlistable(this.originals.map(({ name }) => name)) ?? []);
    const isMissing = this.name === "deliverable" && this.files.size === 0;
    setProblem(this.chooser, this.busy > 0 ? say("submit-fault-busy") : isMissing ? say("submit-fault-files") : unfit);
    this.find(".fault[role=alert]").textContent = problem || unfit;
    const left = [...this.left.values()];
    const leftOut = LEFT_OUT.map((kind) => {
      return naming(`submit-left-${kind}`, [...new Set(left.filter((one) => one.kind === kind).map(({ name }) => name))]);
    });
    const notes = [naming("submit-before", this.lost), ...this.notes, ...leftOut].filter(Boolean);
    this.find("[data-notes]").replaceChildren(...notes.map((note) => element("p", {}, note)));
    this.find("[data-do=include]").hidden = this.ignored.length === 0;
    this.find("[data-do=clear]").hidden = this.files.size < 3;
    this.find(".chosen").replaceChildren();
    appendSome(this.find(".chosen"), [...this.files], ([path, file]) => {
      const remove = linkButton(say("submit-remove"), () => this.remove([path]));
      remove.ariaLabel = `${say("submit-remove")}: ${path}`;
      return element("li", {}, element("bdi", {}, path), element("span", { className: "small" }, sizeText(file.size)), remove);
    });
    if (this.name === "prompt") checkRequest();
    else if (this.name !== "deliverable" && (notes.length + this.files.size > 0 || draft.criteria)) at("extras").setAttribute("open", "");
    clearCorrected();
  }
}

export const parts = all(form, "[data-part]").map((field) => new Part(field));
const [prompt] = parts;

/** @returns {Original[]} Everything that is to be anonymized. */
export function originals() {
  const files = parts.flatMap((part) => part.originals);
  /** @type {(part: string, usual: string, text?: string) => Original[]} */
  const typed = (part, usual, text = "") => {
    const name = files.some((one) => one.part === part && one.name.toLowerCase() === usual) ? `pasted-${usual}` : usual;
    return text.trim() === "" ? [] : [{ part, name, file: new File([text], name, { type: "text/plain", lastModified: 0 }), isPasted: true }];
  };
  // Below a rule, a pasted e-mail is anonymized as plain text, so no line is dropped as a header. Its source must be decoded.
  const isMail = /^\s*([\w-]+:.*\n){3}/.test(draft.request) && !/^content-transfer-encoding:/im.test(draft.request);
  const text = isMail ? `---\n${draft.request}` : draft.request;
  return [...typed("prompt", PASTED, text), ...typed("rubric", TYPED, draft.criteria), ...files];
}

/**
 * @param {{file: {size: number}}[]} files
 * @returns {boolean} Whether the service anonymizes this many files and bytes at once.
 */
function fitsInRequest(files) {
  const bytes = files.reduce((sum, { file }) => sum + file.size, 0);
  return bytes <= Number(form.dataset.searchBytes) && files.length <= Number(form.dataset.searchFiles);
}

/**
 * @param {Original[]} files
 * @returns {Set<File>} Those that this page anonymizes and keeps: the smallest, as far as they fit together.
 */
export function fitting(files) {
  let room = Number(form.dataset.searchBytes);
  const bySize = files.map(({ file }) => file).sort((one, other) => one.size - other.size);
  return new Set(bySize.slice(0, Number(form.dataset.searchFiles)).filter(({ size }) => (room -= size) >= 0));
}

function checkRequest() {
  const isMissing = draft.request.trim() === "" && prompt.files.size === 0;
  setProblem(at("request"), isMissing ? say("submit-fault-request") : "");
}

/**
 * Starts with the files of an earlier version, or of a portal's draft.
 * @param {import("./draft.js").EarlierFile[]} files
 */
function loadEarlier(files) {
  const partOf = (/** @type {{role: string, path: string}} */ { role, path }) => {
    return role === "deliverable" ? role : /^(reference|rubric)\//.exec(path)?.[1] ?? "prompt";
  };
  for (const part of parts) {
    const own = files.filter((file) => partOf(file) === part.name && !(file.role === "request" && EXTRACTED.test(file.path)));
    if (part === prompt && start.earlier) draft.promptFiles = own.flatMap(({ path }) => /^prompt\/(.*)/.exec(path)?.[1] ?? []);
    if (!fitsInRequest(files.map((file) => ({ file })))) part.lost = own.map(({ path }) => path);
    else if (own.length > 0) part.take(() => download(own), false);
  }
}

/**
 * @param {import("./draft.js").EarlierFile[]} files
 * @returns {Promise<Chosen[]>} Without a typed request or rubric, which go back into their fields.
 */
async function download(files) {
  /** @type {Chosen[]} */
  const chosen = [];
  for (const { role, path, type, sha256, url } of files) {
    const content = await (await ask(url ?? place(`files/${sha256}`), { method: "GET" })).blob();
    const field = path === `prompt/${PASTED}` ? "request" : path === `rubric/${TYPED}` && "criteria";
    const text = role === "request" && field ? await content.text() : "";
    const name = role === "request" ? path.replace(/^(prompt|reference|rubric)\//, "") : path;
    // Text in another encoding than UTF-8 stays a file.
    if (field && text !== "" && !text.includes("\ufffd")) at(field).value = draft[field] = text;
    else chosen.push([name, new File([content], name, { type })]);
  }
  return chosen;
}

// A file that is dropped beside the fields would replace the page.
for (const kind of ["dragover", "drop"]) {
  addEventListener(kind, (event) => {
    if (/** @type {DragEvent} */ (event).dataTransfer?.types?.includes("Files") ?? true) event.preventDefault();
  });
}
for (const field of /** @type {const} */ (["request", "criteria"])) {
  at(field).value = draft[field] ?? "";
  at(field).addEventListener("input", () => {
    draft[field] = at(field).value;
    checkRequest();
    save();
  });
}
const given = start.earlier ?? start.handed;
if (given && !stored.parts) loadEarlier(given.files);
for (const part of parts) part.show();
