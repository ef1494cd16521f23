// Opens a protected key as the pages do, then gives their reader what becomes of it when it is changed.
// Usage: node protected.js KEY PASSPHRASE, both files. Prints the key as hexadecimal digits.

const { readFileSync } = require("node:fs");
const { join } = require("node:path");
const { runInThisContext } = require("node:vm");

globalThis.crypto ??= require("node:crypto").webcrypto;
const ROUNDS_OF_CHANGES = 20_000;

const source = join(__dirname, "../../crates");
for (const part of ["export/src/verifier/bytes.js", "web/src/assets/der.js", "web/src/assets/protected.js"]) {
  runInThisContext(readFileSync(join(source, part), "utf8"), part);
}

// The same numbers each time.
let state = 1;
function below(limit) {
  state = (Math.imul(state, 1103515245) + 12345) >>> 0;
  return (state >>> 8) % limit;
}

// Whatever comes in, the reader ends, and what it takes is written the one way.
function survives(bytes) {
  const parts = partsOf(bytes);
  if (parts !== null && !sameBytes(protectedKey(parts), bytes)) throw new Error(`taken: ${hex(bytes)}`);
  isDerSequence(bytes);
}

async function run([, , key, passphrase]) {
  const file = readFileSync(key, "utf8").replace(/-----[^-]+-----|\s/g, "");
  const bytes = bytesOfBase64(file);
  const parts = partsOf(bytes);
  if ((await unprotect(parts, "another passphrase")) !== null) throw new Error("any passphrase opens it");
  for (let length = 0; length < bytes.length; length++) survives(bytes.subarray(0, length));
  for (let round = 0; round < ROUNDS_OF_CHANGES; round++) {
    const changed = Uint8Array.from(bytes);
    for (let count = 0; count <= round % 4; count++) changed[below(bytes.length)] = below(256);
    survives(changed.subarray(round % 8 === 0 ? below(bytes.length) : 0));
  }
  console.log(hex(await unprotect(parts, readFileSync(passphrase, "utf8"))));
}

run(process.argv);
