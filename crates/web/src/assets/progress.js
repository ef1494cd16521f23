// Shows how far an export or an erasure has come.

const POLL_MS = 1000;

/**
 * @typedef {{ is_running: boolean, is_aborted?: boolean, total: number, held?: number, failed: string[] }} Summary
 * @typedef {Summary & Record<string, unknown>} Progress
 */

/**
 * Fills in a panel. Each `data-stage` names a count of submissions, and each `data-if` a reason to show an element.
 * @param {HTMLElement} panel
 * @param {Progress} state
 */
function show(panel, state) {
  const number = new Intl.NumberFormat(document.documentElement.lang);
  const stages = [...panel.querySelectorAll("[data-stage]")];
  let done = 0;
  for (const stage of stages) {
    const count = Number(state[stage.getAttribute("data-stage") ?? ""]);
    stage.textContent = `${number.format(count)} / ${number.format(state.total)}`;
    done += count;
  }
  panel.querySelector("progress")?.setAttribute("value", String(done / (stages.length * state.total || 1)));
  /** @type {Record<string, unknown>} */
  const reasons = {
    held: state.held,
    failed: state.failed.join(", "),
    aborted: state.is_aborted,
    ended: !state.is_running,
  };
  for (const element of panel.querySelectorAll("[data-if]")) {
    const reason = reasons[element.getAttribute("data-if") ?? ""];
    element.toggleAttribute("hidden", !reason);
    element.querySelector("span")?.replaceChildren(String(reason));
  }
}

/**
 * Polls until the work has ended, or the panel is removed or given other work.
 * @param {HTMLElement} panel
 * @param {string} url
 */
async function follow(panel, url) {
  panel.dataset.following = url;
  while (panel.isConnected && panel.dataset.following === url) {
    const response = await fetch(url).catch(() => null);
    if (response && (response.redirected || [401, 403, 404].includes(response.status))) return;
    /** @type {Progress | null} */
    const state = response?.ok ? await response.json().catch(() => null) : null;
    if (state && panel.dataset.following === url) {
      show(panel, state);
      panel.hidden = false;
      if (!state.is_running) return;
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

function followErasure() {
  const panel = document.getElementById("erasure-progress");
  if (panel?.dataset.url && !panel.dataset.following) follow(panel, panel.dataset.url);
}

document.addEventListener("submit", ({ target: form, submitter }) => {
  if (!(form instanceof HTMLFormElement)) return;
  const panel = form.querySelector(".export-progress");
  const ticket = form.elements.namedItem("ticket");
  const isExport = form.getAttribute("action") === "/export" || submitter?.getAttribute("value") === "export";
  if (!isExport || !(panel instanceof HTMLElement) || !(ticket instanceof HTMLInputElement)) return;
  ticket.value = [...crypto.getRandomValues(new Uint8Array(16))].map((it) => it.toString(16).padStart(2, "0")).join("");
  panel.hidden = true;
  follow(panel, `/export/progress?ticket=${ticket.value}`);
});

// A case's page replaces its content after each step.
new MutationObserver(followErasure).observe(document.body, { childList: true, subtree: true });
followErasure();

export {};
