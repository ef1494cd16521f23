// The key of this very log, for whoever has compared it.
document.getElementById("own-key").addEventListener("click", (event) => {
  page.at("trust-text").value = event.target.dataset.key;
  examine();
});

// A consumer can sign a receipt for the release that was just verified, with the verifier's own figures.
page.at("verdict").addEventListener("verdict", ({ target }) => {
  const form = page.at("receipt");
  if (form === null) return;
  const found = page.release?.members.size > 0 ? page.release : null;
  page.at("receipt-trust").hidden = found === null || target.dataset.verdict !== "unconfirmed";
  form.hidden = found === null || target.dataset.verdict !== "verified";
  if (form.hidden) return;
  form.setAttribute("action", `/releases/${encodeURIComponent(found.release.version)}/receipt`);
  const fields = { stated: found.leaf, members: found.members.size, files: found.fileCount, "as-of": found.release.judged_at };
  for (const [name, value] of Object.entries(fields)) form.elements[name].value = value;
});
