// DER (X.690 §10), as far as key files need it: values below 64 KiB.

const CONSTRUCTED = 0x20;
const LONG = 0x80;

function der(tag, ...parts) {
  const content = concat(...parts);
  const size = [content.length >> 8, content.length & 0xff].slice(content.length > 0xff ? 0 : 1);
  const head = content.length < LONG ? [tag, content.length] : [tag, LONG + size.length, ...size];
  return concat(Uint8Array.from(head), content);
}

// A number above zero.
function derNumber(number) {
  const bytes = [];
  for (let rest = number; rest > 0; rest = Math.floor(rest / 256)) bytes.unshift(rest % 256);
  // The first bit would be a sign.
  if (bytes[0] >= LONG) bytes.unshift(0);
  return der(0x02, Uint8Array.from(bytes));
}

function numberOf(bytes) {
  return bytes.reduce((sum, byte) => sum * 256 + byte, 0);
}

// Where the content of the value at a position begins.
function derStart(bytes, at) {
  return at + 2 + Math.max(0, bytes[at + 1] - LONG);
}

// What is in the values that hold no others, in their order. Nothing is checked: whoever reads with this writes
// anew what they found, and compares.
function derLeaves(bytes) {
  const leaves = [];
  for (let at = 0; at < bytes.length; ) {
    const [tag, size] = bytes.subarray(at, at + 2);
    const start = derStart(bytes, at);
    if (tag & CONSTRUCTED) {
      at = start;
    } else {
      at = start + (size < LONG ? size : numberOf(bytes.subarray(at + 2, start)));
      leaves.push(bytes.subarray(start, at));
    }
  }
  return leaves;
}

// Whether this is one value that holds others, and nothing besides.
function isDerSequence(bytes) {
  return sameBytes(der(0x30, bytes.subarray(derStart(bytes, 0))), bytes);
}
