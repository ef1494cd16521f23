// Files of both sides: chosen or dropped here, while their digests are taken beside the page.

const NAMES_SHOWN = 20;
const SALT_BYTES = 32;

const trusted = window.trustedTypes?.createPolicy("worker", { createScriptURL: () => form.dataset.worker });
const start = () => new Worker(trusted?.createScriptURL("") ?? form.dataset.worker, { type: "module" });
// Two, since the digest of a large file keeps one of them busy.
const workers = [start(), start()];
let tasks = 0;
/** @typedef {import("./select.js").Chosen} Chosen */
/** @type {typeof import("./select.js") | null} Loaded with the first files. */
let selection = null;

// Has something done beside the page; `told` hears how much of it is.
function beside(worker, act, what, told) {
  const number = tasks++;
  return new Promise((resolve, reject) => {
    const hear = ({ data }) => {
      if (data.number !== number) return;
      if (data.done !== undefined) return told(data.done);
      worker.removeEventListener("message", hear);
      if (data.problem === undefined) resolve(data.result);
      else reject(new Fault(data.problem));
    };
    worker.addEventListener("message", hear);
    worker.postMessage({ number, act, what });
  });
}

function* eachOf(files) {
  yield* files.entries();
}

// The digests of files, in their order. Whichever worker is done takes the next file.
async function digestsOf(files, told) {
  const digests = new Array(files.length);
  // A file that cannot be read ends this for both: leaving a loop closes its generator.
  const waiting = eachOf(files);
  const work = async (worker) => {
    for (const [number, file] of waiting) digests[number] = await beside(worker, "digest", { file }, told);
  };
  await Promise.all(workers.map(work));
  return digests;
}

// Says what is wrong with a field besides its form; an empty text takes it back.
function object(field, words) {
  field.dataset.form ??= field.dataset.unfit ?? "";
  field.dataset.unfit = words || field.dataset.form;
  field.setCustomValidity(words);
}

const UNITS = ["byte", "kilobyte", "megabyte", "gigabyte"];

function sizeText(bytes) {
  const unit = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), UNITS.length - 1);
  const form = { style: "unit", unit: UNITS[unit], maximumFractionDigits: 1 };
  return new Intl.NumberFormat(document.documentElement.lang, form).format(bytes / 1000 ** unit);
}

// The first of many names.
function someOf(names) {
  const some = names.slice(0, NAMES_SHOWN);
  return some.length < names.length ? [...some, "…"] : some;
}

/**
 * @param {string} name
 * @returns {string} The same with its control characters made visible.
 */
function printable(name) {
  return name.replace(/\p{Cc}/gu, (character) => JSON.stringify(character).slice(1, -1));
}

/**
 * @param {string} words
 * @param {string[]} names
 * @returns {string[]} One line of the words and the names; none without names.
 */
function named(words, names) {
  return names.length > 0 ? [`${words} ${someOf(names).map(printable).join(", ")}`] : [];
}

class Side {
  constructor(field) {
    this.field = field;
    this.role = field.dataset.role;
    this.chooser = field.querySelector("input[multiple]");
    this.fault = field.querySelector(".fault[role=alert]");
    // By path: the file, its digest and its salt.
    this.files = new Map();
    // By path: the digest of what was here when the page was left, or the work handed in.
    this.before = new Map(before.files[this.role]);
    // By path: the files that were left out, and why.
    this.left = new Map();
    this.busy = 0;
    this.listed = null;
    this.show();
  }

  get bytes() {
    return [...this.files.values()].reduce((sum, { file }) => sum + file.size, 0);
  }

  // What has to be chosen once the page was left.
  get known() {
    const chosen = [...this.files].map(([path, { digest }]) => [path, digest]);
    return chosen.length > 0 ? chosen : [...this.before];
  }

  // Names of what is not as it was before.
  get other() {
    const isOther = ([path, { digest }]) => this.before.get(path) !== digest;
    return [...this.files].filter(isOther).map(([path]) => path);
  }

  get missing() {
    return [...this.before.keys()].filter((path) => !this.files.has(path));
  }

  get isAsBefore() {
    return this.busy === 0 && this.files.size > 0 && [...this.other, ...this.missing].length === 0;
  }

  async take(chosen, { isWithIgnored = false } = {}) {
    if (chosen.length === 0) return;
    const progress = this.field.querySelector("progress");
    this.busy++;
    this.show();
    this.fault.textContent = "";
    progress.hidden = false;
    progress.value = 0;
    try {
      selection ??= await import(form.dataset.select);
      const all = chosen.map(([path, file]) => [path.normalize("NFC"), file]);
      const sorted = isWithIgnored ? { taken: all, left: [] } : await selection.select(all, form.dataset.ignore);
      const { taken: found, left } = sorted;
      progress.max = found.reduce((sum, [, file]) => sum + file.size, 1);
      const files = found.map(([, file]) => file);
      const digests = await digestsOf(files, (done) => (progress.value += done));
      const removed = isWithIgnored ? [] : this.forgetFolders(all, found);
      for (const [path] of found) this.left.delete(path);
      for (const one of left) this.left.set(one.chosen[0], one);
      this.add(found.map(([path, file], number) => [path, file, digests[number]]), removed);
    } catch {
      this.fault.textContent = this.chooser.dataset.gone;
    }
    this.busy--;
    progress.hidden = this.busy === 0;
    this.changed();
  }

