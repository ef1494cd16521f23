// The document view and the browser module in Chromium, against a demo that this starts and stops. docs/reference/benchmarks.md has the method.
//
// node benches/view.mjs [--program FILE] [--native FILE] [--rounds N] [--open FILE]... [--scroll FILE]... [--replace FILE]... [--scan FILE]... [--sign FILE]...

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";

import { Browser, ended, started } from "./browser.mjs";

const CASES = "crates/scrub/tests/files/cases/parties/engagement";
const ENGAGEMENT = ["Halvorsen Freight - WC memo (PR final).docx", "Halvorsen_WC_Model.xlsx", "Bluebird board deck.pptx"];
const MODULE = "target/browser";
// How long the page has been open when the files are chosen. Title and task request come before them.
const TYPING_MS = 5000;
const ROUND_TRIP_MS = 100;
const ANSWERS = {
  country: "DE", occupation: "Lawyers", seniority: "senior", "report-errors": "agreed", agreements: "none", permission: "not-needed",
  owner: "signer", hire: "no", "request-right": "author", circumstances: "none",
  "consent-evaluation": "granted", "consent-training": "granted", "consent-redistribution": "refused",
};
const RULES = "policies/scrub";

const median = (values) => values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)];
const print = (name, numbers) => console.log(name, JSON.stringify(numbers, (_, it) => (typeof it === "number" ? Number(it.toFixed(2)) : it)));
const call = (browser, action, ...values) => browser.run(`return (${action})(...arguments)`, ...values);

// In the page: from the choice of files on, it fills in the form without a pause, and times the view and the copies.
function arm() {
  const at = (id) => document.getElementById(id);
  const until = async (condition) => {
    while (!condition()) {
      if (at("anonymize-problem").textContent) throw new Error(at("anonymize-problem").textContent);
      await new Promise((next) => setTimeout(next, 20));
    }
  };
  Object.assign(window, { frozen: [0] });
  new PerformanceObserver((list) => window.frozen.push(...list.getEntries().map(({ duration }) => duration))).observe({ type: "longtask" });
  window.timed = new Promise((chosen) => addEventListener("input", chosen, { once: true, capture: true })).then(async () => {
    const began = performance.now();
    await until(() => document.querySelector("[data-part=deliverable] .chosen li") && at("deliverable-files").validity.valid);
    for (const [name, value] of Object.entries({ title: "Review", request: "Please advise.", hours: "2", names: "Halvorsen Freight" })) {
      Object.assign(document.getElementsByName(name)[0], { value }).dispatchEvent(new Event("input", { bubbles: true }));
    }
    document.querySelector("[name=party][value=self]").click();
    location.hash = "#anonymize";
    await until(() => at("anonymize-go").checkVisibility());
    if (at("on-device").hidden) throw new Error("the service has no browser module");
    at("anonymize-go").click();
    await until(() => document.querySelector("#view-pane[aria-busy=false] .slot > *"));
    const viewMs = performance.now() - began;
    await until(() => !at("outcome").hidden && document.querySelector("#view-pane[aria-busy=false] .slot > *"));
    const highlightsMs = performance.now() - began;
    await until(() => !at("anonymized").hidden || !at("second-pass").hidden);
    const module = performance.getEntriesByType("resource").find(({ name }) => name.endsWith(".wasm"));
    return { viewMs, highlightsMs, copiesMs: performance.now() - began, longestTaskMs: Math.max(...window.frozen), moduleMiB: module.encodedBodySize / 2 ** 20 };
  });
}

// In the page: scrolls 40 pixels in each frame, and jumps by a tenth of the document after every 60 frames.
async function scroll() {
  const [pane, frames] = [document.getElementById("view-pane"), []];
  window.frozen = [0];
  for (let frame = 0, last = await new Promise(requestAnimationFrame); frame < 600; frame++) {
    pane.scrollTop = frame % 60 === 0 ? (pane.scrollHeight * frame) / 600 : pane.scrollTop + 40;
    const now = await new Promise(requestAnimationFrame);
    frames.push(now - last);
    last = now;
  }
  frames.sort((one, other) => one - other);
  return { medianFrameMs: frames[300], p95FrameMs: frames[570], longestFrameMs: frames[599], longestTaskMs: Math.max(...window.frozen) };
}

