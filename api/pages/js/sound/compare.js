// Comparing a reader's sound with a signed code.
import { align, guessSpeed, MOST_SLIP, shiftOf, speedOf } from "./align.js";
import { FRAME_SECONDS } from "./listen.js";
import { agreementOf, countLoud, isLoud, LEAST_SHARED, STEP, viewOf } from "./word.js";

/** @typedef {import("./code.js").Code} Code */
/** @typedef {import("./listen.js").Sound} Sound */
/** @typedef {import("./word.js").Word} Word */
/** @typedef {import("../recording.js").Track} Track */
/** @typedef {Track & {shifted?: boolean}} Heard shifted sound is unchanged, but comes earlier or later */

const LEAST_OTHER = 10;
const LEAST_AGREEMENT = 0.65;
const CLEAR_AGREEMENT = 0.9;
const ADDED_LEVEL = 0.7;
const MUTED_LEVEL = 0.1;
const SAME_SPEED = 0.01;
const JOINED_SECONDS = 0.5;
const MOST_LAG = 0.5;
const LONGEST_EDGE = 2;

/** @param {Word[]} checks @param {number} from @param {number} to */
const loudOutside = (checks, from, to) =>
  checks.some((check, i) => isLoud(check) && (i < Math.trunc(from) || i >= Math.trunc(to)));

/** One attempt to explain the reader's sound by a code. */
class Comparison {
  /** @type {number[]} of the checks that agree */
  agreements = [];
  /** @type {{from: number, to: number}[]} */
  differs = [];

  /**
   * @param {Code} code @param {import("./word.js").View} own @param {import("./align.js").Hit[][]} runs
   * @param {number} speed @param {number} delay of the reader's sound
   */
  constructor(code, own, runs, speed, delay) {
    this.signed = code.checks;
    this.signedDelay = code.delay;
    this.delay = delay;
    this.own = own;
    this.runs = runs;
    this.speed = speed;
    this.judgeAll();
    const count = this.agreements.length;
    this.share = count < LEAST_SHARED ? 0 : Math.min((count * STEP) / countLoud(own.checks), 1);
    this.clarity = this.agreements.sort((a, b) => a - b)[count >> 2] ?? 0;
  }

  judgeAll() {
    let last;
    let next = 0; // the first check that is not judged yet
    for (const run of this.runs) {
      if (last) {
        next = run[0].check;
        this.addDifference(last.frame, run[0].frame);
      }
      for (last of run) {
        for (; next <= last.check; next++) this.judge(next, shiftOf(last));
      }
    }
    for (; last && next < this.signed.length; next++) this.judge(next, shiftOf(last));
  }

  /** @param {number} check @param {number} shift */
  judge(check, shift) {
    const t = shift + check * STEP;
    if (t < STEP / 2 || t >= this.own.checks.length - STEP / 2) return;
    const level = this.own.levels[t];
    if (!isLoud(this.signed[check]) && level < ADDED_LEVEL) return;
    const agreement = agreementOf(this.own, this.signed[check], t);
    // The last check may span the end of the signed recording, where a longer one has sound instead.
    const spansEnd = check === this.signed.length - 1 && t + STEP < this.own.checks.length;
    if (agreement >= LEAST_AGREEMENT && level > MUTED_LEVEL) this.agreements.push(agreement);
    else if (!spansEnd) this.addDifference(t - STEP / 2, t + STEP / 2);
  }

  /** Returns the time of a frame as a player shows it, in tenths of a second. @param {number} frame */
  secondsAt(frame) {
    return Math.round((Math.max(this.delay, 0) + frame * this.own.frames * FRAME_SECONDS) * 10) / 10;
  }

