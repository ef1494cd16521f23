// Keys under a passphrase: EncryptedPrivateKeyInfo (RFC 5958 §3) by PBES2 (RFC 8018 §6.2), in the one form that this
// page, the program "attestry" and OpenSSL all write and read: PBKDF2 with HMAC-SHA-256, then AES-256-CBC.

const ROUNDS = 600_000;
// A file says how much work it is to open it.
const ROUNDS_MAX = 10_000_000;
const BLOCK_BYTES = 16;

function algorithm(id, parameters) {
  const bytes = Uint8Array.from(id.match(/../g), (digits) => parseInt(digits, 16));
  return der(0x30, der(0x06, bytes), parameters);
}

function protectedKey({ salt, rounds, iv, sealed }) {
  const authentication = algorithm("2a864886f70d0209", der(0x05));
  const derivation = algorithm("2a864886f70d01050c", der(0x30, der(0x04, salt), derNumber(rounds), authentication));
  const cipher = algorithm("60864801650304012a", der(0x04, iv));
  return der(0x30, algorithm("2a864886f70d01050d", der(0x30, derivation, cipher)), der(0x04, sealed));
}

// The parts of a protected key; null for one that is protected in another way.
function partsOf(bytes) {
  const [, , salt, count, , , , iv, sealed] = derLeaves(bytes);
  if (sealed === undefined || count.length > 4) return null;
  const parts = { salt, rounds: numberOf(count), iv, sealed };
  const isFit = parts.rounds > 0 && parts.rounds <= ROUNDS_MAX && iv.length === BLOCK_BYTES;
  return isFit && sameBytes(protectedKey(parts), bytes) ? parts : null;
}

async function cipherOf(passphrase, { salt, rounds }) {
  // Keyboards write one letter in several ways.
  const typed = utf8(passphrase.normalize("NFC"));
  const secret = await crypto.subtle.importKey("raw", typed, "PBKDF2", false, ["deriveKey"]);
  const derivation = { name: "PBKDF2", hash: "SHA-256", salt, iterations: rounds };
  return crypto.subtle.deriveKey(derivation, secret, { name: "AES-CBC", length: 256 }, false, ["encrypt", "decrypt"]);
}

async function protect(key, passphrase) {
  const random = () => crypto.getRandomValues(new Uint8Array(BLOCK_BYTES));
  const parts = { salt: random(), rounds: ROUNDS, iv: random() };
  const cipher = await cipherOf(passphrase, parts);
  const sealed = await crypto.subtle.encrypt({ name: "AES-CBC", iv: parts.iv }, cipher, key);
  return protectedKey({ ...parts, sealed: new Uint8Array(sealed) });
}

// The key; null if this is not its passphrase.
async function unprotect(parts, passphrase) {
  const cipher = await cipherOf(passphrase, parts);
  const opened = await crypto.subtle.decrypt({ name: "AES-CBC", iv: parts.iv }, cipher, parts.sealed).catch(() => null);
  const key = new Uint8Array(opened ?? []);
  // Of 256 wrong passphrases one seems to open it, and leaves nonsense.
  return isDerSequence(key) ? key : null;
}
