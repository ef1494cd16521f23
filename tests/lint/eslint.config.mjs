import js from "@eslint/js";
import globals from "globals";

const NODE = ["**/tests/**/*.{js,mjs,cjs}", "**/benches/**/*.{js,mjs,cjs}"];

export default [
  js.configs.recommended,
  { rules: { eqeqeq: "error", "no-var": "error", "prefer-const": "error" } },
  // Source runs in a browser. Tests and benchmarks run in Node.js, and send functions to a browser.
  { languageOptions: { globals: globals.browser } },
  // The parts of the verifier are joined into one classic script.
  { files: ["**/verifier/*.js"], languageOptions: { sourceType: "script" } },
  { files: NODE, languageOptions: { globals: globals.node } },
];
