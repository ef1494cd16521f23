// Lists the unfinished drafts that this browser keeps for the contractor. The service does not know of them.

/// <reference path="member.js" />
/* global inStore */

/** @param {HTMLElement} section */
async function listDrafts(section) {
  const { thumbprint, keptSeconds, untitled = "" } = section.dataset;
  /** @type {{id: string, thumbprint: string, page: string, changed: number, replies?: Record<string, string[]>}[]} */
  const drafts = await inStore("drafts", "readonly", (/** @type {IDBObjectStore} */ records) => records.getAll()).catch(() => []);
  const format = new Intl.DateTimeFormat(document.documentElement.lang, { dateStyle: "long", timeStyle: "short" });
  for (const draft of drafts.sort((one, other) => other.changed - one.changed)) {
    // Drafts that a portal prepared have their own list.
    const isOwn = draft.thumbprint === thumbprint && draft.page?.startsWith("/submissions/");
    if (!isOwn || !draft.replies || draft.changed < Date.now() - 1000 * Number(keptSeconds)) continue;
    const item = document.createElement("li");
    item.append(
      Object.assign(document.createElement("a"), { href: `${draft.page}?draft=${draft.id}`, dir: "auto", textContent: draft.replies.title?.[0] || untitled }),
      Object.assign(document.createElement("p"), { className: "small", textContent: format.format(draft.changed) }),
    );
    section.querySelector("ul")?.append(item);
    section.hidden = false;
  }
}

listDrafts(/** @type {HTMLElement} */ (document.getElementById("unfinished-drafts")));
