// Keeps an officer on the page of a case: its forms and confirmations open in a dialog, and the page updates once they are signed.
// Each of them is also a page of its own, to which the browser falls back if the session has ended or the request fails.

const POLL_MS = 1000;
const POLLS_MAX = 60;

const main = /** @type {HTMLElement} */ (document.querySelector("main"));
/** @type {(root: ParentNode, selector: string) => ?HTMLElement} */
const find = (root, selector) => root.querySelector(selector);
const { matter = "", close = "" } = find(main, "[data-matter]")?.dataset ?? {};
const dialog = Object.assign(document.createElement("dialog"), { id: "action" });
const closeButton = Object.assign(document.createElement("button"), { type: "button", className: "quiet close", textContent: close });
/** @type {Node[]} The form from which the confirmation in the dialog came. */
let previous = [];
let formAddress = matter;
let loads = 0;
let isFallingBack = false;

// The page may have come from a form at another address.
if (location.pathname !== matter) history.replaceState(null, "", matter);

/**
 * The content security policy forbids parsing HTML from strings, so this is not `fetch`.
 * @param {string} url
 * @param {URLSearchParams} [body]
 * @returns {Promise<?Document>} null if the answer needs a page of its own.
 */
function load(url, body) {
  return new Promise((resolve) => {
    const request = Object.assign(new XMLHttpRequest(), { responseType: "document" });
    request.open(body ? "POST" : "GET", url);
    request.setRequestHeader("accept", "text/html");
    request.addEventListener("loadend", () => {
      const page = request.responseXML;
      const isUsable = page && find(page, request.status === 200 ? "main:not(:has(#sign-in))" : "[data-begun], [data-matter]");
      resolve(isUsable ? page : null);
    });
    request.send(body);
  });
}

/** @type {(page: Document) => Node[]} */
const contentOf = (page) => [...(find(page, "main")?.childNodes ?? [])];

/** @param {Document} page */
function showCase(page) {
  dialog.replaceChildren();
  dialog.close();
  main.replaceChildren(...contentOf(page));
  main.dispatchEvent(new Event("inserted", { bubbles: true }));
}

/** @param {Node[]} content */
function showDialog(content) {
  dialog.replaceChildren(closeButton, ...content);
  dialog.setAttribute("aria-label", find(dialog, "h1")?.textContent ?? "");
  if (!dialog.open) {
    main.prepend(dialog);
    dialog.showModal();
  }
  dialog.scrollTop = 0;
  const first = find(dialog, "[autofocus]") ?? find(dialog, "h1");
  first?.setAttribute("tabindex", "-1");
  first?.focus();
}

/**
 * @param {string} url
 * @param {URLSearchParams} [body]
 * @returns {Promise<boolean>} Whether it could be shown in place.
 */
async function open(url, body) {
  const number = ++loads;
  main.setAttribute("aria-busy", "true");
  const page = await load(url, body);
  main.removeAttribute("aria-busy");
  if (number !== loads || page === null) return number !== loads;
  if (find(page, "[data-matter]")) {
    showCase(page);
    return true;
  }
  if (!dialog.open || !body) formAddress = page.URL;
  previous = dialog.open ? [...dialog.childNodes].slice(1) : [];
  // Reminders and the link back to the case precede the form.
  const back = find(page, "main > .back");
  while (back?.previousSibling) back.previousSibling.remove();
  if (!find(page, "#change") || previous.length === 0) back?.remove();
  const signing = find(page, "script[src^='/assets/sign-']")?.getAttribute("src");
  showDialog(contentOf(page));
  dialog.dispatchEvent(new Event("inserted", { bubbles: true }));
  // A module runs once for each address.
  if (signing) await import(`${signing}#${number}`);
  return true;
}

/**
 * @param {HTMLFormElement} form
 * @param {?HTMLElement} submitter
 */
