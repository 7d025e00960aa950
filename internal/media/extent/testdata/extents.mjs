// Prints the extent of each file in the arguments, as a JSON object.
import { readFileSync } from "node:fs";
import { extentOf } from "../../../../api/pages/js/extent.js";

const extents = {};
for (const path of process.argv.slice(2)) extents[path] = await extentOf(new Blob([readFileSync(path)]));
console.log(JSON.stringify(extents));
