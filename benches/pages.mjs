// What the pages cost in a browser, in a demonstration that this starts and ends: their weight, the timeline of a
// submission, the digests of a folder. The method stands in docs/reference/benchmarks.md.
//
// node benches/pages.mjs [pages] [timeline] [folder] [lists] [--json] [--program FILE]
//                        [--rounds N] [--events N] [--mib N] [--files N] [--submissions N] [--filled DIR]

import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { availableParallelism, cpus, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";

import { Browser, ended, started } from "./browser.mjs";

const MIB = 2 ** 20;
const PARTS = ["pages", "timeline", "folder", "lists"];
// Kinds of pages that are opened at most.
const PAGES_MAX = 150;
// Long tasks are told a little after they end.
const SETTLE_MS = 60;
// No pages, or none of ours.
const NO_PAGE = /^\/(api|docs|demo\/sample|checkpoint|verify\.html|sign-in)(\/|$)|^\/cases\/[^/]+\/files\//;
// Pages without a link to them.
const UNLINKED = ["/sign-in?anew=yes", "/enroll", "/replace"];

// Runs in each page before anything of its own.
const OBSERVE = `
  globalThis.observed = { tasks: [], shown: null };
  new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) observed.tasks.push(duration);
  }).observe({ type: "longtask" });
  addEventListener("DOMContentLoaded", () => requestAnimationFrame(() => setTimeout(() => {
    observed.shown = performance.now();
  })));
`;
// Previews, the document view and the browser module are not counted, and the script of two workers once.
const READ = `
  const [page] = performance.getEntriesByType("navigation");
  const parts = performance.getEntriesByType("resource").filter((it) => it.initiatorType !== "img" && !/assets.(view|anonymizer)-|new.rules/.test(it.name));
  const sizes = new Map(parts.map((it) => [it.name, it.encodedBodySize]));
  return {
    is_page: page.responseStatus === 200 && document.contentType === "text/html",
    transferred_bytes: [...sizes.values()].reduce((sum, size) => sum + size, page.encodedBodySize),
    interactive_ms: page.domInteractive,
    scripts_ready_ms: page.domContentLoadedEventEnd,
    answer_ms: page.responseStart - page.requestStart,
    shown_ms: observed.shown,
    render_ms: observed.shown - page.responseStart,
    longest_task_ms: Math.max(0, ...observed.tasks),
  };
`;
const LINKS = `return [...document.querySelectorAll("a[href]:not([download])")].map((it) => it.href)`;
// Looks at a record over and over; each look is an event of it.
const LOOK = `
  const [path, times] = arguments;
  const look = async () => {
    for (let time = 0; time < times; time++) if (!(await fetch(path)).ok) return false;
    return true;
  };
  return look();
`;
// Notes when files begin to be read and when all of them are.
const WATCH = `
  const progress = document.getElementById("anonymize-progress");
  observed.tasks = [];
  new MutationObserver(() => {
    if (progress.hidden) observed.end = performance.now();
    else observed.start ??= performance.now();
  }).observe(progress, { attributes: true, attributeFilter: ["hidden"] });
`;

const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];

// Goes through a door of the demonstration, which may sign somebody in.
async function enter(browser, [, link]) {
  await browser.open(link);
  const next = new URL(link).searchParams.get("next") ?? new URL(link).pathname;
  await browser.wait(`return location.pathname === ${JSON.stringify(next)} && document.readyState === "complete"`);
}

async function visit(browser, url) {
  await browser.open(url);
  await browser.wait("return observed.shown !== null");
  await sleep(SETTLE_MS);
  return browser.run(READ);
}

// Opens a page several times; answers with the median of each number, or nothing if it is no page for this reader.
async function measure(browser, url, rounds) {
  const visits = [];
  for (let round = 0; round < rounds; round++) {
    const { is_page, ...numbers } = await visit(browser, url);
    if (!is_page) return null;
    visits.push(numbers);
  }
  return Object.fromEntries(Object.keys(visits[0]).map((name) => [name, median(visits.map((it) => it[name]))]));
}

// Addresses that differ in names and numbers only are the same kind of page.
function kindOf(path) {
  return path.replace(/[^/]+/g, (part) => (/\d|^[\w-]{20,}$/.test(part) ? "{}" : part));
}

// Every kind of page that a link leads to, from each door on.
async function measurePages(browser, { url, doors }, { rounds }) {
  const pages = new Map();
  const open = async (address) => {
    const { origin, pathname, search } = new URL(address);
    const kind = kindOf(pathname);
    if (origin !== url || NO_PAGE.test(pathname) || pages.has(kind) || pages.size >= PAGES_MAX) return [];
    const numbers = await measure(browser, origin + pathname + search, rounds);
    // Others may be let in where this reader is not.
    if (numbers === null) return [];
    pages.set(kind, numbers);
    return browser.run(LINKS);
  };
  for (const door of doors) {
    await enter(browser, door);
    const waiting = [await browser.run("return location.href"), ...(await browser.run(LINKS))];
    // More are added on the way.
    for (const address of waiting) waiting.push(...(await open(address)));
  }
  for (const path of UNLINKED) {
    const numbers = await measure(browser, url + path, rounds);
    if (numbers !== null) pages.set(path, numbers);
  }
  return [...pages].map(([page, numbers]) => ({ page, ...numbers }));
}

