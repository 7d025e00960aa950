// Reads a code and pictures from standard input. Prints the code of the first picture, and how the others compare.
import { readFileSync } from "node:fs";
import { encode, parse } from "../../../../api/pages/js/detail/code.js";
import { compare } from "../../../../api/pages/js/detail/compare.js";

const { code, pictures } = JSON.parse(readFileSync(0, "utf8"));
const [original, ...copies] = pictures.map(({ Pix, Rect }) => ({
  values: Buffer.from(Pix, "base64"),
  width: Rect.Max.X,
  height: Rect.Max.Y,
}));
const results = copies.map((copy) => compare(parse(Buffer.from(code, "base64")), copy));
console.log(JSON.stringify({ code: Buffer.from(encode(original)).toString("base64"), results }));
