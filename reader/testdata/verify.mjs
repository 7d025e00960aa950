// Checks the file of each request that verify_test.go sends, and prints the result or the error on one line.
import { existsSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { Reader } from "../../api/pages/js/reader.js";

for await (const line of createInterface({ input: process.stdin })) {
  const { Nodes, File, NoKeyLookup, OwnMirror } = JSON.parse(line);
  const hasPixels = existsSync(`${File}.rgba`);
  const pixels = hasPixels ? { width: 480, height: 360, data: readFileSync(`${File}.rgba`) } : undefined;
  const keys = NoKeyLookup ? () => "" : undefined;
  const reader = new Reader(Nodes, { timeout: 600_000, keys, ownMirror: OwnMirror });
  const result = await reader.check(readFileSync(File), { pixels }).catch((error) => ({ error: error.message }));
  console.log(JSON.stringify(result));
}
