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

// Opens a protected key: asks for its passphrase until that is the right one, or nobody wants to say it. The source
// is the key's bytes, or a function that fetches them once a passphrase has been entered.
async function unlock(source) {
  const dialog = document.getElementById("locked").content.cloneNode(true).firstElementChild;
  const parse = (bytes) => partsOf(bytes) ?? fail(dialog.dataset.unknown);
  let parts = typeof source === "function" ? null : parse(source);
  document.body.append(dialog);
  const [typed, problem] = [dialog.querySelector("[type=password]"), dialog.querySelector(".fault")];
  dialog.showModal();
  try {
    while (dialog.open && (await isAnswered(dialog))) {
      // Said anew each time, so that it is read out each time.
      problem.textContent = "";
      parts ??= parse(await source());
      const key = await unprotect(parts, typed.value);
      if (key !== null) return key;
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
