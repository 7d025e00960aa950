// Prints the node that answers about a picture, for reader_test.go.
import { readFileSync } from "node:fs";
import { Reader } from "../../api/pages/js/reader.js";

const [nodes, file] = process.argv.slice(2);
const pixels = { width: 64, height: 64, data: Uint8Array.from({ length: 4 * 64 * 64 }, (_, i) => (i * i) % 251) };
const result = await new Reader(nodes, { timeout: 600_000 }).check(readFileSync(file), { pixels }).catch((error) => {
  console.error(error);
  process.exit(3);
});
console.log(JSON.stringify({ answer: result }));
