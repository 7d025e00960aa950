// Reads clips from standard input. Prints the attachments of the original, and how each version compares with
// the attachments in vectors.json.
import { readFileSync } from "node:fs";
import { json } from "node:stream/consumers";
import { compare, encode, Outline, PER_SECOND, parseAll } from "../../../../api/pages/js/footage.js";

const SIDE = 256;
const bytesOf = (text) => Buffer.from(text, "base64");
const { rate, pictures, original, versions } = await json(process.stdin);
const greys = pictures.map(({ Pix, Rect }) => ({ values: bytesOf(Pix), width: Rect.Max.X, height: Rect.Max.Y }));

function outlineOf(clip) {
  const { width, height } = greys[clip[0]];
  const sampled = new Int32Array(SIDE * SIDE).map(
    (_, i) => Math.floor((Math.floor(i / SIDE) * height) / SIDE) * width + Math.floor(((i % SIDE) * width) / SIDE),
  );
  const outline = new Outline(width / height);
  for (let n = 0; n < clip.length; n += rate / PER_SECOND) {
    const { values } = greys[clip[n]];
    outline.add(sampled.map((at) => values[at]));
  }
  return outline;
}

const sourceOf = (clip) => async (from, to) =>
  clip
    .map((number, n) => ({ seconds: n / rate, picture: greys[number] }))
    .filter(({ seconds }) => seconds >= from && seconds <= to)
    .filter(({ picture }, i, all) => picture !== all[i - 1]?.picture);

const signed = parseAll(JSON.parse(readFileSync("testdata/vectors.json")).attachments.map(bytesOf));
const results = {};
for (const [name, clip] of Object.entries(versions)) {
  const result = await compare(signed, outlineOf(clip), sourceOf(clip));
  results[name] = { ...result, frames: result.frames.map(({ place, excesses, ...frame }) => frame) };
}
const made = await encode(outlineOf(original), sourceOf(original));
console.log(JSON.stringify({ attachments: made.map((data) => Buffer.from(data).toString("base64")), results }));
