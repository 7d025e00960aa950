// The browser's own player, which decodes a recording on the device. Workers have no player, so this module
// needs a document.
import { greyAt, newCanvas, pixelsOf } from "./iscc.js";

/** @typedef {{video: HTMLVideoElement, seconds: number, show: ReturnType<typeof frameSeeker>}} Player */

/** The length of the longest recording whose frames and sound a browser compares. */
const MOST_SECONDS = 600;
/** A player that answers nothing for this many milliseconds has given up. */
const STALL_LIMIT = 30_000;
/** A frame that is not announced within this many milliseconds of a seek is taken as it is. */
const FRAME_LIMIT = 1000;
/** An announced frame that has begun more seconds than this before the time sought may be an old one. */
const LONGEST_FRAME = 0.2;

/** This browser cannot play the file, or does not let scripts see its frames. */
export class UnplayableError extends Error {
  name = "UnplayableError";
}

/** A recording is too long or too large for a browser. */
export class LimitError extends Error {
  name = "LimitError";
}

/** Throws if a recording is too long to be compared. @param {number} seconds */
export function checkLength(seconds) {
  if (Math.floor(seconds) > MOST_SECONDS) throw new LimitError("a browser reads recordings of up to ten minutes");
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
 * Its result is the time at which the frame has begun, or the time sought if the player does not say.
 * @param {HTMLVideoElement} video @param {AbortSignal} [signal]
 */
function frameSeeker(video, signal) {
  let silences = "requestVideoFrameCallback" in video ? 0 : Infinity;
  let shownTime = -1;
  return async (/** @type {number} */ seconds) => {
    if (silences >= 3 || document.hidden) return seek(video, seconds, signal).then(() => seconds);
    let request = 0;
    let timer;
    const announced = new Promise((resolve) => {
      request = video.requestVideoFrameCallback(function check(_, { mediaTime }) {
        // A new player may announce the video's first frame before the one that was sought.
        const isOpening = shownTime < 0 && seconds - mediaTime > LONGEST_FRAME;
        if (mediaTime === shownTime || isOpening) request = video.requestVideoFrameCallback(check);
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
    return silences === 0 && seconds - shownTime <= LONGEST_FRAME ? shownTime : seconds;
  };
}

/** Returns the length of a video in seconds. @param {HTMLVideoElement} video @param {AbortSignal} [signal] */
async function lengthOf(video, signal) {
  await next(video, "loadedmetadata", signal);
  // A recording that was streamed to its file states no length until the player has seen its end.
  if (video.duration === Infinity) await seek(video, Number.MAX_SAFE_INTEGER, signal);
  if (!(video.duration > 0 && video.duration < Infinity)) throw new UnplayableError("the video has no length");
  return video.duration;
}

/**
 * Returns a function that reads the frame that a player shows, stretched to a size.
 * @param {HTMLVideoElement} video @param {number} width @param {number} height
 * @returns {() => import("./iscc.js").Grey}
 */
export function greyReader(video, width, height) {
  if (!video.videoWidth) throw new UnplayableError("the browser finds no pictures in this file");
  const context = newCanvas(width, height);
  context.imageSmoothingQuality = "high";
  return () => {
    try {
      context.fillRect(0, 0, width, height + 1);
      context.drawImage(video, 0, 0, width, height);
      const data = pixelsOf(context);
      const values = new Uint8ClampedArray(width * height);
      for (let i = 0; i < values.length; i++) values[i] = greyAt(data, i);
      return { values, width, height, first: 0, down: width };
    } catch (cause) {
      throw new UnplayableError("the browser does not show the video's frames to scripts", { cause });
    }
  };
}

/** Lets the page handle input. Unlike a timer, a message is not delayed in a hidden tab. */
export function pause() {
  const { port1, port2 } = new MessageChannel();
  port2.postMessage(null);
  return new Promise((resolve) => {
    port1.onmessage = resolve;
  }).finally(() => port1.close());
}

/**
 * Lends out a player for a video or a sound. It rejects with the signal's reason, or with an UnplayableError.
 * @template T @param {Blob} file @param {AbortSignal | undefined} signal @param {(player: Player) => Promise<T>} use
 */
export async function withPlayer(file, signal, use) {
  const video = Object.assign(document.createElement("video"), { muted: true, playsInline: true, preload: "auto" });
  const address = URL.createObjectURL(file);
  try {
    video.src = address;
    const seconds = await lengthOf(video, signal);
    return await use({ video, seconds, show: frameSeeker(video, signal) });
  } finally {
    video.removeAttribute("src");
    video.load(); // releases the decoder
    URL.revokeObjectURL(address);
  }
}
