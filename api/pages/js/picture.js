// All content codes of a picture. This module also works in a worker.
import { decoded } from "./decoded.js";
import { bitsOf, normalised, textOf } from "./iscc.js";
import { crops, views } from "./likeness.js";
import { documentCrops, withDocumentViews } from "./margin.js";

/** @typedef {import("./decoded.js").Source} Source */

/**
 * Returns a picture's own code, and the further codes that a signer publishes or a reader asks for.
 * The code is "" if this browser cannot read the file. A document shows too little detail for crops,
 * so its list finds only whole copies. A reader also gets the words of the picture's keypoints.
 * @param {Source} file
 * @param {"publish" | "ask"} role
 * @returns {Promise<{code: string, list: string[], isDocument?: boolean, keypoints?: string}>}
 */
export async function pictureCodes(file, role) {
  const { cropped, whole } = await decoded(file);
  if (!cropped || !whole) return { code: "", list: [] };
  const own = bitsOf(normalised(cropped));
  const code = textOf(own);
  const list = role === "publish" ? crops(cropped) : views(cropped);
  const isDocument = list.length === 0;
  if (role === "publish") return { code, list: isDocument ? documentCrops(whole) : list, isDocument };
  // If that module cannot be loaded, the content codes still find whole copies.
  const detail = await import("./detail.js").catch(() => null);
  return { code, list: withDocumentViews(list, own, whole), isDocument, keypoints: await detail?.keypointsOf(file) };
}
