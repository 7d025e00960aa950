// Makes the codes of a file for reader.js. Unlike the page, it throws if they cannot be made.
import { compareWith } from "./detail.js";
import { extentOf } from "./extent.js";
import { pictureCodes } from "./picture.js";

/** @typedef {import("./decoded.js").Pixels} Pixels */

/** The first bytes of the pictures and videos that people commonly upload. */
const PICTURE = /^(?:\xff\xd8\xff|\x89PNG|GIF8|BM.{4}\0{4}|II\*\0|MM\0\*|RIFF.{4}WEBP|.{4}ftyp(?:avi|hei|mif))/s;
const VIDEO = /^(?:.{4}ftyp(?!M4A)|.E\xdf\xa3|RIFF.{4}AVI )/s;

/** @typedef {import("./evidence.js").Copy & {codes: string[]}} Prepared */

/** @param {Blob} file @returns {Promise<Prepared>} */
async function prepareVideo(file) {
  if (!("document" in globalThis)) {
    throw new TypeError("only a page can decode a video: use `mir lookup --json`, or set `onlyHash`");
  }
  const { videoCodes } = await import("./video.js");
  const made = await videoCodes(file, "ask");
  const [body, ...reframed] = [made, ...made.reframed]
    .filter(({ list }) => list.length > 0)
    .map(({ list, timeline }) => ({ frames: list, timeline, seconds: made.seconds }));
  if (!body) throw new TypeError("the video has no content code, because it shows too little detail");
  return { body, reframed, codes: body.frames };
}

/** Makes a file's codes. @param {Blob} file @param {Pixels} [pixels] @returns {Promise<Prepared>} */
export async function prepare(file, pixels) {
  const start = String.fromCharCode(...new Uint8Array(await file.slice(0, 16).arrayBuffer()));
  const isPicture = PICTURE.test(start) || file.type.startsWith("image/");
  const isVideo = !isPicture && (VIDEO.test(start) || file.type.startsWith("video/"));
  if (!pixels && !isPicture) {
    return isVideo ? prepareVideo(file) : { search: "unsupported", codes: [] };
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
