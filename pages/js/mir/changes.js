// Finds the files that an entry in a node's list of changes may concern.
import { parse, similar } from "./grade.js";

/**
 * Tells whether a change may alter the answer about a file. It sends nothing. Check such a file again, because
 * similar codes alone prove nothing.
 * @param {import("./client.js").Change} change
 * @param {{artifactHash: string, codes: string[]}} file as in the result of `Reader.check`
 */
export function concerns(change, { artifactHash, codes }) {
  if (change.assertion.artifactHash === artifactHash) return true;
  const published = change.codes.map(parse);
  return codes.map(parse).some((own) => published.some((other) => own.video === other.video && similar(own, other)));
}
