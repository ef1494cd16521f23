// What this browser keeps for a member: their key, in a form that cannot be exported, and their drafts.

// What this browser keeps, with the name of what tells the records apart.
const STORES = { keys: "thumbprint", drafts: "id", chosen: "id" };
let opened = null;
// Whether somebody signed out, here or in another tab: then everything is gone, and pages that are still open
// must not bring it back while nobody is signed in.
let isEmptied = false;

function openStores() {
  opened ??= new Promise((resolve, reject) => {
    const opening = indexedDB.open("attestry", 2);
    opening.onupgradeneeded = () => {
      const { result: database } = opening;
      const missing = Object.entries(STORES).filter(([name]) => !database.objectStoreNames.contains(name));
      for (const [name, keyPath] of missing) database.createObjectStore(name, { keyPath });
    };
    opening.onerror = () => reject(opening.error);
    opening.onsuccess = () => {
      const { result: database } = opening;
      database.onversionchange = ({ newVersion }) => {
        isEmptied ||= newVersion === null;
        database.close();
        opened = null;
        if (isEmptied) dispatchEvent(new Event("emptied"));
      };
      resolve(database);
    };
  });
  return opened;
}

// One request to what this browser keeps.
async function inStore(name, mode, act) {
  const database = await openStores();
  return new Promise((resolve, reject) => {
    const change = database.transaction(name, mode);
    const request = act(change.objectStore(name));
    change.oncomplete = () => resolve(request.result);
    change.onabort = () => reject(change.error);
  });
}

function keepKey(key) {
  return inStore("keys", "readwrite", (keys) => keys.put(key));
}

// The key with this thumbprint; undefined if this browser does not keep it.
function keptKey(thumbprint) {
  return inStore("keys", "readonly", (keys) => keys.get(thumbprint));
}

/**
 * A problem of the API in the language of the page, or its English detail if the page has no message for its type.
 * @param {{type?: string, detail?: string} | null | undefined} problem
 * @returns {string | undefined}
 */
function problemText(problem) {
  const messages = JSON.parse(document.getElementById("locked")?.dataset.problems ?? "{}");
  return messages[problem?.type?.split(":").pop() ?? ""] ?? problem?.detail;
}
