// Makes the codes of a file for reader.js. Unlike the page, it throws if they cannot be made.
import { textAt } from "./container.js";
import { compareWith } from "./detail.js";
import { extentOf } from "./extent.js";
import { pictureCodes } from "./picture.js";
import { extrasOf, tracksOf } from "./tracks.js";

/** @typedef {import("./decoded.js").Pixels} Pixels */

/** The first bytes of the pictures and videos that people commonly upload. */
const PICTURE = /^(?:\xff\xd8\xff|\x89PNG|GIF8|BM.{4}\0{4}|II\*\0|MM\0\*|RIFF.{4}WEBP|.{4}ftyp(?:avi|hei|mif))/s;
const VIDEO = /^(?:.{4}ftyp(?!M4A)|.E\xdf\xa3|RIFF.{4}AVI )/s;

/** @typedef {import("./evidence.js").Copy & {codes: string[]}} Prepared */

/** @typedef {{pixels?: Pixels, samples?: Float32Array, searchSound?: boolean}} Options */

/** The samples of 128 minutes. */
const MOST_SAMPLES = 128 * 60 * 8000;

/**
 * Prepares the comparison of a recording, and the search by its sound if the caller wants that.
 * @param {Blob} file @param {Options} options @param {import("./frames.js").Film} [film] of a video
 * @returns {Promise<import("./evidence.js").Copy>}
 */
async function prepareRecording(file, { samples, searchSound }, film) {
  if (!samples && !("document" in globalThis)) {
    throw new TypeError("only a page can decode sound: pass its `samples`, or leave out `searchSound`");
  }
  if (samples && !(samples instanceof Float32Array && samples.length <= MOST_SAMPLES)) {
    throw new TypeError("`samples` must be a Float32Array with up to 128 minutes of mono sound at 8,000 Hz");
  }
  const { Recording } = await import("./recording.js");
  const recording = new Recording(file, { film, samples });
  const sound = searchSound ? await recording.marks() : "";
  const cause = recording.problems.sound;
  if (!sound && cause) throw new TypeError(cause.message, { cause });
  if (!sound && !film) throw new TypeError("the sound is too short, too quiet or too steady to be recognised");
  const extras = await extrasOf(file);
  return { sound, extras, compare: (signed) => recording.compare(signed) };
}

/** @param {Blob} file @param {Options} options @returns {Promise<Prepared>} */
async function prepareVideo(file, options) {
  if (!("document" in globalThis)) {
    throw new TypeError("only a page can decode a video: use `mir lookup --json`, or set `onlyHash`");
  }
  const { videoCodes } = await import("./video.js");
  const made = await videoCodes(file, "ask");
  const [body, ...reframed] = [made, ...made.reframed]
    .filter(({ list }) => list.length > 0)
    .map(({ list, timeline }) => ({ frames: list, timeline, seconds: made.seconds }));
  if (!body) throw new TypeError("the video has no content code, because it shows too little detail");
  return { body, reframed, codes: body.frames, ...(await prepareRecording(file, options, made.film)) };
}

/** Makes a file's codes. @param {Blob} file @param {Options} options @returns {Promise<Prepared>} */
export async function prepare(file, options) {
  const { pixels, searchSound } = options;
  const start = await textAt(file, 0, 64);
  const isPicture = PICTURE.test(start) || file.type.startsWith("image/");
  const isVideo = !isPicture && (VIDEO.test(start) || file.type.startsWith("video/"));
  if (!pixels && !isPicture) {
    const tracks = await tracksOf(file, start);
    if (tracks?.video === 0 && !searchSound) return { search: "unheard", codes: [] };
    if (tracks?.video === 0) return { codes: [], ...(await prepareRecording(file, options)) };
    return isVideo ? prepareVideo(file, options) : { search: "unsupported", codes: [] };
  }
  if (!pixels && !("createImageBitmap" in globalThis)) {
    throw new TypeError("Node.js cannot decode a picture: pass its `pixels`, or set `onlyHash`");
  }
  if (pixels && pixels.data?.length !== 4 * pixels.width * pixels.height) {
    throw new TypeError("`pixels` needs a width, a height, and data with four bytes (RGBA) for each pixel");
  }
  // Pictures are cached by identity, and a caller may fill one object again and again.
  const source = pixels ? { data: pixels.data, width: pixels.width, height: pixels.height } : file;
  const { code, list, keypoints } = await pictureCodes(source, "ask");
  if (!code) throw new TypeError("the picture has no content code, because it is damaged or blank");
  const body = { code, views: list, keypoints };
  const extent = isVideo ? "one-picture" : await extentOf(file);
  return { body, extent, codes: [code, ...list], compare: (pictures) => compareWith(source, pictures) };
}
