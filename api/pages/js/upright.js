// Decodes a picture the way that the command line does. Browsers agree on the orientation of every
// format but WebP, whose EXIF data Safari applies and Chromium ignores, so that one is applied here.

/** @type {ImageBitmapOptions} */
const DECODING = { colorSpaceConversion: "none" };

/**
 * The canvas transforms that show a picture upright, by EXIF orientation.
 * @type {Record<number, [number, number, number, number]>}
 */
const TRANSFORMS = {
  2: [-1, 0, 0, 1],
  3: [-1, 0, 0, -1],
  4: [1, 0, 0, -1],
  5: [0, 1, 1, 0],
  6: [0, 1, -1, 0],
  7: [0, -1, -1, 0],
  8: [0, -1, 1, 0],
};

/** @param {ArrayBuffer} bytes @param {number} at @param {number} length */
const textAt = (bytes, at, length) => String.fromCharCode(...new Uint8Array(bytes.slice(at, at + length)));

/**
 * Returns where the EXIF chunk of a WebP file begins, or 0 if it has none.
 * @param {ArrayBuffer} bytes
 */
function findEXIF(bytes) {
  const view = new DataView(bytes);
  for (let at = 12; at + 8 <= bytes.byteLength; ) {
    if (textAt(bytes, at, 4) === "EXIF") return at;
    const size = view.getUint32(at + 4, true);
    at += 8 + size + (size % 2);
  }
  return 0;
}

/**
 * Returns the orientation in EXIF data, or 1 (upright) if there is none or the data is damaged.
 * @param {ArrayBuffer} exif
 */
function orientationOf(exif) {
  const ORIENTATION_TAG = 0x112;
  const tiff = textAt(exif, 0, 4) === "Exif" ? exif.slice(6) : exif;
  const view = new DataView(tiff);
  const little = textAt(tiff, 0, 2) === "II";
  try {
    const directory = view.getUint32(4, little);
    for (let i = 0; i < view.getUint16(directory, little); i++) {
      const entry = directory + 2 + 12 * i;
      if (view.getUint16(entry, little) === ORIENTATION_TAG) return view.getUint16(entry + 8, little);
    }
  } catch {
    // The data ends too early.
  }
  return 1;
}

/** @param {ImageBitmap} picture @param {[number, number, number, number]} transform */
function turn(picture, transform) {
  const { width, height } = picture;
  const canvas = transform[0] ? new OffscreenCanvas(width, height) : new OffscreenCanvas(height, width);
  const context = /** @type {OffscreenCanvasRenderingContext2D} */ (canvas.getContext("2d"));
  context.setTransform(...transform, canvas.width / 2, canvas.height / 2);
  context.drawImage(picture, -width / 2, -height / 2);
  picture.close();
  return canvas.transferToImageBitmap();
}

/**
 * Returns the picture in a file upright, without colour management. It throws if the browser cannot
 * decode the file.
 * @param {Blob} file
 * @returns {Promise<ImageBitmap>}
 */
export async function uprightPicture(file) {
  const isWebP = textAt(await file.slice(0, 12).arrayBuffer(), 8, 4) === "WEBP";
  const bytes = isWebP ? await file.arrayBuffer() : new ArrayBuffer(0);
  const chunk = findEXIF(bytes);
  if (!chunk) return createImageBitmap(file, DECODING);
  const transform = TRANSFORMS[orientationOf(bytes.slice(chunk + 8))];
  // Decoders skip chunks that they do not know, so no browser turns the picture a second time.
  const withoutEXIF = new Blob([file.slice(0, chunk), "JUNK", file.slice(chunk + 4)], { type: "image/webp" });
  const picture = await createImageBitmap(withoutEXIF, DECODING);
  return transform ? turn(picture, transform) : picture;
}
