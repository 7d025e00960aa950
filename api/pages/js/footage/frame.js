// Writing and reading the attachment for one frame.
import { parse as parseDetail } from "../detail/code.js";
import { PER_SECOND } from "./outline.js";

/** @typedef {Int8Array[]} Motion how much each area brightens at each moment */
/** @typedef {{seconds: number, length: number, motion: Motion}} Timing with the video's length in seconds */
/** @typedef {Timing & {rival: number, rate: number, code: import("../detail/code.js").Code}} Frame */

export const MAX_FRAMES = 6;
export const LEAST_FRAMES = 3;
export const AREAS_ACROSS = 5;
export const AREAS = AREAS_ACROSS ** 2;
export const MOTION_REACH = PER_SECOND;
export const MOTION_STEPS = 2 * MOTION_REACH + 1;
const MAX_SECONDS = 2 * 60 * 60;
const HEADER_BYTES = 10;
const CODE_START = HEADER_BYTES + MOTION_STEPS * AREAS;

/** Returns the moment of the signer's outline that is nearest to a frame. @param {{seconds: number}} frame */
export const momentOf = ({ seconds }) => Math.round(seconds * PER_SECOND);

/** @param {Uint8Array} data @returns {Frame | null} */
function parse(data) {
  const code = parseDetail(data.subarray(CODE_START));
  if (!code) return null;
  const header = new DataView(data.buffer, data.byteOffset);
  const seconds = header.getUint32(0) / 1000;
  const length = header.getUint32(4) / 1000;
  if (seconds >= length || length > MAX_SECONDS) return null;
  const steps = new Int8Array(data.subarray(HEADER_BYTES, CODE_START));
  const motion = Array.from({ length: MOTION_STEPS }, (_, i) => steps.subarray(i * AREAS, (i + 1) * AREAS));
  return { seconds, length, rival: data[8] / 255, rate: data[9], motion, code };
}

/** Reads a video's attachments, without any that is malformed or out of order. @param {Uint8Array[]} attachments */
export function parseAll(attachments) {
  /** @type {Frame[]} */
  const frames = [];
  for (const frame of attachments.slice(0, MAX_FRAMES).map(parse)) {
    const last = frames.at(-1);
    if (frame && (!last || (frame.length === last.length && frame.seconds > last.seconds))) frames.push(frame);
  }
  return frames;
}

/** @param {Omit<Frame, "code">} frame @param {Uint8Array} code its detail code */
export function write({ seconds, length, rival, rate, motion }, code) {
  const data = new Uint8Array(CODE_START + code.length);
  const header = new DataView(data.buffer);
  header.setUint32(0, Math.round(1000 * seconds));
  header.setUint32(4, Math.round(1000 * length));
  header.setUint8(8, Math.round(255 * rival));
  header.setUint8(9, Math.round(rate));
  for (const [i, step] of motion.entries()) data.set(step, HEADER_BYTES + i * AREAS);
  data.set(code, CODE_START);
  return data;
}
