// SHA-256 (FIPS 180-4) piece by piece. Web Crypto hashes only what is in memory as a whole.
import { bytesOf, hex } from "./bytes.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */

const WHOLE = 32 << 20; // files up to this size are left to Web Crypto, which is faster
const PIECE = 4 << 20;

/** fractionOfRoot gives the first 32 bits behind the point. @param {number} n @param {bigint} degree */
function fractionOfRoot(n, degree) {
  let found = 0n;
  for (let bit = 1n << 36n; bit > 0n; bit >>= 1n) {
    if ((found | bit) ** degree <= BigInt(n) << (32n * degree)) found |= bit;
  }
  return Number(BigInt.asIntN(32, found));
}

const PRIMES = [2];
for (let n = 3; PRIMES.length < 64; n++) if (PRIMES.every((p) => n % p)) PRIMES.push(n);
const ROUND = Int32Array.from(PRIMES, (p) => fractionOfRoot(p, 3n));
const INITIAL = Int32Array.from(PRIMES.slice(0, 8), (p) => fractionOfRoot(p, 2n));
const W = new Int32Array(64);

/** compress takes the 64 bytes from at on. @param {Int32Array} state @param {DataView} view @param {number} at */
function compress(state, view, at) {
  for (let i = 0; i < 16; i++) W[i] = view.getInt32(at + 4 * i);
  for (let i = 16; i < 64; i++) {
    const x = W[i - 15], y = W[i - 2];
    W[i] = (W[i - 16] + ((x >>> 7 | x << 25) ^ (x >>> 18 | x << 14) ^ x >>> 3) +
      W[i - 7] + ((y >>> 17 | y << 15) ^ (y >>> 19 | y << 13) ^ y >>> 10)) | 0;
  }
  let a = state[0], b = state[1], c = state[2], d = state[3], e = state[4], f = state[5], g = state[6], h = state[7];
  for (let i = 0; i < 64; i++) {
    const t = (h + ((e >>> 6 | e << 26) ^ (e >>> 11 | e << 21) ^ (e >>> 25 | e << 7)) + (g ^ e & (f ^ g)) + ROUND[i] + W[i]) | 0;
    const u = (((a >>> 2 | a << 30) ^ (a >>> 13 | a << 19) ^ (a >>> 22 | a << 10)) + (a & b | c & (a | b))) | 0;
    h = g, g = f, f = e, e = (d + t) | 0, d = c, c = b, b = a, a = (t + u) | 0;
  }
  state[0] += a, state[1] += b, state[2] += c, state[3] += d, state[4] += e, state[5] += f, state[6] += g, state[7] += h;
}

class Hash {
  length = 0;
  #state = INITIAL.slice();
  #block = new Uint8Array(64);

  /** @param {Uint8Array} bytes */
  add(bytes) {
    const held = this.length % 64, view = new DataView(bytes.buffer, bytes.byteOffset);
    let at = Math.min(64 - held, bytes.length);
    this.length += bytes.length;
    this.#block.set(bytes.subarray(0, at), held);
    if (held + at < 64) return;
    compress(this.#state, new DataView(this.#block.buffer), 0);
    for (; at + 64 <= bytes.length; at += 64) compress(this.#state, view, at);
    this.#block.set(bytes.subarray(at));
  }

  finish() {
    const padding = new Uint8Array(72 - ((this.length + 8) % 64)), sum = new DataView(new ArrayBuffer(32));
    padding[0] = 0x80;
    new DataView(padding.buffer).setBigUint64(padding.length - 8, BigInt(this.length) * 8n);
    this.add(padding);
    this.#state.forEach((word, i) => sum.setInt32(4 * i, word));
    return new Uint8Array(sum.buffer);
  }
}

/** @param {...(string | Bytes)} parts */
export function sha256(...parts) {
  const hash = new Hash();
  for (const part of parts) hash.add(bytesOf(part));
  return hash.finish();
}

/**
 * hashFile gives a file's SHA-256 in hex. Its memory does not grow with the file. In a page, call it in a worker.
 * @param {Blob | Bytes | ArrayBuffer | AsyncIterable<Uint8Array>} file @param {(bytes: number) => void} [progress]
 */
export async function hashFile(file, progress) {
  if (file instanceof ArrayBuffer || file instanceof Uint8Array) file = new Blob([file]);
  if (file instanceof Blob && file.size <= WHOLE && globalThis.crypto?.subtle) {
    return hex(new Uint8Array(await crypto.subtle.digest("SHA-256", await file.arrayBuffer())));
  }
  const hash = new Hash();
  for await (const piece of file instanceof Blob ? pieces(file) : file) {
    if (!(piece instanceof Uint8Array)) throw new TypeError("hashFile takes a Blob, or a stream of bytes");
    hash.add(piece);
    progress?.(hash.length);
  }
  return hex(hash.finish());
}

/** pieces reads into one buffer where the browser can, and else leaves each piece to the garbage collector. @param {Blob} file */
async function* pieces(file) {
  let reader;
  try {
    reader = file.stream().getReader({ mode: "byob" });
  } catch {
    for (let at = 0; at < file.size; at += PIECE) yield new Uint8Array(await file.slice(at, at + PIECE).arrayBuffer());
    return;
  }
  for (let got = await reader.read(new Uint8Array(PIECE)); !got.done; got = await reader.read(new Uint8Array(got.value.buffer))) {
    yield got.value;
  }
}
