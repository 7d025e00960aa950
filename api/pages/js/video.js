// The content codes of a video's frames.
import { times } from "./iscc.js";
import {
  askedFrames,
  FRAME_SIDE,
  frameCode,
  keyFrames,
  reframed,
  sampling,
  timelineOf,
  uprightWindow,
  withoutBars,
} from "./likeness.js";
import { greyReader, pause, withPlayer } from "./player.js";

/** @typedef {{signal?: AbortSignal, onProgress?: (done: number, total: number) => void, timeLimit?: number}} Options */

/** After this many milliseconds, the frames that have been read must do. */
const TIME_LIMIT = 60_000;

/**
 * Returns the numbers below count in four passes from coarse to fine, so that a slow device has
 * seen the whole length of a video when its time is up.
 * @param {number} count
 */
function coarseToFine(count) {
  const pass = (/** @type {number} */ i) => [8, 4, 2, 1].findIndex((step) => i % step === 0);
  return times(count, (i) => i).sort((a, b) => pass(a) - pass(b));
}

/** Returns evenly spaced frames by their times. @param {import("./player.js").Player} player @param {Options} options */
async function sample({ video, seconds, show }, { onProgress, timeLimit = TIME_LIMIT }) {
  const { count, interval } = sampling(seconds);
  const shown = greyReader(video, FRAME_SIDE, FRAME_SIDE);
  const deadline = performance.now() + timeLimit;
  /** @type {[number, import("./iscc.js").Grey][]} */
  const read = [];
  for (const i of coarseToFine(count)) {
    await show(i * interval + 0.001); // rounding must not select the frame before
    read.push([i * interval, shown()]);
    onProgress?.(read.length, count);
    if (performance.now() >= deadline) break;
  }
  return { timed: new Map(read.sort(([a], [b]) => a - b)), seconds, aspect: video.videoWidth / video.videoHeight };
}

/** @param {import("./iscc.js").Grey[]} frames @param {import("./likeness.js").Box} box @param {AbortSignal} [signal] */
async function codesWithin(frames, box, signal, inMirror = false) {
  const codes = [];
  for (const frame of frames) {
    await pause();
    signal?.throwIfAborted();
    codes.push(frameCode(frame, box, inMirror));
  }
  return codes;
}

/**
 * Returns the codes of the frames that a signer publishes or a reader asks for. It looks at up to 128
 * frames, which take 8 MiB. The list is empty if they show too little detail.
 *
 * The result also has the video's length and timeline, the number of frames that were read, and
 * whether those were all that were planned. For a reader, it has the codes of other framings and of
 * the mirror image too, and the film for a comparison. It is blank if each frame had only one shade.
 * It rejects with the signal's reason, or with an UnplayableError.
 * @param {Blob} file
 * @param {"publish" | "ask"} role
 * @param {Options} [options]
 */
export async function videoCodes(file, role, options = {}) {
  const { signal } = options;
  const { timed, seconds, aspect } = await withPlayer(file, signal, (player) => sample(player, options));
  const { count, interval } = sampling(seconds);
  const frames = [...timed.values()];
  const box = withoutBars(frames);
  const codes = await codesWithin(frames, box, signal);
  const about = {
    seconds,
    timeline: timelineOf(codes),
    frames: frames.length,
    complete: frames.length === count,
    blank: frames.every(({ values }) => values.every((value) => value === values[0])),
  };
  if (role === "publish") {
    const upright = uprightWindow(frames, box, aspect);
    const windowCodes = upright && (await codesWithin(frames, upright, signal));
    const list = keyFrames(codes, (interval * count) / frames.length, windowCodes);
    return { ...about, list, reframed: [], film: undefined };
  }
  const film = { frames: timed, framings: reframed(frames, box) };
  const others = [];
  for (const other of film.framings) others.push(await codesWithin(frames, other, signal));
  others.push(await codesWithin(frames, box, signal, true));
  const asked = others.map((within) => ({ list: askedFrames(within), timeline: timelineOf(within) }));
  return { ...about, list: askedFrames(codes), reframed: asked.filter(({ list }) => list.length > 0), film };
}
