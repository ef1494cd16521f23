// SHA-256 (FIPS 180-4) a piece at a time. Browsers take digests of whole buffers only, and large files do
// not fit into one.

const BLOCK = 64;
const FRACTIONS = Int32Array.of(
  0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
  0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
  0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
  0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
  0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
  0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
  0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
  0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
);

class Sha256 {
  constructor() {
    this.state = Int32Array.of(
      0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19,
    );
    // The beginning of a block that is not whole yet.
    this.rest = new Uint8Array(BLOCK);
    this.length = 0;
  }

  update(bytes) {
    const filled = this.length % BLOCK;
    this.length += bytes.length;
    let from = 0;
    if (filled > 0) {
      from = Math.min(BLOCK - filled, bytes.length);
      this.rest.set(bytes.subarray(0, from), filled);
      if (filled + from < BLOCK) return;
      this.blocks(this.rest, 0, BLOCK);
    }
    const end = bytes.length - ((bytes.length - from) % BLOCK);
    this.blocks(bytes, from, end);
    this.rest.set(bytes.subarray(end));
  }

  finish() {
    const bits = this.length * 8;
    const filled = this.length % BLOCK;
    const end = new Uint8Array(filled < 56 ? BLOCK - filled : 2 * BLOCK - filled);
    end[0] = 0x80;
    const view = new DataView(end.buffer);
    view.setUint32(end.length - 8, Math.floor(bits / 2 ** 32));
    view.setUint32(end.length - 4, bits % 2 ** 32);
    this.update(end);
    const digest = new DataView(new ArrayBuffer(32));
    this.state.forEach((word, number) => digest.setInt32(4 * number, word));
    return new Uint8Array(digest.buffer);
  }

  // Nearly all time is spent here, so everything is a 32-bit number in a variable of its own, and nothing is called.
  // Four rounds are written out: from one to the next the variables change their parts instead of their values.
  // With more of them, Safari's compiler makes slower code.
  blocks(bytes, from, end) {
    const { state } = this;
    const fractions = FRACTIONS;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (let at = from; at < end; at += BLOCK) {
      let a = state[0], b = state[1], c = state[2], d = state[3];
      let e = state[4], f = state[5], g = state[6], h = state[7];
      let w0 = view.getInt32(at), w1 = view.getInt32(at + 4), w2 = view.getInt32(at + 8);
      let w3 = view.getInt32(at + 12), w4 = view.getInt32(at + 16), w5 = view.getInt32(at + 20);
      let w6 = view.getInt32(at + 24), w7 = view.getInt32(at + 28), w8 = view.getInt32(at + 32);
      let w9 = view.getInt32(at + 36), w10 = view.getInt32(at + 40), w11 = view.getInt32(at + 44);
      let w12 = view.getInt32(at + 48), w13 = view.getInt32(at + 52), w14 = view.getInt32(at + 56);
      let w15 = view.getInt32(at + 60);
      for (let round = 0; round < 64; round += 4) {
        h = (h + fractions[round] + w0 + (g ^ (e & (f ^ g)))) | 0;
        h = (h + (((e >>> 6) | (e << 26)) ^ ((e >>> 11) | (e << 21)) ^ ((e >>> 25) | (e << 7)))) | 0;
        d = (d + h) | 0;
        h = (h + ((a & b) | (c & (a | b)))) | 0;
        h = (h + (((a >>> 2) | (a << 30)) ^ ((a >>> 13) | (a << 19)) ^ ((a >>> 22) | (a << 10)))) | 0;

        g = (g + fractions[round + 1] + w1 + (f ^ (d & (e ^ f)))) | 0;
        g = (g + (((d >>> 6) | (d << 26)) ^ ((d >>> 11) | (d << 21)) ^ ((d >>> 25) | (d << 7)))) | 0;
        c = (c + g) | 0;
        g = (g + ((h & a) | (b & (h | a)))) | 0;
        g = (g + (((h >>> 2) | (h << 30)) ^ ((h >>> 13) | (h << 19)) ^ ((h >>> 22) | (h << 10)))) | 0;

        f = (f + fractions[round + 2] + w2 + (e ^ (c & (d ^ e)))) | 0;
        f = (f + (((c >>> 6) | (c << 26)) ^ ((c >>> 11) | (c << 21)) ^ ((c >>> 25) | (c << 7)))) | 0;
        b = (b + f) | 0;
        f = (f + ((g & h) | (a & (g | h)))) | 0;
        f = (f + (((g >>> 2) | (g << 30)) ^ ((g >>> 13) | (g << 19)) ^ ((g >>> 22) | (g << 10)))) | 0;

        e = (e + fractions[round + 3] + w3 + (d ^ (b & (c ^ d)))) | 0;
        e = (e + (((b >>> 6) | (b << 26)) ^ ((b >>> 11) | (b << 21)) ^ ((b >>> 25) | (b << 7)))) | 0;
        a = (a + e) | 0;
        e = (e + ((f & g) | (h & (f | g)))) | 0;
        e = (e + (((f >>> 2) | (f << 30)) ^ ((f >>> 13) | (f << 19)) ^ ((f >>> 22) | (f << 10)))) | 0;

        // Now a to d stand where e to h belong, and the other way round.
        const first = a, second = b, third = c, fourth = d;
        a = e; b = f; c = g; d = h;
        e = first; f = second; g = third; h = fourth;

        // Of the 64 words only the next sixteen are kept; each is made of four earlier ones.
        let n0 = 0, n1 = 0, n2 = 0, n3 = 0;
        if (round < 48) {
          n0 = (w0 + w9 + (((w1 >>> 7) | (w1 << 25)) ^ ((w1 >>> 18) | (w1 << 14)) ^ (w1 >>> 3))) | 0;
          n0 = (n0 + (((w14 >>> 17) | (w14 << 15)) ^ ((w14 >>> 19) | (w14 << 13)) ^ (w14 >>> 10))) | 0;
          n1 = (w1 + w10 + (((w2 >>> 7) | (w2 << 25)) ^ ((w2 >>> 18) | (w2 << 14)) ^ (w2 >>> 3))) | 0;
          n1 = (n1 + (((w15 >>> 17) | (w15 << 15)) ^ ((w15 >>> 19) | (w15 << 13)) ^ (w15 >>> 10))) | 0;
          n2 = (w2 + w11 + (((w3 >>> 7) | (w3 << 25)) ^ ((w3 >>> 18) | (w3 << 14)) ^ (w3 >>> 3))) | 0;
          n2 = (n2 + (((n0 >>> 17) | (n0 << 15)) ^ ((n0 >>> 19) | (n0 << 13)) ^ (n0 >>> 10))) | 0;
          n3 = (w3 + w12 + (((w4 >>> 7) | (w4 << 25)) ^ ((w4 >>> 18) | (w4 << 14)) ^ (w4 >>> 3))) | 0;
          n3 = (n3 + (((n1 >>> 17) | (n1 << 15)) ^ ((n1 >>> 19) | (n1 << 13)) ^ (n1 >>> 10))) | 0;
        }
        w0 = w4; w1 = w5; w2 = w6; w3 = w7;
        w4 = w8; w5 = w9; w6 = w10; w7 = w11;
        w8 = w12; w9 = w13; w10 = w14; w11 = w15;
        w12 = n0; w13 = n1; w14 = n2; w15 = n3;
      }
      state[0] += a; state[1] += b; state[2] += c; state[3] += d;
      state[4] += e; state[5] += f; state[6] += g; state[7] += h;
    }
  }
}