const doorTo = (doors, place) => doors.find(([, link]) => new URL(link).searchParams.get("next") === place);

// The record of a submission that an officer looked at so often that it has as many events as a page shows.
async function measureTimeline(browser, { url, doors }, { rounds, events }) {
  await enter(browser, doorTo(doors, "/submissions"));
  const links = await browser.run(LINKS);
  const ids = links.flatMap((link) => /\/submissions\/([0-9a-f-]{36})$/.exec(link)?.[1] ?? []);
  await enter(browser, doorTo(doors, "/search"));
  for (const id of ids) {
    const path = `/api/v1/submissions/${id}/custody?purpose=legal&from=${2 ** 40}`;
    // What was erased has no record to add to.
    if (!(await browser.run(LOOK, path, events))) continue;
    const { transferred_bytes, render_ms, answer_ms, longest_task_ms } = await measure(
      browser,
      `${url}/submissions/${id}?purpose=legal`,
      rounds,
    );
    const shown = await browser.run(`return document.querySelectorAll(".timeline > li").length`);
    return { events: shown, transferred_bytes, render_ms, answer_ms, longest_task_ms };
  }
  throw new Error("there is no submission that an officer can look at");
}

// The review queue and the dashboard of a large program, on a service of their own. `--filled` names a folder that
// `attestry bench fill-queue` has already made.
async function measureLists(browser, { program, rounds, submissions, filled }, directory) {
  const folder = filled ?? join(directory, "queue");
  if (!filled) execFileSync(program, ["bench", "fill-queue", folder, "--submissions", String(submissions)]);
  const serve = ["--json", "serve", "--no-scan", "--data", join(folder, "data"), "--listen", "127.0.0.1:0"];
  const [service, { url }] = await started(program, serve, announced);
  const lists = { reviewer: { queue: "/review", all: "/review?show=all", oldest: "/review?before=500" }, admin: { dashboard: "/dashboard" } };
  const report = {};
  try {
    for (const [role, pages] of Object.entries(lists)) {
      await browser.open(`${url}/sign-in?anew=yes`);
      await browser.wait(`return document.getElementById("sign-in").dataset.ready === "yes"`);
      await browser.choose("#key-file", [resolve(folder, `${role}.pem`)]);
      await browser.wait(`return location.pathname !== "/sign-in" && document.readyState === "complete"`);
      report.submissions ??= await browser.run(`return Number(document.querySelector(".count").textContent.replaceAll(",", ""))`);
      for (const [name, path] of Object.entries(pages)) {
        const { answer_ms, shown_ms } = await measure(browser, url + path, rounds);
        Object.assign(report, { [`${name}_answer_ms`]: answer_ms, [`${name}_shown_ms`]: shown_ms });
      }
    }
  } finally {
    await ended(service);
  }
  return report;
}

// Files of random bytes, no two alike.
function makeFiles(folder, bytes, count) {
  const piece = randomBytes(MIB);
  return Array.from({ length: count }, (_, number) => {
    const path = join(folder, `${number}.bin`);
    const file = openSync(path, "w");
    for (let left = Math.floor(bytes / count), written; left > 0; left -= written) {
      piece.writeUInt32LE(number, 0);
      written = writeSync(file, piece, 0, Math.min(left, MIB));
    }
    closeSync(file);
    return path;
  });
}

// MB/s of `sha256sum`, one process on one core.
function rateOfSha256sum(paths, megabytes) {
  const start = performance.now();
  execFileSync("sha256sum", paths, { stdio: ["ignore", "ignore", "inherit"] });
  return megabytes / ((performance.now() - start) / 1000);
}

