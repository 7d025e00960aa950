// Gives the records on standard input to the JavaScript library, and prints its results in the words of
// docs/spec/keys.md.
import { text } from "node:stream/consumers";
import { Client, Rejection, verifyClaim, verifyLookup, verifyReceipt, verifySaved } from "../../../api/pages/js/mir.js";
import { Reader } from "../../../api/pages/js/reader.js";

const { node, documents, tokens, questions } = JSON.parse(await text(process.stdin));
const tokensOf = (domain) => tokens[domain] ?? [];
const trust = { keys: (domain) => JSON.stringify(documents[domain] ?? {}), tokensOf, network: "development" };

async function verdictOf(verification) {
  try {
    return (await verification).keyEnded ? "note" : "accept";
  } catch (error) {
    if (error instanceof Rejection) return "reject";
    throw error;
  }
}

const checks = {
  claim: (claim) => verdictOf(verifyClaim(claim, { keys: new Client(node).keys() })),
  receipt: (receipt) => verdictOf(verifyReceipt(receipt, trust)),
  savedClaim: (page) => verdictOf(verifySaved(page, trust).then(({ claim }) => claim)),
  async savedStatement(page) {
    const [{ decided }] = (await verifySaved(page, trust)).assertions;
    if (!decided || decided.doubts.length > 0) return "unproved";
    return decided.stolen ? "stolen" : "own word";
  },
  async reader(file) {
    const reader = new Reader(node, { keys: trust.keys });
    const [said] = (await reader.check(new TextEncoder().encode(file), { onlyHash: true })).shown;
    if (said.contradicted) return "doubt first";
    return said.verified ? "verified" : "node's word";
  },
  async proof(question) {
    const [hash, domain] = question.split(" ");
    const answer = await new Client(node).request("GET", `/assertions?prove=true&hash=${hash}&domain=${domain}`);
    const { verdict, positions } = await verifyLookup(answer, hash, { ...trust, domain, tokens: tokensOf(domain) });
    if (verdict !== "complete") return verdict;
    return positions[0].caution ? "stolen" : "own word";
  },
};
const results = [];
for (const { kind, subject } of questions) results.push(await checks[kind](subject));
console.log(JSON.stringify(results));