async function send(form, submitter) {
  const fields = new URLSearchParams([...new FormData(form, submitter)].map(([name, value]) => [name, String(value)]));
  const url = form.getAttribute("action") ?? "";
  if (await (form.getAttribute("method") === "post" ? open(url, fields) : open(`${url}?${fields}`))) return;
  // typed.js then returns the officer to the form's own page, with what they typed.
  if (dialog.contains(form)) history.replaceState(null, "", formAddress);
  isFallingBack = true;
  form.requestSubmit(submitter);
  isFallingBack = false;
}

/**
 * Reloads the case, and goes on doing so while the service erases its content.
 * @param {string} url
 * @param {boolean} isSigned
 */
async function refresh(url, isSigned) {
  const number = ++loads;
  for (let polls = 0; polls < POLLS_MAX; polls++) {
    let page = await load(url);
    // One failed request must not cost the officer the confirmation of what they signed.
    if (page === null) {
      await new Promise((resume) => setTimeout(resume, POLL_MS));
      page = await load(url);
    }
    if (number !== loads) return;
    const state = page && find(page, "[data-matter]")?.dataset.state;
    if (!page || !state) return location.assign(url);
    if (polls === 0 || state !== "remediating") {
      showCase(page);
      find(main, "#recorded")?.toggleAttribute("hidden", !isSigned);
      find(main, "#recorded")?.focus();
    }
    if (state !== "remediating") return;
    await new Promise((resume) => setTimeout(resume, POLL_MS));
  }
}

const isSigning = () => find(dialog, "[data-signing]") !== null;

main.addEventListener("click", async (event) => {
  const link = event.target instanceof Element ? event.target.closest("a") : null;
  if (link === null || event.ctrlKey || event.metaKey || event.shiftKey) return;
  if (link.id === "change") {
    event.preventDefault();
    if (!isSigning()) showDialog(previous);
  } else if (link.dataset.inline !== undefined) {
    event.preventDefault();
    if (!(await open(link.href))) location.assign(link.href);
  } else if (link.getAttribute("href")?.startsWith(`${matter}#`)) {
    dialog.close();
  }
});

main.addEventListener("submit", (event) => {
  const form = /** @type {HTMLFormElement} */ (event.target);
  const { submitter } = event;
  if (isFallingBack || event.defaultPrevented) return;
  if (!form.matches("[data-inline], #action form[action]") && !submitter?.matches("[data-inline]")) return;
  event.preventDefault();
  const needsSelection = form.matches("#choose") && !submitter?.matches("[value=hold-search]");
  const isEmpty = needsSelection && find(form, "[name=concerned]:checked, [name=all]:checked") === null;
  find(form, "#none-selected")?.toggleAttribute("hidden", !isEmpty);
  if (isEmpty) find(form, "#none-selected")?.focus();
  else send(form, submitter);
});

// "Select all" and the rows always agree, so that a row that was unticked is never included.
main.addEventListener("change", ({ target }) => {
  if (!(target instanceof HTMLInputElement) || !target.form?.matches("#choose")) return;
  const boxes = [...target.form.querySelectorAll("input")].filter((it) => it.type === "checkbox");
  for (const box of boxes) {
    if (target.name === "all" && box.name === "concerned") box.checked = target.checked;
    if (target.name === "concerned" && box.name === "all" && !target.checked) box.checked = false;
  }
});

// The files of a submission are listed only on request, because that is logged.
dialog.addEventListener("change", ({ target }) => {
  if (target instanceof HTMLInputElement && target.form && target.matches(".chosen:not(:has(.inset)) [name=partial]:checked")) send(target.form, null);
});

closeButton.addEventListener("click", () => isSigning() || dialog.close());
dialog.addEventListener("cancel", (event) => isSigning() && event.preventDefault());
dialog.addEventListener("close", () => {
  if (dialog.open || !dialog.isConnected) return;
  if (isSigning()) return dialog.showModal();
  loads++;
  // Some of several statements may have been logged before one was refused.
  if (find(dialog, "[data-entry]")) refresh(matter, false);
  dialog.remove();
});

addEventListener("signed", (event) => {
  event.preventDefault();
  refresh(find(dialog, "#next")?.getAttribute("href") ?? matter, true);
});

export {};
