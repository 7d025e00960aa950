// Reads the vectors of grades.json, and prints what mir.js makes of each.
import { json } from "node:stream/consumers";
import { gradeMatch } from "../../../../api/pages/js/mir.js";

const vectors = await json(process.stdin);
console.log(JSON.stringify(vectors.map(({ asked, published }) => gradeMatch(asked, published))));