// MB/s of OpenSSL in memory, on one core.
function rateOfOpenssl() {
  const parameters = ["speed", "-elapsed", "-seconds", "2", "-bytes", "65536", "-evp", "sha256"];
  const printed = execFileSync("openssl", parameters, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
  return Number(/([\d.]+)k\s*$/.exec(printed)[1]) / 1000;
}

// Chooses files on the submit page, and then a scan report, which makes the page hash them.
async function measureFolder(browser, { url, doors }, { mib, files }, folder) {
  const paths = makeFiles(folder, mib * MIB, files);
  const megabytes = (Math.floor((mib * MIB) / files) * files) / 1e6;
  await enter(browser, doorTo(doors, "/submissions"));
  await visit(browser, `${url}/submissions/new`);
  await browser.wait(`return document.querySelector("form[data-ready=yes]") !== null`);
  const before = rateOfSha256sum(paths, megabytes);
  const report = join(folder, "report.json");
  writeFileSync(report, JSON.stringify({ inputs: [], findings: [], notRead: [] }));
  await browser.choose("#deliverable-files", paths);
  await browser.wait(`return document.getElementById("deliverable-files").validity.valid`);
  await browser.run(WATCH);
  await browser.choose("#report", [report]);
  // Seldom, since each question takes time from the page.
  await browser.wait("return observed.end !== undefined", 500);
  await sleep(SETTLE_MS);
  const [start, end, longest] = await browser.run(
    "return [observed.start, observed.end, Math.max(0, ...observed.tasks)]",
  );
  const rate = megabytes / ((end - start) / 1000);
  // The machine drifts: the rate is set against what surrounds it.
  const sha256sum = (before + rateOfSha256sum(paths, megabytes)) / 2;
  return {
    files,
    megabytes,
    megabytes_per_second: rate,
    longest_task_ms: longest,
    sha256sum_megabytes_per_second: sha256sum,
    openssl_megabytes_per_second: rateOfOpenssl(),
    ratio_to_sha256sum: rate / sha256sum,
  };
}

function print({ machine, pages, timeline, folder, lists }) {
  const row = (name, ...cells) => console.log(`  ${name.padEnd(44)}${cells.map((it) => it.padStart(16)).join("")}`);
  const kib = (bytes) => (bytes / 1024).toFixed(1);
  console.log(`${machine.cpu}, ${machine.cores} cores, browser and service together`);
  if (pages) {
    console.log(`\n${pages.length} kinds of pages, the heaviest first`);
    row("", "KiB as sent", "interactive ms", "scripts ms", "long task ms");
    for (const it of pages.toSorted((a, b) => b.transferred_bytes - a.transferred_bytes)) {
      const times = [it.interactive_ms, it.scripts_ready_ms, it.longest_task_ms].map((time) => time.toFixed(0));
      row(it.page, kib(it.transferred_bytes), ...times);
    }
  }
  for (const [title, numbers] of Object.entries({ timeline, folder, lists })) {
    if (!numbers) continue;
    console.log(`\n${title}`);
    for (const [name, value] of Object.entries(numbers)) {
      row(name.replaceAll("_", " "), value.toFixed(Number.isInteger(value) ? 0 : 2));
    }
  }
}

function asked() {
  const text = (value) => ({ type: "string", default: value });
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      json: { type: "boolean", default: false },
      program: text("target/release/attestry"),
      rounds: text("3"),
      events: text("1000"),
      mib: text("1024"),
      files: text("64"),
      submissions: text("100000"),
      filled: { type: "string" },
    },
  });
  const unknown = positionals.find((part) => !PARTS.includes(part));
  if (unknown !== undefined) throw new Error(`${unknown} is none of: ${PARTS.join(", ")}`);
  const numbers = ["rounds", "events", "mib", "files", "submissions"].map((name) => [name, Number(values[name])]);
  const wrong = numbers.find(([, number]) => !Number.isInteger(number) || number < 1);
  if (wrong !== undefined) throw new Error(`--${wrong[0]} is a whole number from 1 on`);
  const parts = positionals.length > 0 ? positionals : PARTS;
  return { ...values, ...Object.fromEntries(numbers), parts };
}

// What the demonstration says once it can be looked at.
function announced(printed) {
  try {
    return JSON.parse(printed);
  } catch {
    return undefined;
  }
}

const options = asked();
const directory = mkdtempSync(join(tmpdir(), "attestry-pages-"));
let demo, browser;
try {
  const parameters = ["--json", "demo", "--keep", "--data", join(directory, "demo")];
  let site;
  if (options.parts.some((part) => part !== "lists")) [demo, site] = await started(options.program, parameters, announced);
  browser = await Browser.start();
  await browser.devtools("Page.addScriptToEvaluateOnNewDocument", { source: OBSERVE });
  // Elsewhere than in UTC scripts write each time anew.
  await browser.devtools("Emulation.setTimezoneOverride", { timezoneId: "America/New_York" });
  // Each visit is like the first one.
  await browser.devtools("Network.enable", {});
  await browser.devtools("Network.setCacheDisabled", { cacheDisabled: true });
  const report = { machine: { cpu: cpus()[0]?.model ?? "unknown", cores: availableParallelism() } };
  const has = (part) => options.parts.includes(part);
  if (has("pages")) report.pages = await measurePages(browser, site, options);
  if (has("timeline")) report.timeline = await measureTimeline(browser, site, options);
  if (has("folder")) report.folder = await measureFolder(browser, site, options, directory);
  if (has("lists")) report.lists = await measureLists(browser, options, directory);
  if (options.json) console.log(JSON.stringify(report, null, 2));
  else print(report);
} finally {
  await browser?.end();
  if (demo) await ended(demo);
  rmSync(directory, { recursive: true, force: true });
}
