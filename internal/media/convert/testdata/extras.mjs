// Prints the extras of each file in the arguments, as a JSON object.
import { readFileSync } from "node:fs";
import { extrasOf } from "../../../../api/pages/js/tracks.js";

const extras = {};
for (const path of process.argv.slice(2)) extras[path] = (await extrasOf(new Blob([readFileSync(path)]))).join();
console.log(JSON.stringify(extras));