  /** Says whether more than LONGEST_EDGE seconds differ before the first hit, or after the last. */
  differsAtAnEdge() {
    const hits = this.runs.flat();
    const first = this.secondsAt(hits[0].frame);
    const last = this.secondsAt(hits[hits.length - 1].frame);
    let before = 0;
    let after = 0;
    for (const { from, to } of this.differs) {
      before += Math.max(0, Math.min(to, first) - from);
      after += Math.max(0, to - Math.max(from, last));
    }
    return Math.max(before, after) > LONGEST_EDGE;
  }

  /** Notes the time between two frames. @param {number} start @param {number} end */
  addDifference(start, end) {
    const from = this.secondsAt(start);
    const to = this.secondsAt(end);
    const last = this.differs.at(-1);
    if (last && from < last.to + JOINED_SECONDS) last.to = Math.max(last.to, to);
    else this.differs.push({ from, to });
  }

  /** Says whether the reader has sound before or after the signer's, and the other way round. */
  ends() {
    const { signed, own } = this;
    const hits = this.runs.flat();
    const first = shiftOf(hits[0]);
    const last = shiftOf(hits[hits.length - 1]);
    return {
      extended: loudOutside(own.checks, first - (STEP * 3) / 2, last + (signed.length + 1) * STEP),
      excerpt: loudOutside(signed, (STEP - 1 - first) / STEP, (own.checks.length - last + STEP + MOST_SLIP) / STEP),
    };
  }

  /** @param {boolean} isAlone @returns {Heard} */
  result(isAlone) {
    const { share, differs } = this;
    if (share === 0) return { outcome: countLoud(this.own.checks) < LEAST_OTHER * STEP ? "unknown" : "unrelated" };
    const retimed = this.runs.length > 1 || Math.abs(this.speed - 1) > SAME_SPEED;
    const changed = retimed || differs.length > 0;
    const { extended, excerpt } = this.ends();
    if (share <= 0.5) return { outcome: "shared-part", share, extended: extended && !changed };
    if (!retimed && this.clarity < CLEAR_AGREEMENT) return { outcome: "unknown", share };
    if (changed && isAlone && this.differsAtAnEdge()) return { outcome: "shared-part", share };
    if (changed) return { outcome: "different", share, retimed, differs, extended };
    const frame = this.own.frames * FRAME_SECONDS;
    const lag = (shiftOf(this.runs[0][0]) - STEP / 2) * frame + this.delay - this.signedDelay;
    const shifted = Math.abs(lag) - frame > MOST_LAG;
    return { outcome: excerpt ? "cropped" : "no-difference", share, extended, shifted };
  }
}

/** @param {Sound} sound @param {Code} code @param {number} speed @param {number} pitch */
async function compareAt(sound, code, speed, pitch) {
  const own = await viewOf(sound, code.stretch / speed, pitch);
  const { runs } = await align(code.checks, own.checks, sound.rest);
  return new Comparison(code, own, runs, speed * speedOf(runs), sound.delay);
}

/**
 * Says whether and when a sound differs from a signed one.
 * @param {Sound} sound @param {Code} code
 * @param {boolean} [isAlone] the file has no pictures, so a long difference at its start or its end leaves only a
 *   shared part, as it does for two callers behind one mailbox greeting
 */
export async function compare(sound, code, isAlone = false) {
  const plain = await compareAt(sound, code, 1, 1);
  if (plain.share > 0.5 && plain.speed === 1) return plain.result(isAlone);
  const { speed, pitch } = await guessSpeed(sound, code);
  const other = speed > 0 ? await compareAt(sound, code, speed, pitch) : plain;
  return (other.share * other.clarity > plain.share * plain.clarity ? other : plain).result(isAlone);
}

/**
 * Counts shifted sound as retimed if the frames have shown a whole copy.
 * @param {Heard} heard @param {Track} [frames] @returns {Track}
 */
export function inVideo({ shifted, ...track }, frames) {
  const wholeVideo = frames?.outcome === "no-difference" && !frames.extended;
  return shifted && wholeVideo ? { ...track, outcome: "different", retimed: true } : track;
}
