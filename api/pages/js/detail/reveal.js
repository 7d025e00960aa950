// What a detail code gives away, so that a signer can see it before publishing.
import { signOf } from "./code.js";
import { PER_CELL } from "./measure.js";
import { blurred, newPlane, sample } from "./plane.js";

const ROUNDS = 60;
/** The share of its neighbours' shade that a cell takes on. Below 1, errors do not add up across the picture. */
const SPREAD = 0.96;
const PIXELS_PER_CELL = 6;

/** Returns a picture in which each cell is darker or lighter than its neighbours as the sketch says. @param {import("./code.js").Code} code */
export function revealedBy(code) {
  const { columns, rows } = code;
  let means = newPlane(columns, rows);
  for (let round = 0; round < ROUNDS; round++) {
    means = blurred(means);
    means.values = means.values.map((around, cell) => SPREAD * around + signOf(code, PER_CELL * cell));
  }
  const deviation = Math.hypot(...means.values) / Math.sqrt(columns * rows);
  const all = { x: 0, y: 0, width: columns, height: rows };
  const { values, width, height } = sample(means, all, PIXELS_PER_CELL * columns, PIXELS_PER_CELL * rows);
  const picture = new ImageData(width, height);
  picture.data.fill(255);
  for (const [i, value] of values.entries()) picture.data.fill(128 + (56 * value) / deviation, 4 * i, 4 * i + 3);
  return picture;
}
