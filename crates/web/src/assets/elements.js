// Small helpers for the pages that set up and unlock keys.

/**
 * @param {string} id
 * @returns {HTMLElement}
 */
export function at(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * @param {string} id
 * @returns {HTMLInputElement}
 */
export function input(id) {
  return /** @type {HTMLInputElement} */ (at(id));
}

/**
 * @param {unknown} error
 * @returns {number | undefined} The HTTP status, if the error is the service's refusal.
 */
export function statusOf(error) {
  return /** @type {{status?: number}} */ (error).status;
}

/** @type {Set<string>} */
const running = new Set();

/**
 * Runs an action unless another that reports to the same element is running, and shows its error there.
 * @param {string} problem The ID of the element.
 * @param {() => unknown} action
 */
export async function attempt(problem, action) {
  if (running.has(problem)) return;
  running.add(problem);
  at(problem).textContent = "";
  try {
    await action();
  } catch (error) {
    at(problem).textContent = /** @type {Error} */ (error).message;
  } finally {
    running.delete(problem);
  }
}
