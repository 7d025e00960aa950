// The content codes of a video's frames. The browser's own player decodes the file, which stays on
// the device. Workers have no player, so this module needs a document.
import { greyAt, newCanvas, pixelsOf, times } from "./iscc.js";
import {
  askedFrames,
  FRAME_SIDE,
  frameCode,
  keyFrames,
  reframed,
  sampling,
  timelineOf,
  withoutBars,
} from "./likeness.js";

/** After this many milliseconds, the frames that have been read must do. */
const TIME_LIMIT = 60_000;
/** A player that answers nothing for this many milliseconds has given up. */
const STALL_LIMIT = 30_000;
/** A frame that is not announced within this many milliseconds of a seek is taken as it is. */
const FRAME_LIMIT = 1000;

/** This browser cannot play the file, or does not let scripts see its frames. */
export class UnplayableError extends Error {
  name = "UnplayableError";
}

/**
 * Resolves at the player's next event of a type. It rejects if the player fails or stalls.
 * @param {HTMLVideoElement} video @param {string} type @param {AbortSignal} [signal]
 */
async function next(video, type, signal) {
  signal?.throwIfAborted();
  const listening = new AbortController();
  const options = { signal: listening.signal };
  let timer;
  try {
    await new Promise((resolve, reject) => {
      video.addEventListener(type, resolve, options);
      video.addEventListener("error", () => reject(new UnplayableError("the browser cannot play this file")), options);
      signal?.addEventListener("abort", () => reject(signal.reason), options);
      // Browsers put off loading in a hidden tab, so only a visible one can stall.
      timer = setInterval(() => document.hidden || reject(new UnplayableError("the player stalled")), STALL_LIMIT);
    });
  } finally {
    clearInterval(timer);
    listening.abort();
  }
}

/** @param {HTMLVideoElement} video @param {number} seconds @param {AbortSignal} [signal] */
function seek(video, seconds, signal) {
  video.currentTime = seconds;
  return next(video, "seeked", signal);
}

/**
 * Returns a function that seeks, and resolves once the player shows the new frame. A busy browser
 * reports the end of a seek while it still shows the old frame. Some browsers announce no frames,
 * and none does in a hidden tab, so the function stops waiting after three silences in a row.
 * @param {HTMLVideoElement} video @param {AbortSignal} [signal]
 */
function frameSeeker(video, signal) {
  let silences = "requestVideoFrameCallback" in video ? 0 : Infinity;
  let shownTime = -1;
  return async (/** @type {number} */ seconds) => {
    if (silences >= 3 || document.hidden) return seek(video, seconds, signal);
    let request = 0;
    let timer;
    const announced = new Promise((resolve) => {
      request = video.requestVideoFrameCallback(function check(_, { mediaTime }) {
        if (mediaTime === shownTime) request = video.requestVideoFrameCallback(check);
        else resolve(true);
        shownTime = mediaTime;
      });
    });
    await seek(video, seconds, signal);
    const silent = new Promise((resolve) => {
      timer = setTimeout(resolve, FRAME_LIMIT, false);
    });
    silences = (await Promise.race([announced, silent])) ? 0 : silences + 1;
    clearTimeout(timer);
    video.cancelVideoFrameCallback(request);
  };
}

/** Returns the length of a video in seconds. @param {HTMLVideoElement} video @param {AbortSignal} [signal] */
async function lengthOf(video, signal) {
  await next(video, "loadedmetadata", signal);
  if (!video.videoWidth) throw new UnplayableError("the browser finds no pictures in this file");
  // A recording that was streamed to its file states no length until the player has seen its end.
  if (video.duration === Infinity) await seek(video, Number.MAX_SAFE_INTEGER, signal);
  if (!(video.duration > 0 && video.duration < Infinity)) throw new UnplayableError("the video has no length");
  return video.duration;
}

/**
 * Returns the frame that a player shows.
 * @param {HTMLVideoElement} video @param {OffscreenCanvasRenderingContext2D} context
 * @returns {import("./iscc.js").Grey}
 */
