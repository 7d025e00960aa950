// All content codes of a picture. This module also works in a worker.
import { decoded } from "./decoded.js";
import { normalised, ofPixels } from "./iscc.js";
import { crops, views } from "./likeness.js";

/** @typedef {import("./decoded.js").Source} Source */

/**
 * Returns a picture's own code, and the further codes that a signer publishes or a reader asks for.
 * The code is "" if this browser cannot read the file. The list is empty if the picture shows too
 * little detail.
 * @param {Source} file
 * @param {"publish" | "ask"} role
 * @returns {Promise<{code: string, list: string[]}>}
 */
export async function pictureCodes(file, role) {
  const { cropped: grey } = await decoded(file);
  if (!grey) return { code: "", list: [] };
  return { code: ofPixels(normalised(grey)), list: role === "publish" ? crops(grey) : views(grey) };
}
