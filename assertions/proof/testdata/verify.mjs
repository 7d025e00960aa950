// Checks the answers on standard input with mir.js, and prints the results for javascript_test.go.
import { json } from "node:stream/consumers";
import { verifyLookup, verifySaved } from "../../../api/pages/js/mir.js";

const results = [];
for (const { answer, page, documents, tokens, options } of await json(process.stdin)) {
  const keys = (domain) => JSON.stringify(documents[domain] ?? {});
  const tokensOf = tokens ? (domain) => tokens[domain] ?? [] : undefined;
  if (page) {
    const { assertions } = await verifySaved(page, { keys, tokensOf, network: "development" });
    results.push(assertions[0].decided);
    continue;
  }
  const now = new Date(options.now);
  results.push(await verifyLookup(answer, answer.artifactHash, { ...options, keys, tokensOf, now }));
}
console.log(JSON.stringify(results));
