// The content codes of a picture or a video, for signers and for readers. The file stays on the device.
import { say } from "./dom.js";
import { codesOfPicture, failedSelfCheck, previewOf } from "./files.js";

/**
 * @typedef {object} Codes
 * @property {string} code that of the whole file, or "". A browser cannot make one for a video.
 * @property {string[]} list the codes of a picture's crops or views, or of a video's frames
 * @property {boolean} [isDocument] the picture has too little detail for crops, so the list finds only whole copies
 * @property {string} [keypoints] the words of a reader's picture
 * @property {boolean} video
 * @property {boolean} [sound] the file has sound and no pictures, so it has no content codes
 * @property {import("./frames.js").Film} [film] the frames of a reader's video
 * @property {number[]} [timeline] which code in the list a reader's video shows at evenly spaced moments
 * @property {{list: string[], timeline: number[]}[]} [reframed] the same for other guesses at where the video lies
 * @property {number} [seconds] the video's length
 * @property {string} caution why codes are missing, or "". It is "" for a file of which nobody expects any.
 * @property {boolean} [unreadable] the browser cannot show or play the file
 * @property {boolean} [blank] the picture has too little detail for any code
 */

/** Videos take turns, because a phone can decode only a few at once. @type {Promise<unknown>} */
let queue = Promise.resolve();

/** Runs some work on a recording once the earlier work has ended. @template T @param {() => Promise<T>} work */
export function inTurn(work) {
  const turn = queue.then(work);
  queue = turn.catch(() => {});
  return turn;
}

/** @param {string} key */
const text = (key) => say(key).join("");

/** Some systems give no media type for these files. @param {File} file */
const isNamedVideo = (file) =>
  file.type.startsWith("video/") || (!file.type && /\.(3gp|avi|m2ts|m4v|mkv|mov|mp4|mts|mxf|webm)$/i.test(file.name));

/**
 * Says whether a file is a video, or gives its media type if it is sound without pictures. Its name counts
 * only if its tracks cannot be read.
 * @param {File} file
 */
export async function kindOf(file) {
  const mayBeRecording = /^(?:audio\/|video\/|application\/(?:ogg|octet-stream)|$)/.test(file.type);
  const tracks =
    mayBeRecording && (await import("./tracks.js").then(({ tracksOf }) => tracksOf(file)).catch(() => null));
  if (!tracks) return { isVideo: isNamedVideo(file), soundType: "" };
  return { isVideo: tracks.video > 0, soundType: tracks.video > 0 ? "" : tracks.soundType };
}

/** Reports whether this browser can read a picture. @param {File} file */
async function canShow(file) {
  const preview = await previewOf(file).catch(() => null);
  preview?.close();
  return preview !== null;
}

/** Some browsers resist fingerprinting by giving scripts noise or a blank in place of what a canvas shows. */
function canvasIsHidden() {
  const HARMLESS_NOISE = 3; // grey levels
  const drawn = new ImageData(16, 16);
  drawn.data.set(drawn.data.map((_, i) => (i % 4 === 3 ? 255 : i >> 2)));
  try {
    const context = new OffscreenCanvas(16, 16).getContext("2d", { willReadFrequently: true });
    context?.putImageData(drawn, 0, 0);
    const read = context?.getImageData(0, 0, 16, 16).data;
    return read?.some((value, i) => Math.abs(value - drawn.data[i]) > HARMLESS_NOISE) ?? true;
  } catch {
    return true;
  }
}

/**
 * @param {File} file @param {"publish" | "ask"} role @param {HTMLProgressElement} progress
 * @param {AbortSignal} [signal]
 * @returns {Promise<Codes>}
 */
async function codesOfVideo(file, role, progress, signal) {
  /** @param {string} key */
  const none = (key) => ({ code: "", list: [], video: true, caution: text(key) });
  const player = await import("./video.js").catch(() => null);
  if (!player) return none("js.unreachable");
  try {
    const { seconds, complete, blank, film, ...made } = await player.videoCodes(file, role, {
      signal,
      onProgress: (value, max) => Object.assign(progress, { max, value }),
    });
    const [first, ...reframed] = [made, ...made.reframed].filter(({ list }) => list.length > 0);
    if (!first) return none(blank ? "js.code.video.blank" : "js.code.video.plain");
    const caution = complete ? "" : text("js.code.video.slow");
    return { code: "", list: first.list, timeline: first.timeline, reframed, seconds, film, video: true, caution };
  } catch {
    return signal?.aborted ? none("js.code.video.skipped") : { ...none("js.code.video"), unreadable: true };
  }
}

/**
 * Returns the codes that a signer publishes or a reader asks with. It shows its progress through a
 * video, which the signal can cut short. It never rejects: the result says what is missing.
 * @param {File} file @param {"publish" | "ask"} role @param {HTMLProgressElement} progress
 * @param {AbortSignal} [signal]
 * @returns {Promise<Codes>}
 */
export async function codesOf(file, role, progress, signal) {
  const { isVideo, soundType } = await kindOf(file);
  if (soundType) return { code: "", list: [], video: false, sound: true, caution: "" };
  if ((isVideo || file.type.startsWith("image/")) && canvasIsHidden()) {
    return { code: "", list: [], video: isVideo, caution: text("js.code.canvas") };
  }
  if (isVideo) return inTurn(() => codesOfVideo(file, role, progress, signal));
  const made = await codesOfPicture(file, role).catch(() => "");
  if (typeof made !== "string" && made.code) return { ...made, video: false, caution: "" };
  const unreadable = file.type.startsWith("image/");
  if (unreadable && (await failedSelfCheck(file)))
    return { code: "", list: [], video: false, caution: text("js.code.faulty") };
  if (unreadable && (await canShow(file)))
    return { code: "", list: [], video: false, caution: text("js.code.image.plain"), blank: true };
  if (file.type === "application/pdf") return { code: "", list: [], video: false, caution: text("js.code.pdf") };
  return { code: "", list: [], video: false, caution: unreadable ? text("js.code.image") : "", unreadable };
}
