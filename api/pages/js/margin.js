// The codes of what lies inside a document's margins, whatever specks those have. The Go package
// internal/media/likeness takes the same steps and explains them, so change both together.
import { bitsOf, normalised, textOf } from "./iscc.js";
import { distinct, isNew, partOf, SMALLEST_SIDE } from "./likeness.js";

/** @typedef {import("./iscc.js").Grey} Grey */

const READER_CONTRAST = 48;
const SIGNER_CONTRASTS = [READER_CONTRAST, READER_CONTRAST / 2, 2 * READER_CONTRAST];
const APART_BITS = 44;
const FAR_APART_BITS = 68;

/** Returns the median of the pixels along a picture's four edges. @param {Grey} grey */
function paperShade({ values, width, height, first, down }) {
  const edges = [];
  for (let x = 0; x < width; x++) edges.push(values[first + x], values[first + (height - 1) * down + x]);
  for (let y = 0; y < height; y++) edges.push(values[first + y * down], values[first + y * down + width - 1]);
  return new Uint8Array(edges).sort()[width + height];
}

/**
 * Normalises the smallest box around all pixels that differ from the paper by more than a contrast. It
 * returns null if that box has only an icon or a word.
 * @param {Grey} grey @param {number} contrast
 */
function insideMargins(grey, contrast) {
  const { values, width, height, first, down } = grey;
  if (Math.min(width, height) < SMALLEST_SIDE) return null;
  const paper = paperShade(grey);
  const isInk = (/** @type {number} */ value) => Math.abs(value - paper) > contrast;
  let [left, right, top, bottom] = [width, 0, height, 0];
  for (let y = 0; y < height; y++) {
    const row = values.subarray(first + y * down, first + y * down + width);
    const start = row.findIndex(isInk);
    if (start < 0) continue;
    left = Math.min(left, start);
    right = Math.max(right, row.findLastIndex(isInk) + 1);
    top = Math.min(top, y);
    bottom = y + 1;
  }
  const box = { left, top, width: right - left, height: bottom - top };
  return Math.max(box.width, box.height) < SMALLEST_SIDE ? null : normalised(partOf(grey, box));
}

/** @param {Uint8ClampedArray | null} pixels */
const bitsOfNegative = (pixels) => (pixels ? bitsOf(pixels.map((value) => 255 - value)) : []);

/** Returns the codes for the signer of a picture that has no crops. @param {Grey} grey with its border */
export const documentCrops = (grey) =>
  distinct(SIGNER_CONTRASTS.map((contrast) => bitsOfNegative(insideMargins(grey, contrast))));

/**
 * Returns a reader's views together with those that find a document.
 * @param {string[]} views @param {number[]} own the bits of the picture's own code @param {Grey} grey with its border
 */
export function withDocumentViews(views, own, grey) {
  const pixels = insideMargins(grey, READER_CONTRAST);
  if (!pixels) return views;
  const added = [];
  const positive = bitsOf(pixels);
  if (views.length === 0 && isNew([own], positive, APART_BITS)) added.push(positive);
  const negative = bitsOfNegative(pixels);
  if (isNew([own], negative, FAR_APART_BITS)) added.push(negative);
  return [...views, ...added.map(textOf)];
}
