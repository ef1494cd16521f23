// How fast pages take digests of large files, next to OpenSSL in the same process: node benches/sha256.mjs [SCRIPT]
// Before that, both have to agree on random content of random length that comes in random pieces.

import assert from "node:assert/strict";
import { createHash, randomBytes, randomInt } from "node:crypto";
import { readFileSync } from "node:fs";

const CASES = 2000;
const LENGTH_MAX = 5000;
const ROUNDS = 200;
const PIECE = 256 * 2 ** 10;

const script = process.argv[2] ?? new URL("../crates/export/src/verifier/sha256.js", import.meta.url);
const Sha256 = new Function(`${readFileSync(script, "utf8")}; return Sha256;`)();

for (let number = 0; number < CASES; number++) {
  const bytes = randomBytes(randomInt(LENGTH_MAX));
  const running = new Sha256();
  for (let from = 0, to; from < bytes.length; from = to) {
    to = from + randomInt(1, 300);
    running.update(bytes.subarray(from, to));
  }
  assert.equal(Buffer.from(running.finish()).toString("hex"), createHash("sha256").update(bytes).digest("hex"));
}

// In turns, so that other work on the machine slows both.
const bytes = randomBytes(PIECE);
const rates = { ours: [], openssl: [] };
for (let round = 0; round < ROUNDS; round++) {
  for (const [name, hash] of [["ours", new Sha256()], ["openssl", createHash("sha256")]]) {
    const start = performance.now();
    hash.update(bytes);
    rates[name].push(PIECE / 1000 / (performance.now() - start));
  }
}
// The fastest tenth had a core to itself.
const rate = (all) => all.sort((a, b) => b - a)[ROUNDS / 10];
const [ours, openssl] = [rate(rates.ours), rate(rates.openssl)];
console.log(`${ours.toFixed(0)} MB/s, OpenSSL ${openssl.toFixed(0)} MB/s, ratio ${(ours / openssl).toFixed(2)}`);
