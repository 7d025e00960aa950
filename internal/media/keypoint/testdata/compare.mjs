// Reads an original, its codes from Go and some copies, and prints what the pages' scripts make of them.
import { json } from "node:stream/consumers";
import { parse } from "../../../../api/pages/js/detail/code.js";
import { compareCopy } from "../../../../api/pages/js/keypoint/compare.js";
import { askedSet, signedSet } from "../../../../api/pages/js/keypoint/detect.js";
import { encodeSet, encodeWords, parseSet } from "../../../../api/pages/js/keypoint/set.js";

const bytesOf = (text) => Buffer.from(text, "base64");
const pictureOf = ({ Pix, Rect }) => ({ values: bytesOf(Pix), width: Rect.Max.X, height: Rect.Max.Y });

const { original, code, keypoints, copies } = await json(process.stdin);
const comparisons = copies.map(({ Picture, Alike }) => {
  const picture = pictureOf(Picture);
  const copy = { picture, set: askedSet(picture) };
  const result = compareCopy(copy, parse(bytesOf(code)), parseSet(bytesOf(keypoints)), Alike);
  return result.caveat ?? result.outcome;
});
const signed = Buffer.from(encodeSet(signedSet(pictureOf(original)))).toString("base64");
const words = Buffer.from(encodeWords(askedSet(pictureOf(original)))).toString("base64url");
console.log(JSON.stringify({ comparisons, signed, words }));
