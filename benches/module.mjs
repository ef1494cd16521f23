// Time to highlights and memory of two builds of the browser module, in turns. docs/reference/benchmarks.md has the method.
//
// node benches/module.mjs --earlier CHECKOUT [--rounds N] [--names TEXT] FILE...

import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";

/** @typedef {{name: string, bytes: Buffer}} Input */

// The page warms the module up with such a text while the contractor is typing.
const SAMPLE = "Dear Ms Anna Berg, Quarrow Ltd of 14 Wharf Road will write to anna@quarrow.co.uk or call 020 7946 0123 on 1 March 2025.";

/**
 * @param {object} head
 * @param {Input[]} files
 */
function frame(head, files) {
  const listed = files.map(({ name, bytes }) => ({ name, size: bytes.length }));
  return Buffer.concat([Buffer.from(`${JSON.stringify({ ...head, files: listed })}\n`), ...files.map(({ bytes }) => bytes)]);
}

/**
 * @param {string} checkout Its module is in target/browser.
 * @param {string} names
 * @param {Input[]} files
 */
async function measure(checkout, names, files) {
  const script = readFileSync(join(checkout, "target/browser/anonymizer.js"), "utf8");
  const source = `const addEventListener = () => {};\n${script}\nexport default wasm_bindgen;`;
  const { default: bindings } = await import(`data:text/javascript;base64,${Buffer.from(source).toString("base64")}`);
  const { memory } = await bindings({ module_or_path: readFileSync(join(checkout, "target/browser/anonymizer.wasm")) });
  const folder = join(checkout, "policies/scrub");
  const rules = readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "utf8")]);
  const anonymizer = bindings.Anonymizer.load(JSON.stringify(Object.fromEntries(rules)));
  anonymizer.copies(frame({ only: "plan" }, [{ name: "sample.txt", bytes: Buffer.from(SAMPLE) }]));
  const [head, began] = [{ names, title: "Review", forView: true }, performance.now()];
  const planned = Buffer.from(anonymizer.copies(frame({ ...head, only: "plan" }, files)));
  const plan = { rows: JSON.parse(planned.subarray(0, planned.indexOf("\n")).toString()).rows };
  anonymizer.view(frame({ ...head, plan }, files.slice(0, 1)));
  const highlightsMs = performance.now() - began;
  anonymizer.copies(frame({ ...head, only: "copies", plan }, files));
  return { highlightsMs, copiesMs: performance.now() - began, memoryMiB: memory.buffer.byteLength / 2 ** 20 };
}

const { values, positionals } = parseArgs({
  options: { earlier: { type: "string" }, rounds: { type: "string", default: "5" }, names: { type: "string", default: "" }, once: { type: "string" } },
  allowPositionals: true,
});
if (values.once) {
  const files = positionals.map((path) => ({ name: basename(path), bytes: readFileSync(path) }));
  console.log(JSON.stringify(await measure(values.once, values.names, files)));
} else {
  if (!values.earlier || positionals.length === 0) throw new Error("give --earlier CHECKOUT and at least one file");
  /** @param {string} checkout Each run has a process of its own, so that it starts cold. */
  const run = (checkout) => {
    const command = [process.argv[1], "--once", checkout, "--names", values.names, ...positionals];
    return JSON.parse(execFileSync(process.execPath, command, { encoding: "utf8" }));
  };
  const rounds = Array.from({ length: Number(values.rounds) }, () => [values.earlier ?? "", "."].map(run));
  for (const key of Object.keys(rounds[0][0])) {
    const [earlier, now] = [0, 1].map((side) => rounds.map((round) => round[side][key]).sort((one, other) => one - other)[rounds.length >> 1]);
    console.log(`${key}: ${earlier.toFixed(0)} earlier, ${now.toFixed(0)} now, ratio ${(now / earlier).toFixed(2)}`);
  }
}
