// Hashes files and builds their manifests in workers (listing.js), so that the page stays responsive.

import { say } from "./dom.js";
import { start } from "./draft.js";
import { base64url, form } from "./service.js";

/** @typedef {{role: string, path: string, file: File, digest: string, salt: string}} Hashed */
/** @typedef {{role: string, count: number, commitment: string, openings: Uint8Array<ArrayBuffer>, sha256: string}} FileList */

const SALT_BYTES = 32;
// Two, because one large file keeps a worker busy.
const WORKERS = 2;

const createScriptURL = (/** @type {string} */ url) => (url === start.module?.script ? url : form.dataset.worker);
const policy = /** @type {any} */ (window).trustedTypes?.createPolicy("worker", { createScriptURL });
/** @type {Worker[]} */
let workers = [];
let tasks = 0;

/** @param {string} url One of the page's two worker scripts. */
export const startWorker = (url) => new Worker(policy?.createScriptURL(url) ?? url, { type: "module" });

/** @returns {Worker[]} */
function started() {
  if (workers.length === 0) workers = Array.from({ length: WORKERS }, () => startWorker(form.dataset.worker));
  return workers;
}

/**
 * @param {Worker} worker
 * @param {string} act
 * @param {object} what
 * @param {(bytes: number) => void} [report]
 * @returns {Promise<any>}
 */
function run(worker, act, what, report) {
  const number = tasks++;
  return new Promise((resolve, reject) => {
    const receive = (/** @type {MessageEvent} */ { data }) => {
      if (data.number !== number) return;
      if (data.done !== undefined) return report?.(data.done);
      worker.removeEventListener("message", receive);
      if (data.problem === undefined) resolve(data.result);
      else reject(new Error(say("submit-fault-gone")));
    };
    worker.addEventListener("message", receive);
    // Its script did not load, so the next attempt starts new workers.
    worker.onerror = () => {
      workers = [];
      reject(new Error(say("submit-offline")));
    };
    worker.postMessage({ number, act, what });
  });
}

/**
 * Gives each file its SHA-256 hash and a fresh salt.
 * @template {{file: File}} T
 * @param {T[]} files
 * @param {(bytes: number) => void} [report]
 * @returns {Promise<(T & {digest: string, salt: string})[]>}
 */
export async function hashed(files, report) {
  const results = new Array(files.length);
  const waiting = files.entries();
  await Promise.all(started().map(async (worker) => {
    for (const [number, entry] of waiting) {
      const digest = await run(worker, "digest", { file: entry.file }, report);
      results[number] = { ...entry, digest, salt: base64url(crypto.getRandomValues(new Uint8Array(SALT_BYTES))) };
    }
  }));
  return results;
}

/**
 * @param {string} role
 * @param {Hashed[]} files Those of other roles are skipped.
 * @returns {Promise<FileList>}
 */
function listOf(role, files) {
  const records = files.filter((entry) => entry.role === role).map(({ path, file, digest, salt }) => {
    const type = file.type.split(";")[0].trim() || "application/octet-stream";
    return { path, size: file.size, media_type: type, sha256: digest, salt };
  });
  return run(started()[0], "list", { role, files: records });
}

/**
 * @param {Hashed[]} files
 * @returns {Promise<FileList[]>} One for each role that has files.
 */
export function listsOf(files) {
  return Promise.all(["request", "deliverable"].filter((role) => files.some((file) => file.role === role)).map((role) => listOf(role, files)));
}
