// Comparing a copy with a detail code in a place that is roughly known.
import { align } from "./align.js";
import { LEAST_DETAIL, LEAST_PIXELS, probesOf } from "./code.js";
import { enlarged, judge, refine } from "./compare.js";
import { mirrorImage, reduction, scaled, thinned } from "./plane.js";

/**
 * Returns the part of the signed picture's box that has cells.
 * @param {import("./code.js").Code} code @param {import("./plane.js").Box} box
 */
export function frameIn({ columns, rows }, { x, y, width, height }) {
  const across = width / (columns + 1);
  const down = height / (rows + 1);
  return { x: x + across / 2, y: y + down / 2, width: width - across, height: height - down };
}

/**
 * @param {import("./code.js").Code} code
 * @param {import("./plane.js").Picture} picture
 * @param {import("./plane.js").Box} box the whole signed picture, in shares of the copy or of its mirror image
 * @param {boolean} mirrored
 * @returns {import("./compare.js").Result}
 */
export function compareAt(code, picture, box, mirrored) {
  const grid = frameIn(code, scaled(box, picture.width, picture.height));
  const across = grid.width / code.columns;
  const down = grid.height / code.rows;
  const shortest = Math.min(picture.width, picture.height);
  const square = across < 1.5 * down && down < 1.5 * across;
  if (across < LEAST_PIXELS || across > shortest || !square || probesOf(code).length < LEAST_DETAIL) {
    return { outcome: "unknown", regions: [] };
  }
  const factor = reduction(across);
  const grey = thinned(picture, factor);
  const { frame } = align(code, mirrored ? mirrorImage(grey) : grey, scaled(grid, 1 / factor, 1 / factor), true);
  const best = refine(code, grey, { frame: scaled(frame, 1 / grey.width, 1 / grey.height), mirrored, score: 0 });
  return judge(code, enlarged(best, picture, factor));
}
