// Passphrases, where somebody types them.

// Fields are shown as they are typed while their box is ticked.
document.addEventListener("change", ({ target }) => {
  if (target.dataset.shows === undefined) return;
  for (const id of target.dataset.shows.split(" ")) {
    document.getElementById(id).type = target.checked ? "text" : "password";
  }
});

// Browsers remember what was sent in fields that are shown.
document.addEventListener("submit", ({ target }) => {
  for (const box of target.querySelectorAll("[data-shows]:checked")) box.click();
});

// Whether the question was answered, and not left.
function isAnswered(dialog) {
  return new Promise((resolve) => {
    dialog.onclose = () => resolve(false);
    dialog.onsubmit = (event) => {
      if (event.submitter.value === "leave") return;
      event.preventDefault();
      resolve(true);
    };
  });
}

// Those of some protected keys that this passphrase opens, each with its position.
async function openAll(keys, passphrase) {
  const open = async (stored, position) => ({ position, bytes: partsOf(stored) && (await unprotect(partsOf(stored), passphrase)) });
  return (await Promise.all(keys.map(open))).filter(({ bytes }) => bytes !== null);
}

// Asks for a passphrase until it opens at least one of some protected keys, or the member cancels, and returns all
// that it opens. The source is a list of their bytes, or a function that fetches it once a passphrase has been entered.
async function unlock(source) {
  const dialog = document.getElementById("locked").content.cloneNode(true).firstElementChild;
  const parse = (keys) => (keys.some(partsOf) ? keys : fail(dialog.dataset.unknown));
  let parts = typeof source === "function" ? null : parse(source);
  document.body.append(dialog);
  const [typed, problem] = [dialog.querySelector("[type=password]"), dialog.querySelector(".fault")];
  dialog.showModal();
  try {
    while (dialog.open && (await isAnswered(dialog))) {
      // Said anew each time, so that it is read out each time.
      problem.textContent = "";
      parts ??= parse(await source());
      const opened = await openAll(parts, typed.value);
      if (opened.length > 0) return opened.map(({ bytes }) => bytes);
      problem.textContent = dialog.dataset.wrong;
      typed.select();
    }
    return fail("");
  } finally {
    // The focus goes back to where it was.
    dialog.close();
    dialog.remove();
  }
}
