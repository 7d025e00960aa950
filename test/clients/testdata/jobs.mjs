// Does the jobs of jobs.json with the package, as jobs_test.go describes. It reads them from standard input, and
// prints their results.
import { json } from "node:stream/consumers";
import { ClaimsKept, Client, NodeError } from "../../../api/pages/js/mir.js";
import { Reader } from "../../../api/pages/js/reader.js";

const { apiKey, jobs } = /** @type {{apiKey: string, jobs: any[]}} */ (await json(process.stdin));

/** The table calls its jobs by the names of the package's methods. @param {any} job */
async function resultOf({ url, call, with: argument, run, once, timeout }) {
  const client = new Client(url, { apiKey, retryFor: once ? 0 : undefined });
  const inRun = run ? client.inRun(run) : client;
  const library = call === "checkHashes" ? new Reader(url, { keys: () => "" }) : inRun;
  const result = Reflect.get(library, call).call(library, argument ?? undefined, { timeout: timeout || undefined });
  if (!(Symbol.asyncIterator in result)) return result;
  const items = [];
  for await (const item of result) items.push(item);
  return items;
}

/** @param {unknown} error */
function failureOf(error) {
  console.error(error);
  if (error instanceof ClaimsKept) return { failed: "kept" };
  return { failed: error instanceof NodeError ? error.status : "no answer" };
}

const results = [];
for (const job of jobs) results.push(await resultOf(job).catch(failureOf));
console.log(JSON.stringify(results));
