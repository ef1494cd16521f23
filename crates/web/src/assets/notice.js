// Objections: sent once, with fingerprints of files that are taken here.

// What the button says is done once, however often it is pressed.
form.addEventListener("submit", (event) => {
  if (form.dataset.sent) return event.preventDefault();
  form.dataset.sent = "yes";
  setTimeout(() => delete form.dataset.sent, 5000);
});

// Names of files are for whoever fills in the form.
form.addEventListener("formdata", ({ formData }) => {
  if (formData.has("files")) formData.set("files", formData.get("files").replace(/^(\S+).*$/gm, "$1"));
});

// Fingerprints are taken here; the files stay where they are.
for (const field of form.querySelectorAll("textarea[data-choose]")) {
  const chooser = element("input", { type: "file", multiple: true, hidden: true });
  const button = element("button", { type: "button", className: "quiet" }, field.dataset.choose);
  const problem = element("p", { className: "fault" });
  problem.setAttribute("role", "alert");
  // The same file can be chosen again once it can be read.
  button.addEventListener("click", () => {
    chooser.value = "";
    chooser.click();
  });
  chooser.addEventListener("change", async () => {
    button.textContent = field.dataset.busy;
    problem.textContent = "";
    try {
      for (const file of chooser.files) {
        const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", await file.arrayBuffer()));
        const hex = Array.from(digest, (byte) => byte.toString(16).padStart(2, "0")).join("");
        field.value += `${field.value === "" || field.value.endsWith("\n") ? "" : "\n"}${hex}  ${file.name}\n`;
      }
    } catch {
      problem.textContent = field.dataset.gone;
    }
    button.textContent = field.dataset.choose;
  });
  const row = element("p", {}, button, chooser);
  field.after(problem, row);
}
