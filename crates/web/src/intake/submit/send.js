// Sends files: small ones together, large ones in parts that go on where they stopped. What is there is
// not sent again. The size of a request follows the speed of the link and the limit of any proxy.

const DIGESTS_ASKED = 10_000;
const CONFLICT = 409;
const NOT_FOUND = 404;

// Bytes that a digest takes in a question, and that surround a file in a pack.
const DIGEST_BYTES = 68;
const FRAME_BYTES = 40;
// The first request is below the 1 MiB that nginx allows by default, and none shrinks below the least.
const FIRST_BYTES = 512 * 1024;
const LEAST_BYTES = 16 * 1024;
// A request that is quicker than the one doubles the next; one that is slower than the other halves it.
const QUICK_MS = 4000;
const SLOW_MS = 16_000;
// The size of the next request, and what no proxy has refused as too large.
const pace = { bytes: FIRST_BYTES, most: Number(form.dataset.partBytes) };

/**
 * Makes a request, and sizes the next one by how it went.
 * @param {number} length Bytes of its body.
 * @param {() => Promise<Response>} request
 * @returns {Promise<Response | null>} Null if it was too large for a proxy, and a smaller one is worth trying.
 */
async function paced(length, request) {
  const started = performance.now();
  const half = Math.max(Math.min(Math.floor(length / 2), pace.bytes), LEAST_BYTES);
  try {
    const answer = await request();
    const took = performance.now() - started;
    if (took < QUICK_MS) pace.bytes = Math.min(Math.max(pace.bytes, 2 * length), pace.most);
    else if (took > SLOW_MS) pace.bytes = half;
    return answer;
  } catch (error) {
    if (length <= LEAST_BYTES) throw error;
    pace.bytes = half;
    if (error.status !== TOO_LARGE) throw error;
    pace.most = half;
    return null;
  }
}

async function missing(digests) {
  const found = new Set();
  for (let from = 0; from < digests.length; ) {
    const sha256 = digests.slice(from, from + Math.min(DIGESTS_ASKED, Math.floor(pace.bytes / DIGEST_BYTES)));
    const answer = await paced(sha256.length * DIGEST_BYTES, () => askJson(place("files/missing"), { sha256 }));
    if (answer === null) continue;
    for (const digest of (await answer.json()).missing) found.add(digest);
    from += sha256.length;
  }
  return found;
}

// From where a file still has to be sent; null once all of it is there.
function offsetIn({ headers }) {
  return headers.get("upload-complete") === "?1" ? null : Number(headers.get("upload-offset"));
}

async function offsetOf(path) {
  const state = await ask(path, { method: "HEAD", outcomes: [NOT_FOUND] });
  return state.status === NOT_FOUND ? 0 : offsetIn(state);
}

async function sendLarge(digest, file, told) {
  const path = place(`files/${digest}`);
  let offset = await offsetOf(path);
  let cuts = 0;
  const waitForLine = async (error) => {
    cuts += 1;
    if (!error.isForLater || cuts === ATTEMPTS) throw error;
    await pause(cuts);
    return null;
  };
  told(offset ?? file.size);
  // Half of the parts that a file may have are left for requests that break off.
  const least = Math.ceil(file.size / (Number(form.dataset.parts) / 2));
  while (offset !== null) {
    require(least <= pace.most, form.dataset.tooLarge);
    const end = Math.min(offset + Math.max(pace.bytes, least), file.size);
    const headers = {
      "content-type": "application/partial-upload", "upload-offset": offset, "upload-length": file.size,
      "upload-complete": end === file.size ? "?1" : "?0",
    };
    const body = file.slice(offset, end);
    const request = { method: "PATCH", headers, body, outcomes: [CONFLICT], attempts: 1 };
    const answer = await paced(body.size, () => ask(path, request)).catch(waitForLine);
    // What arrived before the line was cut stays there, and an earlier try may have got further than anybody heard.
    const isHeard = answer !== null && answer.status !== CONFLICT;
    const next = isHeard ? offsetIn(answer) : await offsetOf(path);
    if (next === null || next > offset) {
      cuts = 0;
    } else if (answer !== null) {
      // The service will not have the file.
      const said = await answer.json().catch(() => ({}));
      fail(problemText(said) ?? offline);
    }
    told((next ?? file.size) - offset);
    offset = next;
  }
}

function sendPack(pack) {
  const parts = pack.flatMap(([digest, file]) => [cborBytes(hashOfHex(digest)), cborHead(2, file.size), file]);
  const body = new Blob(parts);
  return paced(body.size, () => ask(place("files"), { headers: { "content-type": "application/cbor-seq" }, body }));
}

// Sends these files, by digest; `told` hears of bytes that are there.
async function sendFiles(files, told, isNew = false) {
  const { packBytes, packedBytes, packedFiles } = form.dataset;
  // Small files of a new submission are sent without asking, which saves a round trip.
  const isSmall = [...files.values()].reduce((sum, { size }) => sum + size + FRAME_BYTES, 0) <= FIRST_BYTES;
  const absent = isNew && isSmall ? files : await missing([...files.keys()]);
  const small = [];
  for (const [digest, file] of files) {
    if (!absent.has(digest)) told(file.size);
    else if (file.size > Number(packedBytes)) await sendLarge(digest, file, told);
    else small.push([digest, file]);
  }
  while (small.length > 0) {
    let room = Math.min(pace.bytes, Number(packBytes));
    const pack = small.slice(0, Number(packedFiles)).filter(([, file]) => (room -= file.size + FRAME_BYTES) >= 0);
    if (pack.length === 0) await sendLarge(...small.shift(), told);
    else if (await sendPack(pack)) told(small.splice(0, pack.length).reduce((sum, [, file]) => sum + file.size, 0));
  }
}
