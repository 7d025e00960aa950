// Checks the answers on standard input with mir.js, and prints the results for complete_test.go.
import { json } from "node:stream/consumers";
import { verifyLookup } from "../../../pages/js/mir.js";

const results = [];
for (const { answer, hash, documents, tokens, options } of await json(process.stdin)) {
  const keys = (domain) => JSON.stringify(documents[domain] ?? {});
  const tokensOf = tokens ? (domain) => tokens[domain] ?? [] : undefined;
  results.push(await verifyLookup(answer, hash, { ...options, keys, tokensOf, now: new Date(options.now) }));
}
console.log(JSON.stringify(results));