// In the page: opens the copy at a suggestion and accepts it. It times the first frame that shows the stand-in, and the new copy.
async function replace() {
  const at = (id) => document.getElementById(id);
  const until = async (condition) => {
    while (!condition()) await new Promise(requestAnimationFrame);
  };
  const isSettled = () => !at("anonymized").hidden || !at("second-pass").hidden;
  const isLoaded = () => document.querySelector("#view-pane[aria-busy=false] .slot > *");
  at("view-copy").click();
  const times = [];
  for (let round = 0; round < 5; round++) {
    await until(() => isSettled() && isLoaded());
    const entry = document.querySelector(".view-item:has([id^=do-list]) > .view-entry");
    if (entry === null) break;
    entry.click();
    await new Promise((next) => setTimeout(next, 1000));
    const began = performance.now();
    at("view-do-replace").click();
    // A file that is quickly copied may be shown anew first.
    await until(() => document.querySelector("#view-pane [data-pending]:not([data-pending='…'])") || (isSettled() && isLoaded()));
    await new Promise((next) => requestAnimationFrame(() => setTimeout(next)));
    const shownMs = performance.now() - began;
    await until(() => isSettled() && isLoaded() && !document.querySelector("#view-pane [data-pending]"));
    times.push([shownMs, performance.now() - began]);
  }
  const [shownMs, copiedMs] = [0, 1].map((column) => times.map((it) => Math.round(it[column])).sort((one, other) => one - other));
  return { shownMs, copiedMs };
}

// In the page: answers the questions, and times "Agree and sign" until the last receipt is verified.
async function sign(answers) {
  const at = (id) => document.getElementById(id);
  const until = async (condition) => {
    while (!condition()) {
      if (at("sign-problem").textContent) throw new Error(at("sign-problem").textContent);
      await new Promise((next) => setTimeout(next, 5));
    }
  };
  for (const [name, value] of answers) {
    const [first, ...others] = [...document.getElementsByName(name)].filter((it) => it.matches(":enabled"));
    const option = [first, ...others].find((it) => it?.matches("[type=radio], [type=checkbox]") && it.value === value);
    if (first) Object.assign(option ?? first, option ? { checked: true } : { value }).dispatchEvent(new Event("input", { bubbles: true }));
  }
  location.hash = "#check";
  await until(() => at("sign").matches(":enabled") && at("summary").checkVisibility());
  const began = performance.now();
  at("sign").click();
  await until(() => !at("done").hidden);
  return { signMs: performance.now() - began };
}

async function withBrowser(action) {
  const browser = await Browser.start();
  try {
    await browser.devtools("Emulation.setDeviceMetricsOverride", { width: 1440, height: 900, deviceScaleFactor: 1, mobile: false });
    return await action(browser);
  } finally {
    await browser.end();
  }
}

async function open(browser, { url, doors }, files, pauseMs = TYPING_MS) {
  await browser.open(doors.find(([, link]) => new URL(link).searchParams.get("next") === "/submissions")[1]);
  await browser.wait('return location.pathname === "/submissions" && document.readyState === "complete"');
  await browser.open(`${url}/submissions/new`);
  await browser.wait('return document.querySelector("form[data-ready=yes]") !== null');
  await call(browser, arm);
  await new Promise((next) => setTimeout(next, pauseMs));
  await browser.choose("#deliverable-files", files.map((file) => resolve(file)));
  return browser.run("return timed");
}

// In the page: two scans, each with newly loaded rules. During the first, the browser also compiles the module.
async function scanInPage(name) {
  const { bindings } = await import("/bindings.js");
  await bindings({ module_or_path: "/module.wasm" });
  const rules = await (await fetch("/rules")).text();
  const bytes = new Uint8Array(await (await fetch("/file")).arrayBuffer());
  return [0, 1].map(() => {
    const anonymizer = bindings.Anonymizer.load(rules);
    const began = performance.now();
    anonymizer.scan(name, bytes);
    return performance.now() - began;
  });
}

