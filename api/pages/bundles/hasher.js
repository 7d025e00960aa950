// Generated from mirnode's api/pages/js by `go generate ./api/pages`. Do not edit.
// Every node serves the manual for this code at /manual/guides/look-up-a-file.

// js/mir/bytes.js
var hex = (bytes) => bytes.reduce((text, b) => text + b.toString(16).padStart(2, "0"), "");

// js/mir/sha256.js
var WHOLE = 32 << 20;
var PIECE = 4 << 20;
function fractionOfRoot(n, degree) {
  let found = 0n;
  for (let bit = 1n << 36n; bit > 0n; bit >>= 1n) {
    if ((found | bit) ** degree <= BigInt(n) << 32n * degree) found |= bit;
  }
  return Number(BigInt.asIntN(32, found));
}
var PRIMES = [2];
for (let n = 3; PRIMES.length < 64; n++) if (PRIMES.every((p) => n % p)) PRIMES.push(n);
var ROUND = Int32Array.from(PRIMES, (p) => fractionOfRoot(p, 3n));
var INITIAL = Int32Array.from(PRIMES.slice(0, 8), (p) => fractionOfRoot(p, 2n));
var W = new Int32Array(64);
function compress(state, view, at) {
  for (let i = 0; i < 16; i++) W[i] = view.getInt32(at + 4 * i);
  for (let i = 16; i < 64; i++) {
    const x = W[i - 15], y = W[i - 2];
    W[i] = W[i - 16] + ((x >>> 7 | x << 25) ^ (x >>> 18 | x << 14) ^ x >>> 3) + W[i - 7] + ((y >>> 17 | y << 15) ^ (y >>> 19 | y << 13) ^ y >>> 10) | 0;
  }
  let a = state[0], b = state[1], c = state[2], d = state[3], e = state[4], f = state[5], g = state[6], h = state[7];
  for (let i = 0; i < 64; i++) {
    const t = h + ((e >>> 6 | e << 26) ^ (e >>> 11 | e << 21) ^ (e >>> 25 | e << 7)) + (g ^ e & (f ^ g)) + ROUND[i] + W[i] | 0;
    const u = ((a >>> 2 | a << 30) ^ (a >>> 13 | a << 19) ^ (a >>> 22 | a << 10)) + (a & b | c & (a | b)) | 0;
    h = g, g = f, f = e, e = d + t | 0, d = c, c = b, b = a, a = t + u | 0;
  }
  state[0] += a, state[1] += b, state[2] += c, state[3] += d, state[4] += e, state[5] += f, state[6] += g, state[7] += h;
}
var Hash = class {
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
    const padding = new Uint8Array(72 - (this.length + 8) % 64), sum = new DataView(new ArrayBuffer(32));
    padding[0] = 128;
    new DataView(padding.buffer).setBigUint64(padding.length - 8, BigInt(this.length) * 8n);
    this.add(padding);
    this.#state.forEach((word, i) => sum.setInt32(4 * i, word));
    return new Uint8Array(sum.buffer);
  }
};
async function hashFile(file, progress) {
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

// js/hasher.js
var KEPT_FILES = 8;
var recent = /* @__PURE__ */ new Map();
function firstSeen({ file, number }) {
  if (!recent.has(number)) recent.set(number, file);
  if (recent.size > KEPT_FILES) recent.delete([...recent.keys()][0]);
  return recent.get(number);
}
async function work({ file, role, codes }) {
  if (!role) return hashFile(file, (bytes) => postMessage({ bytes }));
  if (role === "preview" || role === "self-check") {
    const { decoded, drawsCorrectly } = await import("./decoded.js");
    return role === "preview" ? (await decoded(file)).preview : drawsCorrectly();
  }
  if (role === "detail") {
    const { compareWith, detailOf } = await import("./detail.js");
    return codes ? compareWith(file, codes) : detailOf(file);
  }
  const { pictureCodes } = await import("./picture.js");
  return pictureCodes(file, role);
}
self.onmessage = async ({ data }) => {
  const result = await work({ ...data, file: firstSeen(data) }).catch(() => "");
  postMessage({ result });
};
