// Finding the signed checks in a reader's sound.
import { FRAMES_BETWEEN_RESTS } from "./listen.js";
import { middle } from "./track.js";
import { distance, isLoud, STEP, viewOf } from "./word.js";

/** @typedef {import("./word.js").Word} Word */
/** @typedef {{frame: number, check: number, before: Hit | null}} Hit a signed check at a reader's frame */
/** @typedef {{score: number, last: Hit | null}} Path a way to explain the reader's sound up to some frame */

const EVEN_BITS = 20;
const MOST_LOSS = 4;
const DRIFT_COST = 4;
const JUMP_COST = 32;
export const MOST_SLIP = 3;

/** Returns the frame at which the first signed check would lie. @param {Hit} hit */
export const shiftOf = ({ frame, check }) => frame - check * STEP;

/** Makes a path the other one, less a cost, if that is better. @param {Path} path @param {Path} other */
function improve(path, other, cost = 0) {
  if (other.score - cost <= path.score) return;
  path.score = other.score - cost;
  path.last = other.last;
}

/** @param {Path} path */
function runsOf({ last }) {
  const runs = [];
  let run = [];
  for (let hit = last; hit; hit = hit.before) {
    run.push(hit);
    if (!hit.before || Math.abs(shiftOf(hit) - shiftOf(hit.before)) > MOST_SLIP) {
      runs.push(run.reverse());
      run = [];
    }
  }
  return runs.reverse();
}

/**
 * Explains as much of the reader's sound as it can with few jumps. The hits of a run have the same shift.
 * @param {Word[]} signed @param {Word[]} own @param {import("./listen.js").Rest} rest
 */
export async function align(signed, own, rest) {
  const KEPT = STEP + 2;
  /** @type {Path[][]} the best path to each check in each of the last frames */
  const recent = Array.from({ length: KEPT }, () =>
    Array.from({ length: signed.length + 1 }, () => ({ score: -JUMP_COST, last: null })),
  );
  /** @type {Path[]} the best path that ends before each frame */
  const best = [{ score: 0, last: null }];
  /** @param {number} t */
  const advance = (t) => {
    const [now, early, even, late] = [0, STEP + 1, STEP, STEP - 1].map((ago) => recent[(t - ago + KEPT) % KEPT]);
    const jump = best[Math.max(t - (STEP * 3) / 4, 0)];
    const leading = { score: best[t].score, last: best[t].last };
    for (let i = 0; i < signed.length; i++) {
      const path = now[i + 1];
      path.score = jump.score - JUMP_COST;
      path.last = jump.last;
      improve(path, even[i]);
      improve(path, early[i], DRIFT_COST);
      improve(path, late[i], DRIFT_COST);
      const gain = isLoud(signed[i]) ? Math.max(EVEN_BITS - distance(signed[i], own[t]), -MOST_LOSS) : 0;
      path.score += gain;
      if (gain > 0) path.last = { frame: t, check: i, before: path.last };
      improve(leading, path);
    }
    best.push(leading);
  };
  for (const t of own.keys()) {
    if (t % FRAMES_BETWEEN_RESTS === 0) await rest();
    advance(t);
  }
  return { runs: runsOf(best[own.length]), score: best[own.length].score };
}

/** Returns how much faster the reader's sound runs, or exactly 1 if that is within the error. @param {Hit[][]} runs */
export function speedOf(runs) {
  let own = 0;
  let signed = 0;
  for (const run of runs) {
    const last = run[run.length - 1];
    own += last.frame - run[0].frame;
    signed += (last.check - run[0].check) * STEP;
  }
  return Math.abs(own - signed) <= Math.max(MOST_SLIP, own / 200) ? 1 : signed / own;
}

/**
 * Tries speeds from 0.68 to 1.48, with and without their change of pitch. The speed is 0 if nothing aligns.
 * @param {import("./listen.js").Sound} sound @param {import("./code.js").Code} code
 */
export async function guessSpeed({ rows, rest }, { checks, stretch }) {
  const RATIO = 1.05;
  const STEPS = 8;
  const TRIED_CHECKS = 40;
  const part = { rows: middle(rows, TRIED_CHECKS * STEP * stretch), rest, delay: 0 };
  let best = { score: 0, speed: 0, pitch: 0 };
  for (let n = -STEPS; n <= STEPS; n++) {
    const tried = RATIO ** n;
    for (const exponent of [0, 1]) {
      const view = await viewOf(part, stretch / tried, tried ** exponent);
      const { runs, score } = await align(checks, view.checks, rest);
      const speed = tried * speedOf(runs);
      if (score > best.score) best = { score, speed, pitch: speed ** exponent };
    }
  }
  return best;
}
