// The keypoints of a picture, and their bytes. The Go package internal/media/keypoint takes the same
// steps as the files in this folder, and explains them.

/** @typedef {{x: number, y: number, size: number, high: number, low: number}} Point with the halves of its word */
/** @typedef {{width: number, height: number, points: Point[]}} PointSet in pixels of the working picture */

export const WORKING_SIDE = 320;
export const MOST_ASPECT = 12;
export const LEAST_SIGNED = 12;
export const MOST_SIGNED = 48;
const NEAR_BITS = 11;
const HEADER_BYTES = 2;
const WORD_BYTES = 8;
const POINT_BYTES = 11;

/** @param {number} aspect @returns {PointSet} */
export const newSet = (aspect) => ({
  width: WORKING_SIDE * Math.sqrt(aspect),
  height: WORKING_SIDE / Math.sqrt(aspect),
  points: [],
});

/** @param {number} bits */
function countOnes(bits) {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) count++;
  return count;
}

/** @param {Point} a @param {Point} b */
export const distance = (a, b) => countOnes(a.high ^ b.high) + countOnes(a.low ^ b.low);

/** @param {Point} a @param {Point} b */
export const isNear = (a, b) => distance(a, b) <= NEAR_BITS;

/** @param {Point} point */
const wordOf = ({ high, low }) => (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0);

/** Returns what a signer publishes. @param {PointSet} set */
export function encodeSet({ width, height, points }) {
  const bytes = new Uint8Array(HEADER_BYTES + POINT_BYTES * points.length);
  const view = new DataView(bytes.buffer);
  view.setUint16(0, 32768.5 + 4096 * Math.log(width / height));
  for (const [i, point] of points.entries()) {
    const at = HEADER_BYTES + POINT_BYTES * i;
    const place = [(255 * point.x) / width, (255 * point.y) / height, 32 * Math.log2(point.size)];
    view.setBigUint64(at, wordOf(point));
    bytes.set(place.map(Math.round), at + WORD_BYTES);
  }
  return bytes;
}

/** Returns null if the bytes are not a signer's keypoints. @param {Uint8Array} bytes */
export function parseSet(bytes) {
  const count = (bytes.length - HEADER_BYTES) / POINT_BYTES;
  if (!Number.isInteger(count) || count < LEAST_SIGNED || count > MOST_SIGNED) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const aspect = Math.exp((view.getUint16(0) - 32768) / 4096);
  if (Math.max(aspect, 1 / aspect) > MOST_ASPECT) return null;
  const set = newSet(aspect);
  for (let at = HEADER_BYTES; at < bytes.length; at += POINT_BYTES) {
    const [x, y, size] = bytes.subarray(at + WORD_BYTES);
    const point = {
      x: (x * set.width) / 255,
      y: (y * set.height) / 255,
      size: 2 ** (size / 32),
      high: view.getInt32(at),
      low: view.getInt32(at + 4),
    };
    if (set.points.some((other) => isNear(point, other))) return null;
    set.points.push(point);
  }
  return set;
}

/** Returns what a reader sends: the distinct words in ascending order. @param {PointSet} set */
export function encodeWords({ points }) {
  const words = BigUint64Array.from(new Set(points.map(wordOf))).sort();
  const view = new DataView(new ArrayBuffer(WORD_BYTES * words.length));
  for (const [i, word] of words.entries()) view.setBigUint64(WORD_BYTES * i, word);
  return new Uint8Array(view.buffer);
}
