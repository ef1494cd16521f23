// What is taken back while the page is open, by the feed that programs follow.

// Asking keeps a session alive, and an open page should not do so all day.
const LISTEN_MS = 20 * 60 * 1000;

const [heard, over, list] = ["heard", "over", "taken-back"].map((id) => document.getElementById(id));

function rowOf({ index, submission, disposition, purposes, effective_at: at, releases }) {
  const row = document.getElementById("blank").content.cloneNode(true);
  row.querySelector("strong").append(` (${submission.slice(0, 8)})`);
  row.querySelector("code").textContent = submission;
  for (const word of row.querySelectorAll("[data-word]")) {
    if (![disposition, ...purposes].includes(word.dataset.word)) word.remove();
  }
  if (purposes.length === 0) row.querySelector(".still").remove();
  const release = row.querySelector(".release");
  release.replaceWith(...releases.flatMap(({ version }) => {
    const link = release.cloneNode(true);
    link.href = `/releases/${version}`;
    link.append(version);
    return [link, " "];
  }));
  const proof = row.querySelector(".proof");
  proof.href = `/log/${index}`;
  proof.textContent = proof.textContent.replace("#", index.toLocaleString(language));
  const time = row.querySelector("time");
  time.dateTime = at;
  const words = new Date(at).toLocaleString(language, { dateStyle: "long", timeStyle: "short", timeZone: "UTC" });
  time.textContent = `${words} UTC`;
  inOwnTime(time);
  return row;
}

const feed = new EventSource(`/api/v1/withdrawals/events?from=${heard.dataset.from}`);

function end() {
  feed.close();
  heard.hidden = true;
  over.hidden = false;
}

feed.addEventListener("open", () => {
  heard.hidden = false;
});
feed.addEventListener("withdrawal", ({ data }) => {
  document.getElementById("none")?.remove();
  list.hidden = false;
  list.prepend(rowOf(JSON.parse(data)));
});
// It comes back by itself from everything but a refusal.
feed.addEventListener("error", () => {
  if (feed.readyState === EventSource.CLOSED) end();
});
setTimeout(end, LISTEN_MS);
