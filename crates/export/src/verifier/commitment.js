// What the commitment to a list of files is made of: a complete binary tree over salted records.

// Bytes behind their length.
function measured(bytes) {
  return concat(u64(bytes.length), bytes);
}

async function fileLeaf({ path, size, media_type: mediaType, sha256: digest, salt }) {
  const fields = [utf8(path), u64(size), utf8(mediaType), hashOfHex(digest), hashOfBase64url(salt)];
  return sha256(LEAF, utf8("attestry/file/v1"), ...fields.map(measured));
}

// Leaves are the last nodes; the children of node i are 2i + 1 and 2i + 2.
async function batchRoot(leaves) {
  const nodes = [...new Array(leaves.length - 1), ...leaves];
  for (let node = leaves.length - 2; node >= 0; node--) {
    nodes[node] = await nodeHash(nodes[2 * node + 1], nodes[2 * node + 2]);
  }
  return nodes[0];
}
