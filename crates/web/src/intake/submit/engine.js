// Where the anonymizer runs: in workers on this device, or on the service. Both take the same requests.

import { say } from "../../view/ui.js";
import { draft, isOnDevice, start } from "./draft.js";
import { startWorker } from "./hash.js";
import { ask, sending } from "./service.js";

/** The worker died, for example for lack of memory. */
export class Crash extends Error {}
/** The module cannot be loaded or run in this browser. */
export class Unavailable extends Error {}

const BUSY = 429;
const BUSY_PAUSE_MS = 1500;
const BUSY_ATTEMPTS = 20;
const SAMPLE = "Dear Ms Anna Berg, Quarrow Ltd of 14 Wharf Road will write to anna@quarrow.co.uk or call 020 7946 0123 on 1 March 2025.";
const UNREADABLE = ["NotReadableError", "NotFoundError"];

/** @returns {<T>(task: () => Promise<T>) => Promise<T>} Runs tasks one after the other. */
function queue() {
  /** @type {Promise<unknown>} */
  let last = Promise.resolve();
  return (task) => (last = last.then(task, task));
}

/** @type {Promise<Blob[]> | undefined} */
let downloaded;

function download() {
  const { wasm = "", rules = "" } = start.module ?? {};
  const module = fetch(wasm).then((it) => (it.ok ? it.blob() : Promise.reject())).catch(() => Promise.reject(new Unavailable(say("view-no-module"))));
  return Promise.all([module, ask(rules, { method: "GET" }).then((it) => it.blob())]);
}

class Device {
  /** @type {Worker | undefined} */
  #worker;
  #enqueue = queue();

  /**
   * @param {object} message
   * @returns {Promise<Blob>}
   */
  #post(message) {
    const worker = (this.#worker ??= startWorker(start.module?.script ?? ""));
    return new Promise((resolve, reject) => {
      const fail = (name = "") => {
        worker.terminate();
        this.#worker = undefined;
        reject(Object.assign(new Crash(UNREADABLE.includes(name) ? say("view-cause-unreadable") : say("view-crashed")), { name }));
      };
      worker.onerror = worker.onmessageerror = (/** @type {Event} */ event) => {
        event.preventDefault();
        fail();
      };
      worker.onmessage = ({ data: { response, refusal, failure } }) => {
        if (response) resolve(response);
        else if (refusal) reject(new Error(say("view-refused", refusal)));
        else fail(failure);
      };
      worker.postMessage(message);
    });
  }

  /**
   * @param {string} operation
   * @param {Blob} request
   */
  run(operation, request) {
    return this.#enqueue(async () => {
      if (this.#worker === undefined) {
        const [module, rules] = await (downloaded ??= download()).catch((error) => {
          downloaded = undefined;
          throw error;
        });
        await this.#post({ module, rules, sha256: start.module?.sha256 }).catch(() => Promise.reject(new Unavailable(say("view-no-module"))));
      }
      return this.#post({ operation, request });
    });
  }
}

// Two, so that pages go on being drawn while copies are made.
const workers = { copies: new Device(), view: new Device() };
// The service works on one request of a person at a time.
const inTurn = queue();

/** Loads the module, its dictionary and its common patterns while the contractor is still typing. A failure is reported when the module is needed. */
export function warmUp() {
  const request = frame({ only: "plan" }, [{ name: "sample.txt", file: new File([SAMPLE], "") }]);
  if (isOnDevice()) for (const [operation, worker] of Object.entries(workers)) worker.run(operation, request).catch(() => {});
}

/**
 * @param {object} head
 * @param {{name: string, file: File, part?: string, mayStay?: boolean, isPrompt?: boolean}[]} files
 */
function frame(head, files) {
  const listed = files.map(({ part, name, file, mayStay, isPrompt }) => ({ part, name, size: file.size, mayStay, isPrompt }));
  return new Blob([JSON.stringify({ ...head, files: listed }), "\n", ...files.map(({ file }) => file)]);
}

/**
 * Sends files to the service.
 * @param {string} operation
 * @param {object} head
 * @param {Parameters<typeof frame>[1]} files
 * @returns {Promise<Blob>}
 */
export function upload(operation, head, files) {
  return inTurn(async () => {
    sending.files = files.map(({ file }) => file);
    for (let attempt = 1; ; attempt++) {
      // A request from before a reload, or from another tab, may still have the turn.
      const outcomes = attempt < BUSY_ATTEMPTS ? [BUSY] : [];
      const response = await ask(`/submissions/new/${operation}`, { body: frame(head, files), attempts: 1, outcomes });
      if (response.ok) return response.blob().catch(() => Promise.reject(new Error(say("view-offline"))));
      await new Promise((resolve) => setTimeout(resolve, BUSY_PAUSE_MS));
    }
  });
}

/**
 * Runs an operation on originals. They reach the service only after the contractor's consent.
 * @param {"copies" | "view"} operation
 * @param {object} head
 * @param {Parameters<typeof frame>[1]} files
 * @returns {Promise<Blob>}
 */
export async function run(operation, head, files) {
  if (isOnDevice()) return workers[operation].run(operation, frame(head, files));
  if (!draft.hasUploaded || !start.allowsOriginals) throw new Error(say("view-no-module"));
  return upload(operation, head, files);
}