function frameOf(video, context) {
  try {
    context.fillRect(0, 0, FRAME_SIDE, FRAME_SIDE + 1);
    context.drawImage(video, 0, 0, FRAME_SIDE, FRAME_SIDE);
    const data = pixelsOf(context);
    const values = new Uint8ClampedArray(FRAME_SIDE * FRAME_SIDE).map((_, i) => greyAt(data, i));
    return { values, width: FRAME_SIDE, height: FRAME_SIDE, first: 0, down: FRAME_SIDE };
  } catch (cause) {
    throw new UnplayableError("the browser does not show the video's frames to scripts", { cause });
  }
}

/**
 * Returns the numbers below count in four passes from coarse to fine, so that a slow device has
 * seen the whole length of a video when its time is up.
 * @param {number} count
 */
function coarseToFine(count) {
  const pass = (/** @type {number} */ i) => [8, 4, 2, 1].findIndex((step) => i % step === 0);
  return times(count, (i) => i).sort((a, b) => pass(a) - pass(b));
}

/** Lets the page handle input. Unlike a timer, a message is not delayed in a hidden tab. */
function pause() {
  const { port1, port2 } = new MessageChannel();
  port2.postMessage(null);
  return new Promise((resolve) => {
    port1.onmessage = resolve;
  }).finally(() => port1.close());
}

/** @param {import("./iscc.js").Grey[]} frames @param {import("./likeness.js").Box} box @param {AbortSignal} [signal] */
async function codesWithin(frames, box, signal) {
  const codes = [];
  for (const frame of frames) {
    await pause();
    signal?.throwIfAborted();
    codes.push(frameCode(frame, box));
  }
  return codes;
}

/**
 * Returns the codes of the frames that a signer publishes or a reader asks for. It looks at up to 128
 * frames, which take 8 MiB. The list is empty if they show too little detail.
 *
 * The result also has the video's length and timeline, the number of frames that were read, and
 * whether those were all that were planned. For a reader, it has the codes of other framings too. It is
 * blank if each frame had only one shade. It rejects with the signal's reason, or with an UnplayableError.
 * @param {Blob} file
 * @param {"publish" | "ask"} role
 * @param {{signal?: AbortSignal, onProgress?: (done: number, total: number) => void, timeLimit?: number}} [options]
 */
export async function videoCodes(file, role, { signal, onProgress, timeLimit = TIME_LIMIT } = {}) {
  const video = Object.assign(document.createElement("video"), { muted: true, playsInline: true, preload: "auto" });
  const address = URL.createObjectURL(file);
  try {
    video.src = address;
    const seconds = await lengthOf(video, signal);
    const { count, interval } = sampling(seconds);
    const context = newCanvas(FRAME_SIDE, FRAME_SIDE);
    context.imageSmoothingQuality = "high";
    const deadline = performance.now() + timeLimit;
    const showFrame = frameSeeker(video, signal);
    const read = [];
    for (const i of coarseToFine(count)) {
      await showFrame(i * interval + 0.001); // rounding must not select the frame before
      read.push({ i, frame: frameOf(video, context) });
      onProgress?.(read.length, count);
      if (performance.now() >= deadline) break;
    }
    const frames = read.sort((a, b) => a.i - b.i).map(({ frame }) => frame);
    const box = withoutBars(frames);
    const codes = await codesWithin(frames, box, signal);
    const list = role === "publish" ? keyFrames(codes, (interval * count) / frames.length) : askedFrames(codes);
    const others = [];
    for (const other of role === "ask" ? reframed(frames, box) : []) {
      const within = await codesWithin(frames, other, signal);
      others.push({ list: askedFrames(within), timeline: timelineOf(within) });
    }
    return {
      list,
      seconds,
      timeline: timelineOf(codes),
      frames: frames.length,
      complete: frames.length === count,
      reframed: others.filter((other) => other.list.length > 0),
      blank: frames.every(({ values }) => values.every((value) => value === values[0])),
    };
  } finally {
    video.removeAttribute("src");
    video.load(); // releases the decoder
    URL.revokeObjectURL(address);
  }
}
