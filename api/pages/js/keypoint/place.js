// Finding the scale and the shift on which the keypoints of two pictures agree.
import { distance, isNear, WORKING_SIDE } from "./set.js";

/** @typedef {import("./set.js").Point} Point */
/** @typedef {import("./set.js").PointSet} PointSet */
/** @typedef {{signed: Point, asked: Point}} Pair */
/** @typedef {{across: number, down: number, x: number, y: number, agreeing: number}} Placement */

const ENOUGH_AGREEING = 6;
const SEED_PAIRS = 24;
const SLACK = 0.012 * WORKING_SIDE;
const SAME_PLACE = 8;
const MOST_SCALE = 8;
const MIRROR_BITS = 0xaaaaaaaa;

/** Returns the means that a fit needs of one coordinate. @param {Pair[]} pairs @param {"x" | "y"} axis */
function meansOf(pairs, axis) {
  /** @param {(pair: Pair) => number} term */
  const mean = (term) => pairs.reduce((sum, pair) => sum + term(pair), 0) / pairs.length;
  const from = mean(({ signed }) => signed[axis]);
  const to = mean(({ asked }) => asked[axis]);
  const covariance = mean(({ signed, asked }) => signed[axis] * asked[axis]) - from * to;
  return { from, to, covariance, variance: mean(({ signed }) => signed[axis] ** 2) - from * from };
}

/**
 * Returns the placement with the least squared error. Its two scales are equal unless it may stretch.
 * @param {Pair[]} pairs @returns {Placement}
 */
function fit(pairs, stretch = false) {
  const x = meansOf(pairs, "x");
  const y = meansOf(pairs, "y");
  const scale = (x.covariance + y.covariance) / (x.variance + y.variance);
  const across = stretch ? x.covariance / x.variance : scale;
  const down = stretch ? y.covariance / y.variance : scale;
  return { across, down, x: x.to - across * x.from, y: y.to - down * y.from, agreeing: pairs.length };
}

/** @param {Placement} placement @param {Pair} pair */
function holds({ across, down, x, y }, { signed, asked }) {
  const scale = (across + down) / 2;
  const size = (scale * signed.size) / asked.size;
  const squaredMiss = (across * signed.x + x - asked.x) ** 2 + (down * signed.y + y - asked.y) ** 2;
  return size > 0.8 && size < 1.25 && squaredMiss < (SLACK * scale) ** 2;
}

/** Returns the pairs that agree, with one for each place. @param {Placement} placement @param {Pair[]} pairs */
function supporters(placement, pairs) {
  /** @type {Pair[]} */
  const found = [];
  for (const pair of pairs) {
    /** @param {Pair} other */
    const beside = ({ signed }) => Math.abs(signed.x - pair.signed.x) + Math.abs(signed.y - pair.signed.y) < SAME_PLACE;
    if (holds(placement, pair) && !found.some(beside)) found.push(pair);
  }
  return found;
}

/** @param {Point[]} ofSigner @param {Point[]} ofReader */
function place(ofSigner, ofReader) {
  const pairs = ofSigner
    .flatMap((signed) => ofReader.filter((asked) => isNear(signed, asked)).map((asked) => ({ signed, asked })))
    .sort((a, b) => distance(a.signed, a.asked) - distance(b.signed, b.asked));
  let best = { across: 0, down: 0, x: 0, y: 0, agreeing: 0 };
  for (const [i, first] of pairs.slice(0, SEED_PAIRS).entries()) {
    for (const second of pairs.slice(0, i)) {
      const guess = fit([first, second]);
      if (!holds(guess, first) || !holds(guess, second)) continue;
      const agreeing = supporters(guess, pairs);
      if (agreeing.length > Math.max(best.agreeing, 1)) best = fit(agreeing);
    }
  }
  while (best.agreeing >= ENOUGH_AGREEING) {
    const wider = supporters(fit(supporters(best, pairs), true), pairs);
    if (wider.length <= best.agreeing) break;
    best = fit(wider, true);
  }
  return best;
}

/** @param {PointSet} set @returns {Point[]} */
const mirrorPoints = ({ width, points }) =>
  points.map((p) => ({ ...p, x: width - p.x, high: p.high ^ MIRROR_BITS, low: p.low ^ MIRROR_BITS }));

/**
 * Returns where the whole signed picture lies, in shares of the reader's picture or of its mirror image.
 * It returns null if too few keypoints agree.
 * @param {PointSet} signed @param {PointSet} asked
 */
export function locate(signed, asked) {
  const straight = place(signed.points, asked.points);
  const reversed = place(signed.points, mirrorPoints(asked));
  const mirrored = reversed.agreeing > straight.agreeing;
  const { across, down, x, y, agreeing } = mirrored ? reversed : straight;
  const scale = (across + down) / 2;
  const found = agreeing >= ENOUGH_AGREEING && scale < MOST_SCALE && scale > 1 / MOST_SCALE;
  const width = (across * signed.width) / asked.width;
  const height = (down * signed.height) / asked.height;
  return found ? { box: { x: x / asked.width, y: y / asked.height, width, height }, mirrored } : null;
}
