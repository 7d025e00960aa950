// All content codes of a picture. This module also works in a worker.
import { decoded } from "./decoded.js";
import { normalised, ofPixels } from "./iscc.js";
import { crops, views } from "./likeness.js";

/** @typedef {import("./decoded.js").Source} Source */

/**
 * Returns a picture's own code, and the further codes that a signer publishes or a reader asks for.
 * The code is "" if this browser cannot read the file. The list is empty if the picture shows too
 * little detail. A reader also gets the words of the picture's keypoints.
 * @param {Source} file
 * @param {"publish" | "ask"} role
 * @returns {Promise<{code: string, list: string[], keypoints?: string}>}
 */
export async function pictureCodes(file, role) {
  const { cropped: grey } = await decoded(file);
  if (!grey) return { code: "", list: [] };
  const code = ofPixels(normalised(grey));
  if (role === "publish") return { code, list: crops(grey) };
  // If that module cannot be loaded, the content codes still find whole copies.
  const detail = await import("./detail.js").catch(() => null);
  return { code, list: views(grey), keypoints: await detail?.keypointsOf(file) };
}
