// Turning samples into the course of their spectrum.

/** @typedef {Float32Array[]} Rows row 0 has the mean of each frame's bands, and row v their cosine coefficient v */
/** @typedef {() => unknown} Rest is awaited now and then during long work, which it can stop by throwing */
/**
 * @typedef {object} Sound
 * @property {Rows} rows
 * @property {Rest} rest
 * @property {number} delay how many seconds after a video's first picture its container starts the first sample
 * @property {import("./word.js").View} [latest]
 */

/** The number of samples in a second. */
export const RATE = 8000;
export const BANDS = 64;
const ROWS = 33;
const FRAME_SIZE = 512;
const HOP = 120;
export const FRAME_SECONDS = HOP / RATE;
export const FRAMES_BETWEEN_RESTS = 512;
const COMPRESSION = 0.4;

/** @param {number} hertz */
const bandOf = (hertz) => ((BANDS - 1) * Math.log((hertz + 700) / 1000)) / Math.log(3.7);
/** @param {number} band */
const hertzOf = (band) => 1000 * 3.7 ** (band / (BANDS - 1)) - 700;

const ANGLES = Float64Array.from({ length: FRAME_SIZE }, (_, i) => (2 * Math.PI * i) / FRAME_SIZE);
const COSINES = ANGLES.map(Math.cos);
const SINES = ANGLES.map(Math.sin);
const PLACES = ANGLES.map((_, i) => bandOf((i * RATE) / FRAME_SIZE) + 1);
const REVERSED = new Uint16Array(FRAME_SIZE);
for (let i = 1; i < FRAME_SIZE; i++) REVERSED[i] = (REVERSED[i >> 1] + (i & 1) * FRAME_SIZE) >> 1;

/** @param {number} length @returns {Rows} */
export const newRows = (length) => Array.from({ length: ROWS }, () => new Float32Array(length));

/** Returns each row's weights for the bands of a sound whose pitch was multiplied. @param {number} pitch */
export const cosinesAt = (pitch) =>
  newRows(BANDS).map((row, v) =>
    row.map((_, band) => {
      const at = (bandOf(hertzOf(band) / pitch) + 0.5) / BANDS;
      return at > 0 && at < 1 ? Math.cos(Math.PI * v * at) / BANDS : 0;
    }),
  );

/** @param {Float32Array} weights @param {Float32Array} values */
export function dot(weights, values, from = 0) {
  let sum = 0;
  for (let i = 0; i < weights.length; i++) sum += weights[i] * values[from + i];
  return sum;
}

const real = new Float64Array(FRAME_SIZE);
const imaginary = new Float64Array(FRAME_SIZE);

/** Leaves the Fourier transform of the first frame in real and imaginary. @param {Float32Array} samples */
function transform(samples) {
  imaginary.fill(0);
  for (let i = 0; i < FRAME_SIZE; i++) real[REVERSED[i]] = samples[i] * (0.5 - 0.5 * COSINES[i]);
  for (let half = 1; half < FRAME_SIZE; half *= 2) {
    const stride = FRAME_SIZE / (2 * half);
    for (let k = 0; k < half; k++) {
      const cosine = COSINES[k * stride];
      const sine = SINES[k * stride];
      for (let i = k; i < FRAME_SIZE; i += 2 * half) {
        const x = cosine * real[i + half] + sine * imaginary[i + half];
        const y = cosine * imaginary[i + half] - sine * real[i + half];
        real[i + half] = real[i] - x;
        imaginary[i + half] = imaginary[i] - y;
        real[i] += x;
        imaginary[i] += y;
      }
    }
  }
}

/** @param {Float32Array} samples */
function bandsOf(samples) {
  transform(samples);
  const power = new Float32Array(BANDS + 2); // with a spare band at each end
  for (let i = 0; PLACES[i] < BANDS + 1; i++) {
    if (PLACES[i] < 0) continue;
    const kilohertz = (i * RATE) / FRAME_SIZE / 1000;
    const weighted = (real[i] * real[i] + imaginary[i] * imaginary[i]) * kilohertz;
    const band = Math.floor(PLACES[i]);
    const upper = PLACES[i] - band;
    power[band] += weighted * (1 - upper);
    power[band + 1] += weighted * upper;
  }
  return power.subarray(1, -1).map((value) => value ** COMPRESSION);
}

/**
 * Analyses up to 128 minutes of sound. The result takes about half a megabyte for each minute.
 * @param {Float32Array} samples mono, at RATE, from -1 to 1 @param {Rest} [rest] @returns {Promise<Sound>}
 */
export async function listen(samples, rest = () => {}) {
  const frames = Math.max(Math.floor((samples.length - FRAME_SIZE) / HOP) + 1, 0);
  const rows = newRows(frames);
  const cosines = cosinesAt(1);
  for (let t = 0; t < frames; t++) {
    if (t % FRAMES_BETWEEN_RESTS === 0) await rest();
    const bands = bandsOf(samples.subarray(t * HOP));
    for (let v = 0; v < ROWS; v++) rows[v][t] = dot(cosines[v], bands);
  }
  return { rows, rest, delay: 0 };
}
