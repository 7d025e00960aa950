// Reads a code and recordings from standard input. Prints the codes of the first, and how the others compare.
import { json } from "node:stream/consumers";
import { askedMarks, compare, encode, inVideo, listen, parse } from "../../../../api/pages/js/sound.js";

function hear(base64) {
  const { buffer } = Uint8Array.from(Buffer.from(base64 ?? "", "base64"));
  return listen(Float32Array.from(new Int16Array(buffer), (sample) => sample / 32768));
}

const { part, recordings, vectors, delay } = await json(process.stdin);
const [original, ...copies] = await Promise.all(recordings.map(hear));
const code = parse([Buffer.from(part, "base64")]);
const heard = await Promise.all(
  copies.map((copy, i) => compare({ ...copy, delay: vectors[i].Delay }, code, vectors[i].Alone)),
);
const results = heard.map((one, i) => inVideo(one, vectors[i].InVideo ? { outcome: "no-difference" } : undefined));
const codes = Buffer.concat([...(await encode({ ...original, delay })), askedMarks(original)]).toString("base64");
console.log(JSON.stringify({ codes, results }));
