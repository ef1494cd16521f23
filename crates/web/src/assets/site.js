// What every page gains from scripts: the reader's own time, buttons that copy, details in print.

/** @param {ParentNode} root */
function enhance(root) {
  for (const time of root.querySelectorAll("time[datetime]")) inOwnTime(time);

  // What has to be mended in a form is where whoever sent it goes on, and what is read to them first.
  const toMend = root.querySelector("main .summary[role=alert]");
  if (toMend) {
    toMend.tabIndex = -1;
    toMend.focus();
  }

  // It leads to the field, which says the same. Fields of one name have other ids, and some are not shown.
  const toField = root.querySelector("#mend");
  if (toField) {
    const named = [...document.getElementsByName(toField.getAttribute("href").slice(1))];
    const field = named.find((it) => it.type !== "hidden");
    if (field) toField.href = `#${field.id}`;
    else toField.removeAttribute("href");
    if (field && (named.length === 1 || field.type === "radio")) {
      const place = field.closest(".field");
      const said = Object.assign(document.createElement("p"), { className: "fault", textContent: toField.textContent });
      place?.classList.add("faulty");
      (field.closest(".tick") ?? field).before(said);
      field.setAttribute("aria-describedby", `mend ${field.getAttribute("aria-describedby") ?? ""}`);
    }
  }

  for (const button of root.querySelectorAll("button[data-copy]")) {
    if (!navigator.clipboard) continue;
    button.hidden = false;
    button.addEventListener("click", async () => {
      await navigator.clipboard.writeText(document.getElementById(button.dataset.copy).textContent);
      button.textContent = button.dataset.done;
    });
  }
}

enhance(document);
// A case's page loads its forms in place (matter.js).
addEventListener("inserted", ({ target }) => enhance(target));

// What comes after # is for the page alone, such as the code of an invitation: another language keeps it.
document.querySelector("form.languages")?.addEventListener("submit", ({ target }) => {
  target.action += location.hash;
  // A page that came by a form has the address of that form by now (typed.js); its own may only take forms.
  target.elements.back.value = location.pathname + location.search;
});

// Whoever comes next to this browser finds no key in it, nor what was typed.
document.querySelector("form[action='/sign-out']")?.addEventListener("submit", () => {
  indexedDB.deleteDatabase("attestry");
  sessionStorage.clear();
  localStorage.removeItem("passphrase-key");
});

// Nor where the session ran out. A page that another site linked to is made without the cookie, so the service is
// asked once more: it leads whoever is signed in away from signing in. Nobody signs in meanwhile (key.js).
async function forgetKeys() {
  if (!(await indexedDB.databases()).some(({ name }) => name === "attestry")) return;
  if (!(await fetch("/sign-in", { redirect: "manual" })).ok) return;
  const database = await new Promise((resolve, reject) => {
    Object.assign(indexedDB.open("attestry"), { onsuccess: ({ target }) => resolve(target.result), onerror: reject });
  });
  if (database.objectStoreNames.contains("keys")) database.transaction("keys", "readwrite").objectStore("keys").clear();
  database.close();
}

if (document.querySelector(".top a[href='/sign-in']")) navigator.locks?.request("session", forgetKeys).catch(() => {});

addEventListener("beforeprint", () => {
  for (const item of document.querySelectorAll("main details")) item.open = true;
});
