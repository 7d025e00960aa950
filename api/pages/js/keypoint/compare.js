// Comparing a copy with a signed picture's keypoints and detail code.
import { compareAt } from "../detail/at.js";
import { compare } from "../detail/compare.js";
import { locate } from "./place.js";

/** @typedef {import("./set.js").PointSet} PointSet */
/** @typedef {import("../detail/compare.js").Result & {caveat?: "cropped" | "shared-part" | "unconfirmed"}} Result */

const MOST_CUT_OFF = 0.01;
const LEAST_COVER = 0.5;

/**
 * Adds the caveat for a copy that does not show all of the signed picture unchanged.
 * @param {Result} result @returns {Result}
 */
function byCover(result) {
  const { outcome, covered = 1, cutOff = 0 } = result;
  if (outcome === "different" || covered < LEAST_COVER) return { ...result, caveat: "shared-part" };
  return cutOff > MOST_CUT_OFF ? { ...result, caveat: "cropped" } : result;
}

/**
 * @param {{picture: import("../detail/plane.js").Picture, set: PointSet}} copy
 * @param {import("../detail/code.js").Code} code
 * @param {PointSet | null} signed
 * @param {boolean} alike whether the content codes of the two pictures are similar
 * @returns {Result}
 */
export function compareCopy({ picture, set }, code, signed, alike) {
  /** @type {Result} */
  const unknown = { outcome: "unknown", regions: [] };
  const place = signed && locate(signed, set);
  const placed = place ? compareAt(code, picture, place.box, place.mirrored) : unknown;
  if (!alike || placed.outcome === "no-difference") return byCover(placed);
  const searched = compare(code, picture);
  if (searched.outcome === "no-difference") return byCover(searched);
  if (signed && !place && searched.outcome !== "layout") return { ...unknown, caveat: "unconfirmed" };
  return searched.outcome !== "different" && placed.outcome === "different" ? byCover(placed) : searched;
}
