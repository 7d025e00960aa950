// Gives a JPEG or PNG file the end marker that it lacks, if it has all its pixels. The Go package
// internal/media/picture finds the end in the same way.
import { newCanvas, pixelsOf } from "./iscc.js";

const BASELINE_FRAME = 0xc0;
const PROGRESSIVE_FRAME = 0xc2;
const FIRST_RESTART = 0xd0;
const START_OF_SCAN = 0xda;
const JPEG_END = Uint8Array.of(0xff, 0xd9);
const PNG_END = Uint8Array.of(0, 0, 0, 0, 0x49, 0x45, 0x4e, 0x44, 0xae, 0x42, 0x60, 0x82);

/**
 * Returns the offset of the next marker, or else that of the zeros that may fill an unfinished download.
 * @param {Uint8Array} bytes @param {number} from
 */
function nextMarker(bytes, from) {
  const OWN_ZEROS = 2;
  for (let at = bytes.indexOf(0xff, from); at >= 0; at = bytes.indexOf(0xff, at + 1)) {
    const marker = bytes[at + 1];
    if (marker && marker !== 0xff && (marker & ~7) !== FIRST_RESTART) return at;
  }
  return Math.max(bytes.findLastIndex(Boolean) + 1 + OWN_ZEROS, from);
}

/** Returns the offset after the scan that completes a JPEG picture, or 0. @param {Uint8Array} bytes */
function endOfScans(bytes) {
  let progressive = false;
  let missing = Infinity; // the coefficients of all components that no scan has completed
  for (let at = nextMarker(bytes, 2); bytes[at] === 0xff && at + 4 < bytes.length; ) {
    const marker = bytes[at + 1];
    const end = at + 2 + 256 * bytes[at + 2] + bytes[at + 3];
    const header = bytes.subarray(at + 4, end);
    at = nextMarker(bytes, end);
    if (marker >= BASELINE_FRAME && marker <= PROGRESSIVE_FRAME) {
      progressive = marker === PROGRESSIVE_FRAME;
      missing = 64 * header[5];
    } else if (marker === START_OF_SCAN) {
      const [first, last, bits] = progressive ? header.subarray(-3) : [0, 63, 0];
      if ((bits & 15) === 0) missing -= header[0] * (last - first + 1);
    }
    if (missing <= 0) return at;
  }
  return 0;
}

/** Returns a checksum of every pixel in a file. @param {Blob} file @param {number} maxPixels */
async function checksumOf(file, maxPixels) {
  const STRIP = 128;
  const picture = await createImageBitmap(file);
  try {
    if (picture.width * picture.height > maxPixels) throw new Error("the picture is too large");
    const context = newCanvas(picture.width, STRIP);
    let sum = 0;
    for (let from = 0; from < picture.height; from += STRIP) {
      context.drawImage(picture, 0, -from);
      context.fillRect(0, STRIP, picture.width, 1);
      for (const pixel of new Int32Array(pixelsOf(context).buffer)) sum = (Math.imul(sum, 31) + pixel) | 0;
    }
    return sum;
  } finally {
    picture.close();
  }
}

/**
 * Given an end marker, a browser makes up any missing blocks. The picture is therefore decoded twice: further
 * data before the marker changes it only if the decoder was still waiting for some.
 * @param {Blob} file @param {Uint8Array} bytes @param {number} maxPixels
 */
async function endedJPEG(file, bytes, maxPixels) {
  const scans = file.slice(0, endOfScans(bytes));
  const ended = new Blob([scans, JPEG_END]);
  const padded = new Blob([scans, Uint8Array.from({ length: 255 }, (_, i) => (i * 151) % 255), JPEG_END]);
  if ((await checksumOf(ended, maxPixels)) !== (await checksumOf(padded, maxPixels))) {
    throw new Error("the picture is cut off");
  }
  return ended;
}

/** The browser itself notices missing pixels in a PNG file. @param {Blob} file @param {DataView} view */
function endedPNG(file, view) {
  const IDAT = 0x49444154;
  let hasPixels = false;
  let at = 8;
  for (; at + 8 <= view.byteLength; at += 12 + view.getUint32(at)) {
    const isPixels = view.getUint32(at + 4) === IDAT;
    if (hasPixels && !isPixels) break;
    hasPixels = isPixels;
  }
  return new Blob([file.slice(0, at), PNG_END]);
}

/**
 * Adds the end marker to a file that the browser has refused. If pixels are missing too, this rejects, or
 * the browser refuses the result as well.
 * @param {Blob} file @param {number} maxPixels
 */
export async function withEnding(file, maxPixels) {
  const signature = new DataView(await file.slice(0, 2).arrayBuffer()).getUint16(0);
  if (signature === 0xffd8) return endedJPEG(file, new Uint8Array(await file.arrayBuffer()), maxPixels);
  if (signature === 0x8950) return endedPNG(file, new DataView(await file.arrayBuffer()));
  throw new Error("the file is neither a JPEG nor a PNG picture");
}
