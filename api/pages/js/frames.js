// The frames that footage.js needs, from the browser's player.
import { Outline, PER_SECOND } from "./footage.js";
import { resample } from "./iscc.js";
import { FRAME_SIDE } from "./likeness.js";
import { checkLength, greyReader, pause } from "./player.js";

/** @typedef {import("./player.js").Player} Player */
/**
 * @typedef {object} Film what a search has already read of a video
 * @property {Map<number, import("./iscc.js").Grey>} frames by their time in seconds
 * @property {import("./likeness.js").Box[]} framings guesses at where the video proper lies
 */

/** A frame's time is rounded to these ticks, as on the command line. */
const TICKS_PER_SECOND = 60;
/** How many seconds after its rounded time a frame is surely shown. */
export const FRAME_LAG = 0.48 / TICKS_PER_SECOND;

/**
 * Reads eight frames of each second, and keeps a kilobyte of each.
 * @param {Player} player @param {Film | undefined} film @param {(share: number) => void} onProgress
 */
export async function outlineOf({ video, seconds, show }, film, onProgress) {
  checkLength(seconds);
  const framings = film?.framings.map(({ left, top, width, height }) => ({ x: left, y: top, width, height }));
  const outline = new Outline(video.videoWidth / video.videoHeight, framings);
  const shown = greyReader(video, FRAME_SIDE, FRAME_SIDE);
  for (let time = 0; time < seconds; time += 1 / PER_SECOND) {
    const known = film?.frames.get(time);
    await (known ? pause() : show(time + 0.001)); // rounding must not select the frame before
    outline.add((known ?? shown()).values);
    onProgress(time / seconds);
  }
  return outline;
}

/**
 * Returns a function that reads the shown frame, reduced to fit a size. Browsers skip pixels when they reduce
 * a video by much, which would spoil its detail, so most of the reduction is done here.
 * @param {HTMLVideoElement} video @param {{width: number, height: number}} size
 */
function reducingReader(video, size) {
  const MOST_REDUCTION = 3;
  const sides = [video.videoWidth, video.videoHeight];
  const scaled = (/** @type {number} */ zoom) => sides.map((side) => Math.max(Math.round(side * Math.min(zoom, 1)), 1));
  const zoom = Math.min(size.width / sides[0], size.height / sides[1]);
  const [width, height] = scaled(zoom);
  const [drawnWidth, drawnHeight] = scaled(MOST_REDUCTION * zoom);
  const shown = greyReader(video, drawnWidth, drawnHeight);
  return zoom >= 1 ? shown : () => resample(resample(shown(), width), height);
}

/**
 * The source steps backwards. If the player says when the shown frame has begun, the next seek then lands on the
 * frame before it, and no frame is decoded twice.
 * @param {Player} player @param {(share: number) => void} onProgress
 * @returns {import("./footage/source.js").Source}
 */
export function sourceOf({ video, seconds, show }, onProgress) {
  return async (from, to, size) => {
    const shown = reducingReader(video, size);
    const first = Math.max(Math.ceil(from * TICKS_PER_SECOND), 0);
    /** @type {import("./footage/source.js").Burst} */
    const burst = [];
    for (let tick = Math.floor(Math.min(to, seconds - 2 * FRAME_LAG) * TICKS_PER_SECOND); tick >= first; tick--) {
      const began = await show(tick / TICKS_PER_SECOND + FRAME_LAG);
      tick = Math.max(Math.min(Math.round(began * TICKS_PER_SECOND), tick), first);
      const picture = shown();
      if (burst[0]?.picture.values.every((value, i) => value === picture.values[i])) burst.shift();
      burst.unshift({ seconds: tick / TICKS_PER_SECOND, picture });
    }
    onProgress(Math.min(to / seconds, 1));
    return burst;
  };
}
