// Beside the page: takes digests of files and puts lists of them together.

// The browser takes digests faster than we do, but only of a whole file, which is then in memory twice. Two workers
// so take a sixteenth of the device's memory at most. Not every browser says how much that is.
const MEMORY_GIB = navigator.deviceMemory ?? 4;
const WHOLE_MAX = (MEMORY_GIB * 2 ** 30) / 64;
const PIECE = 2 ** 20;
// Each word has the page draw its progress anew, on a core that is wanted here.
const TOLD_EVERY = 16 * PIECE;

// The browser reads ahead while a piece is hashed. Each piece takes the place of the one before it, where a browser
// can do that; the others take no notice of the buffer.
async function* piecesOf(file) {
  const stream = file.stream();
  let reader;
  try {
    reader = stream.getReader({ mode: "byob" });
  } catch {
    reader = stream.getReader();
  }
  for (let buffer = new ArrayBuffer(PIECE); ; ) {
    const { done, value: piece } = await reader.read(new Uint8Array(buffer));
    if (done) return;
    yield piece;
    buffer = piece.buffer;
  }
}

async function digestOf(file, told) {
  if (file.size <= WHOLE_MAX) {
    const digest = await sha256(new Uint8Array(await file.arrayBuffer()));
    told(file.size);
    return digest;
  }
  const running = new Sha256();
  let untold = 0;
  for await (const piece of piecesOf(file)) {
    running.update(piece);
    untold += piece.length;
    if (untold < TOLD_EVERY) continue;
    told(untold);
    untold = 0;
  }
  told(untold);
  return running.finish();
}

const acts = {
  // The SHA-256 of a file, in hex.
  async digest({ file }, told) {
    return hex(await digestOf(file, told));
  },

  // The list that a commitment is to, as it is stored, and the commitment.
  async list({ role, files }) {
    files.sort((a, b) => compareText(a.path, b.path));
    const leaves = [];
    for (const file of files) leaves.push(await fileLeaf(file));
    const root = await batchRoot(leaves);
    const commitment = hex(await sha256(utf8("attestry/manifest/v1"), u64(files.length), root));
    const size = files.reduce((sum, file) => sum + file.size, 0);
    const list = { schema: "attestry/openings/v1", role, count: files.length, total_size: size, commitment, files };
    const openings = utf8(JSON.stringify(list));
    return { role, count: files.length, commitment, openings, sha256: hex(await sha256(openings)) };
  },
};

addEventListener("message", async ({ data: { number, act, what } }) => {
  try {
    const result = await acts[act](what, (done) => postMessage({ number, done }));
    postMessage({ number, result });
  } catch (error) {
    postMessage({ number, problem: error.message });
  }
});