async function compareScans(file, { native, rounds }) {
  const rules = Object.fromEntries(readdirSync(RULES).map((name) => [name, readFileSync(join(RULES, name), "utf8")]));
  const served = {
    "/bindings.js": ["text/javascript", `${readFileSync(join(MODULE, "anonymizer.js"))}\nexport { wasm_bindgen as bindings };`],
    "/module.wasm": ["application/wasm", readFileSync(join(MODULE, "anonymizer.wasm"))],
    "/rules": ["application/json", JSON.stringify(rules)],
    "/file": ["application/octet-stream", readFileSync(file)],
  };
  const server = createServer(({ url }, response) => {
    const [type, body] = served[url] ?? ["text/html", "<!doctype html>"];
    response.setHeader("content-type", type).end(body);
  }).listen(0, "127.0.0.1").unref();
  await once(server, "listening");
  const [inBrowser, onCore] = [[], []];
  for (let round = 0; round < Number(rounds); round++) {
    const printed = execFileSync(native, [file], { encoding: "utf8", env: { RAYON_NUM_THREADS: "1" } });
    onCore.push(1000 * Number(/([\d.]+) s,/.exec(printed)[1]));
    inBrowser.push(await withBrowser(async (browser) => {
      await browser.open(`http://127.0.0.1:${server.address().port}/`);
      // A new browser is busy with itself at first.
      await new Promise((next) => setTimeout(next, 1500));
      return call(browser, scanInPage, basename(file));
    }));
  }
  server.close();
  const [firstRatio, secondRatio] = [0, 1].map((scan) => median(inBrowser.map((times) => times[scan])) / median(onCore));
  return { nativeMs: median(onCore), firstRatio, secondRatio };
}

const files = (usual) => ({ type: "string", multiple: true, default: usual });
const { values: options } = parseArgs({
  options: {
    program: { type: "string", default: "target/release/attestry" },
    native: { type: "string", default: "target/release/examples/measure" },
    rounds: { type: "string", default: "3" },
    open: files(ENGAGEMENT.map((name) => join(CASES, name))),
    scroll: files([]),
    replace: files([]),
    scan: files([]),
    sign: files([]),
  },
});
const directory = mkdtempSync(join(tmpdir(), "attestry-view-"));
let demo;
try {
  let site;
  const announced = (printed) => (/(^{.*|\n)}\n$/.test(printed) ? JSON.parse(printed) : undefined);
  [demo, site] = await started(options.program, ["--json", "demo", "--keep", "--data", join(directory, "demo")], announced);
  for (let round = 0; round < Number(options.rounds); round++) {
    for (const pauseMs of [TYPING_MS, 0]) print(`open after ${pauseMs} ms`, await withBrowser((browser) => open(browser, site, options.open, pauseMs)));
  }
  for (const file of options.scroll) {
    await withBrowser(async (browser) => {
      print(`open ${basename(file)}`, await open(browser, site, [file]));
      print(`scroll ${basename(file)}`, await call(browser, scroll));
    });
  }
  for (const file of options.replace) {
    await withBrowser(async (browser) => {
      await open(browser, site, [file]);
      print(`replace ${basename(file)}`, await call(browser, replace));
    });
  }
  for (const file of options.sign) {
    await withBrowser(async (browser) => {
      await open(browser, site, [file], 0);
      await browser.devtools("Network.enable", {});
      await browser.devtools("Network.emulateNetworkConditions", { offline: false, latency: ROUND_TRIP_MS, downloadThroughput: -1, uploadThroughput: -1 });
      print(`sign ${basename(file)}`, await call(browser, sign, Object.entries(ANSWERS)));
    });
  }
} finally {
  if (demo) await ended(demo);
  rmSync(directory, { recursive: true, force: true });
}
for (const file of options.scan) print(`scan ${basename(file)}`, await compareScans(file, options));
