// Reading a sound's rows at another speed or pitch.
import { BANDS, cosinesAt, dot, newRows } from "./listen.js";

/** @typedef {import("./listen.js").Rows} Rows */

/** Returns about so many frames from the middle. @param {Rows} rows @param {number} frames */
export function middle(rows, frames) {
  const margin = Math.max(rows[0].length - frames, 0) >> 1;
  return rows.map((row) => row.subarray(margin, row.length - margin));
}

/** Makes each frame the mean of so many frames, which may be a fraction. @param {Rows} rows @param {number} frames */
export function averaged(rows, frames) {
  if (frames === 1) return rows;
  const means = newRows(Math.floor(rows[0].length / frames));
  for (let t = 0; t < means[0].length; t++) {
    const from = t * frames;
    const to = (t + 1) * frames;
    for (let f = Math.floor(from); f < to && f < rows[0].length; f++) {
      const share = (Math.min(to, f + 1) - Math.max(from, f)) / frames;
      for (let v = 0; v < means.length; v++) means[v][t] += share * rows[v][f];
    }
  }
  return means;
}

/** Returns the rows as they were before their pitch was multiplied. @param {Rows} rows @param {number} pitch */
export function lowered(rows, pitch) {
  if (pitch === 1) return rows;
  const plain = cosinesAt(1);
  return cosinesAt(pitch).map((shifted) => {
    const sums = new Float32Array(rows[0].length);
    for (const [u, row] of rows.entries()) {
      const weight = (u > 0 ? 2 : 1) * BANDS * dot(shifted, plain[u]);
      for (let t = 0; t < row.length; t++) sums[t] += weight * row[t];
    }
    return sums;
  });
}

/**
 * Applies weights around frame t. The first and the last frame repeat beyond the ends.
 * @param {Float32Array} row @param {Float32Array} weights @param {number} t
 */
export function weigh(row, weights, t) {
  const from = t - weights.length / 2;
  if (from >= 0 && from + weights.length <= row.length) return dot(weights, row, from);
  return weights.reduce((sum, weight, i) => sum + weight * row[Math.min(Math.max(from + i, 0), row.length - 1)], 0);
}
