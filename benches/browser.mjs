// A browser without a window, driven through chromedriver (W3C WebDriver).

import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

const ELEMENT = "element-6066-11e4-a52e-4f735466cecf";
const PATIENCE_MS = 5 * 60_000;
const STEP_MS = 20;
// Nothing that is started here outlives this, whatever becomes of the measurement.
const LIFE_MS = 30 * 60_000;

// Starts a program; answers with it and with what `find` finds in what it prints.
export function started(command, parameters, find) {
  const program = spawn(command, parameters, { stdio: ["ignore", "pipe", "inherit"], timeout: LIFE_MS });
  return new Promise((resolve, reject) => {
    let [printed, found] = ["", undefined];
    program.on("error", reject);
    program.on("exit", (code) => reject(new Error(`${command} ended with ${code}: ${printed}`)));
    program.stdout.setEncoding("utf8").on("data", (more) => {
      if (found !== undefined) return;
      printed += more;
      found = find(printed);
      if (found !== undefined) resolve([program, found]);
    });
  });
}

// Ends a program that was started here.
export async function ended(program) {
  if (program.exitCode !== null || program.signalCode !== null) return;
  const gone = once(program, "exit");
  program.kill();
  await gone;
}

export class Browser {
  static async start() {
    const [driver, port] = await started("chromedriver", ["--port=0"], (printed) => {
      return /started successfully on port (\d+)\D/.exec(printed)?.[1];
    });
    const browser = new Browser(driver, `http://127.0.0.1:${port}/session`);
    try {
      const args = ["--headless=new", "--disable-dev-shm-usage"];
      // Chromium refuses to start its sandbox as root.
      if (process.geteuid() === 0) args.push("--no-sandbox");
      const wanted = { browserName: "chrome", "goog:chromeOptions": { args }, timeouts: { script: PATIENCE_MS } };
      const { sessionId } = await browser.call("", { capabilities: { alwaysMatch: wanted } });
      browser.session += `/${sessionId}`;
      return browser;
    } catch (error) {
      await ended(driver);
      throw error;
    }
  }

  constructor(driver, session) {
    this.driver = driver;
    this.session = session;
  }

  async end() {
    await fetch(this.session, { method: "DELETE" }).catch(() => {});
    await ended(this.driver);
  }

  async call(path, body) {
    const headers = { "content-type": "application/json" };
    const answer = await fetch(this.session + path, { method: "POST", headers, body: JSON.stringify(body) });
    const { value } = await answer.json();
    if (!answer.ok) throw new Error(`${path}: ${value.message}`);
    return value;
  }

  // Goes to a page, until it is loaded.
  open(url) {
    return this.call("/url", { url });
  }

  // What a function body gives, or what it promises.
  run(script, ...parameters) {
    return this.call("/execute/sync", { script, args: parameters });
  }

  // Runs a function body until it gives something true.
  async wait(script, every = STEP_MS) {
    const end = Date.now() + PATIENCE_MS;
    while ((await this.run(script)) !== true) {
      if (Date.now() > end) throw new Error(`${script}: ${await this.run("return document.body.innerText")}`);
      await sleep(every);
    }
  }

  // Chooses files where the page asks for some.
  async choose(selector, paths) {
    const found = await this.call("/element", { using: "css selector", value: selector });
    await this.call(`/element/${found[ELEMENT]}/value`, { text: paths.join("\n") });
  }

  // Sends a command of the browser's own tools.
  devtools(command, parameters) {
    return this.call("/goog/cdp/execute", { cmd: command, params: parameters });
  }
}
