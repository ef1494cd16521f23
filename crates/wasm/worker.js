// Runs the module in a worker. The worker's content security policy forbids all requests, so the page sends it the module too.
// .ci/browser-module appends this file to the generated bindings.

/** @typedef {Record<"copies" | "view", (request: Uint8Array) => Uint8Array<ArrayBuffer>>} Anonymizer */

/** @param {((options: {module_or_path: ArrayBuffer}) => Promise<unknown>) & {Anonymizer: {load: (rules: string) => Anonymizer}}} bindings */
export function serve(bindings) {
  /** @type {Anonymizer | undefined} */
  let anonymizer;
  /** @param {MessageEvent<{module: Blob, sha256: string, rules: Blob, operation?: "copies" | "view", request: Blob}>} event */
  const respond = async ({ data: { module, sha256, rules, operation, request } }) => {
    try {
      if (anonymizer === undefined) {
        const bytes = await module.arrayBuffer();
        // Subresource integrity would hash it on the page's thread.
        const digest = Array.from(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)), (byte) => byte.toString(16).padStart(2, "0"));
        if (digest.join("") !== sha256) throw new Error("the module does not match its hash");
        await bindings({ module_or_path: bytes });
        anonymizer = bindings.Anonymizer.load(await rules.text());
      }
      const response = operation ? [anonymizer[operation](new Uint8Array(await request.arrayBuffer()))] : [];
      postMessage({ response: new Blob(response) });
    } catch (error) {
      // The module throws its refusals as strings. Anything else may have left its memory inconsistent.
      postMessage(typeof error === "string" ? { refusal: error } : { failure: /** @type {Error} */ (error).name });
    }
  };
  addEventListener("message", respond);
}
