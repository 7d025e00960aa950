// Derives what the proof from the logs' indexes shows, by the steps in /manual/spec/proofs.
// Package assertions/proof does the same in Go. The manual: /manual/guides/prove-a-look-up.
import { compare, findUncovered } from "./proof/compare.js";
import { addDoubts } from "./proof/doubts.js";
import { Inquiry } from "./proof/gather.js";
import { listOf } from "./proof/records.js";
import { conclude } from "./proof/report.js";
import { borrowOrder, decideOn, noteRemovedKeys } from "./proof/statement.js";
import { checkOptions } from "./rejection.js";

/**
 * verifyLookup derives what the logs have about a file, and what each domain therefore says. Show its `positions`
 * instead of the answer's, because only the main members of the answer are compared with the proof. Only the verdict
 * "complete" means that nothing is missing. `uncovered` lists the answer's assertions about which the proof
 * says nothing. `unproved` lists those of them whose log could not be verified, or whose issuer the asked domain does
 * not name today: show them as the node's word. `unnamed` has only the latter, which no other node can prove either.
 * Do the same with `formerDomains`, which has by ID the domains that issuers have left, and that no longer confirm
 * their assertions.
 * @param {any} answer of GET /assertions?hash=…&prove=true, parsed
 * @param {string} hash the file's SHA-256 in hex, as you have computed it
 * @param {import("./proof/types.js").LookupOptions} options
 */
export async function verifyLookup(answer, hash, options) {
  checkOptions(options);
  if (!/^[0-9a-f]{64}$/i.test(hash)) throw new TypeError("hash must be a SHA-256 in hex");
  if (!Array.isArray(answer?.assertions)) {
    throw new TypeError(answer?.error ?? "this is not the parsed answer of GET /assertions");
  }
  const q = new Inquiry(answer.index, options);
  /** @type {Record<string, string>} */
  const formerDomains = {};
  if (!answer.index || answer.artifactHash !== hash.toLowerCase()) {
    if (answer.index) q.gaps.push({ verdict: "invalid", text: "The answer is about another file." });
    else q.gaps.push({ text: "The node gave no proof. It may run an older version." });
    return { ...conclude(q), issuers: [], formerDomains, uncovered: [], unproved: [], unnamed: [], positions: [] };
  }
  const statements = await q.gather(answer.artifactHash);
  if (!q.filtered) borrowOrder(statements, listOf(answer.assertions));
  noteRemovedKeys(statements, listOf(answer.assertions));
  const { positions } = decideOn(statements, options.domain?.toLowerCase() ?? "");
  for (const [i, s] of statements.entries()) {
    addDoubts(q, s, statements.slice(0, i));
    compare(q, answer, s);
    if (s.adopted && s.held.domain) formerDomains[s.id] = s.held.domain;
  }
  const { uncovered, unproved, unnamed } = findUncovered(q, answer, statements);
  if (answer.coverage?.state === "partial" && statements.length === 0) {
    q.gaps.push({ text: "The node says that it lacks some records, so it cannot prove that there are none." });
  }
  const issuers = q.filtered ? [...q.issuers.keys()].sort() : [];
  return { ...conclude(q), issuers, formerDomains, uncovered, unproved, unnamed, positions };
}