  /**
   * A folder that is chosen again replaces what was listed of it.
   * @param {Chosen[]} chosen
   * @param {Chosen[]} taken
   * @returns {string[]} The paths that are no longer in it.
   */
  forgetFolders(chosen, taken) {
    const folderOf = (path) => path.slice(0, path.indexOf("/") + 1);
    const folders = new Set(chosen.map(([path]) => folderOf(path)).filter(Boolean));
    const [there, stays] = [new Map(chosen), new Map(taken)];
    const gone = [...this.files.keys(), ...this.left.keys()].filter((it) => folders.has(folderOf(it)) && !stays.has(it));
    for (const path of gone) this.left.delete(path);
    return gone.filter((path) => this.files.delete(path) && !there.has(path));
  }

  /** @returns {Chosen[]} */
  get ignored() {
    return [...this.left.values()].filter(({ kind }) => kind === "ignored").map(({ chosen }) => chosen);
  }

  // Adds files, and says which of them took the place of others, and which were removed.
  add(found, removed) {
    const replaced = new Set();
    for (const [path, file, digest] of found) {
      const earlier = this.files.get(path);
      if (earlier !== undefined && earlier.digest !== digest) replaced.add(path);
      const salt = base64url(crypto.getRandomValues(new Uint8Array(SALT_BYTES)));
      this.files.set(path, { file, digest, salt });
    }
    const told = this.field.querySelector("[data-replaced]");
    const lines = [[told.dataset.replaced, [...replaced]], [told.dataset.removed, removed]];
    told.textContent = lines.flatMap(([words, names]) => named(words, names)).join(" · ");
  }

  async drop(entries) {
    try {
      const found = await Promise.all(entries.map(filesOf));
      await this.take(found.flat());
    } catch {
      this.fault.textContent = this.chooser.dataset.gone;
    }
  }

  clear() {
    this.files.clear();
    this.left.clear();
    this.fault.textContent = "";
    this.changed();
  }

  changed() {
    this.listed = null;
    this.show();
    forgetSearch();
    // The same files need no second search.
    const isSearched = before.report !== null && sides.every((side) => side.isAsBefore);
    if (isSearched) searching(() => takeReport(before.report));
    else keepFiles();
  }

  show() {
    const { none, busy } = this.chooser.dataset;
    const [unfit = ""] = named(this.chooser.dataset.names, selection?.unlistable([...this.files.keys()]) ?? []);
    object(this.chooser, this.busy > 0 ? busy : this.files.size === 0 ? none : unfit);
    this.fault.textContent ||= unfit;
    this.showLeftOut();
    const chosen = this.field.querySelector(".chosen");
    chosen.hidden = this.files.size === 0;
    chosen.querySelector("[data-count]").textContent = this.files.size;
    chosen.querySelector("[data-size]").textContent = sizeText(this.bytes);
    const names = someOf([...this.files.keys()]);
    chosen.querySelector("ul").replaceChildren(...names.map((path) => element("li", {}, path)));
    this.compare();
  }

  /** Says what was left out, and why. */
  showLeftOut() {
    const told = this.field.querySelector("[data-ignored]");
    const left = [...this.left.values()];
    const namesOf = (kind) => [...new Set(left.filter((one) => one.kind === kind).map(({ name }) => name))];
    const lines = Object.entries(told.dataset).flatMap(([kind, words]) => named(words, namesOf(kind)));
    told.replaceChildren(...lines.map((line) => element("p", {}, line)));
    this.field.querySelector("[data-do=include]").hidden = this.ignored.length === 0;
  }

  // Says how the files compare with those that were here before.
  compare() {
    if (this.before.size === 0) return;
    const told = this.field.querySelector("[data-same]");
    const { again, same, absent, differs } = told.dataset;
    const lines = [...named(differs, this.other), ...named(this.files.size > 0 ? absent : again, this.missing)];
    told.textContent = this.isAsBefore ? same : lines.join(" · ");
  }

  // The list that will be signed. It stays the same while the files do.
  list() {
    const record = ([path, { file, digest, salt }]) => {
      const type = file.type.split(";")[0].trim() || "application/octet-stream";
      return { path, size: file.size, media_type: type, sha256: digest, salt };
    };
    this.listed ??= beside(workers[0], "list", { role: this.role, files: [...this.files].map(record) });
    return this.listed;
  }
}

// Everything that was dropped, folders with all that is in them.
async function filesOf(entry) {
  if (entry.isFile) {
    const file = await new Promise((resolve, reject) => entry.file(resolve, reject));
    return [[entry.fullPath.slice(1), file]];
  }
  const reader = entry.createReader();
  const found = [];
  for (;;) {
    const some = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (some.length === 0) return found.flat();
    for (const inner of some) found.push(await filesOf(inner));
  }
}

// Beside the places for it, a dropped file would take the place of this page.
for (const kind of ["dragover", "drop"]) addEventListener(kind, (event) => event.preventDefault());

const sides = [...form.querySelectorAll("[data-role]")].map((field) => new Side(field));

for (const side of sides) {
  for (const chooser of side.field.querySelectorAll("input[type=file]")) {
    // The same file can be chosen again once it was corrected.
    chooser.addEventListener("click", () => (chooser.value = ""));
    chooser.addEventListener("change", () =>
      side.take([...chooser.files].map((file) => [file.webkitRelativePath || file.name, file])),
    );
  }
  side.field.querySelector("[data-do=clear]").addEventListener("click", () => side.clear());
  side.field.querySelector("[data-do=include]").addEventListener("click", () => {
    side.take(side.ignored, { isWithIgnored: true });
    side.chooser.focus();
  });
  side.field.addEventListener("drop", (event) => {
    side.drop([...event.dataTransfer.items].map((item) => item.webkitGetAsEntry()).filter(Boolean));
  });
}
