// Draws and names the regions in which a picture or a frame differs.
import { element, plainText } from "./dom.js";

/** @typedef {import("./detail/compare.js").Result} Result */
/** @typedef {import("./detail/plane.js").Box} Box */

const SIDE = 900; // pixels along the longer side of a marked picture
const MARK = "#e00000";

/** Names the ninths of the picture in which the regions have their centres. @param {Box[]} regions */
export function placesOf(regions) {
  const third = (/** @type {number} */ share) => Math.min(Math.floor(3 * share), 2);
  const ninths = new Set(regions.map((r) => 3 * third(r.y + r.height / 2) + third(r.x + r.width / 2)));
  return [...ninths].map((ninth) => plainText(`js.detail.place.${ninth}`)).join(plainText("format.comma"));
}

/**
 * Draws the copy, the compared frame and the regions.
 * @param {CanvasImageSource} picture @param {{width: number, height: number}} size @param {Result} result
 */
export function marked(picture, size, { frame, regions }) {
  const scale = SIDE / Math.max(size.width, size.height);
  const canvas = element("canvas", "");
  const [width, height] = [Math.ceil(size.width * scale), Math.ceil(size.height * scale)];
  Object.assign(canvas, { width, height, ariaHidden: "true" }); // the caption says the same
  const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  pen.fillStyle = "#fff";
  pen.fillRect(0, 0, width, height);
  pen.drawImage(picture, 0, 0, width, height);
  /** A white edge keeps the line visible on any ground. @param {Box} box @param {string} colour @param {number} line @param {number[]} dashes */
  const outline = (box, colour, line, dashes) => {
    for (const [strokeStyle, lineWidth] of [
      ["#fff", 2 * line],
      [colour, line],
    ]) {
      Object.assign(pen, { strokeStyle, lineWidth }).setLineDash(dashes);
      pen.strokeRect(box.x * width, box.y * height, box.width * width, box.height * height);
    }
  };
  if (frame) outline(frame, "#1d55c9", 3, [14, 10]);
  for (const region of regions) outline(region, MARK, 6, []);
  return canvas;
}
