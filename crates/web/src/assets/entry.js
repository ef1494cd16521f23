
// Follows the path of one entry to the root that the log signed, and draws it.
async function checkEntry(place) {
  const { index, leaf, key } = place.dataset;
  const answer = await fetch(`/api/v1/entries/${index}/proof?wait=true`).catch(() => null);
  if (!answer?.ok) throw new Missing();
  const proof = parseLogProof(new Uint8Array(await answer.arrayBuffer()), "the proof");
  require(proof.index === Number(index), "the proof is for another entry");
  const checkpoint = parseCheckpoint(proof.checkpoint, "the checkpoint");
  await judgeCheckpoint(checkpoint, await parseTrust(key), "the checkpoint");
  const own = hashOfHex(leaf);
  const { root, steps } = await followPath(own, proof.index, checkpoint.size, proof.path, "the proof");
  require(sameBytes(root, checkpoint.root), "the path does not lead to the root");
  return drawPath({ index: proof.index, leaf: own, root, provenAt: checkpoint.size, steps });
}

const place = document.getElementById("path");
const status = place.querySelector(".status");
status.textContent = place.dataset.busy;
try {
  const drawing = await checkEntry(place);
  place.querySelector(".drawn").append(drawing);
  status.textContent = place.dataset.holds;
  status.dataset.holds = "yes";
} catch (error) {
  const isMissing = error instanceof Missing;
  status.textContent = isMissing ? place.dataset.offline : place.dataset.fails;
  status.dataset.holds = isMissing ? "unknown" : "no";
  place.querySelector(".drawn").append(html("p", { lang: "en" }, error instanceof Fault ? error.message : ""));
}
