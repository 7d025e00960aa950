// Replacing a statement with another one about the same file.
import { newRunId, runHeaders } from "../../js/runs.js";
import { ask } from "./common.js";
import { teamDetailsOf } from "./teamdetails.js";

/** @typedef {{type: string, scope?: unknown, disputes?: unknown, context?: string}} Saying */
/** @typedef {{displayName?: string, originalFilename?: string, context?: string, tags?: string[]}} Metadata */

/**
 * Sends the successor of a statement, and returns it. It keeps the team's newest note, unless it has its own.
 * @param {import("./records.js").Sign} sign @param {string} assertionId the one that ends
 * @param {object} members those that are signed @param {Metadata & {note?: string}} unsigned
 * @param {Record<string, string>} [run] the headers of its run
 * @returns {Promise<{id: string, type: string}>}
 */
export async function sendSuccessor(sign, assertionId, members, unsigned, run) {
  const body = {
    ...unsigned,
    note: unsigned.note || (await teamDetailsOf(assertionId)).note,
    ...(await sign({ ...members, supersedes: assertionId })),
    revocation: await sign({ action: "SUPERSEDE", assertionId }),
  };
  const { assertion } = await ask("POST", `/assertions/${assertionId}/supersede`, body, { ...run });
  return assertion;
}

/**
 * Replaces a statement, and returns its successor, or null if the statement has ended in the meantime. The
 * successor keeps the title and the tags, and readers find it by the same codes. An unsigned remark belongs to what
 * was said, so only a successor that repeats the statement keeps it.
 * @param {import("./records.js").Sign} sign @param {string} assertionId
 * @param {Saying} [saying] what the successor says; by default the same
 * @param {(kept: Metadata) => void} [approve] throws if the successor must not keep these details
 * @returns {Promise<{id: string} | null>}
 */
export async function supersede(sign, assertionId, saying, approve) {
  const { assertion: old } = await ask("GET", `/assertions/${assertionId}`);
  if (old.revoked) return null;
  const { scope, disputes, context, artifactMimeType, artifactByteSize } = old.signed;
  const said = saying ?? { type: old.type, scope, disputes, context };
  const members = { ...said, artifactHash: old.artifactHash, artifactMimeType, artifactByteSize };
  // A file's name from an earlier release goes along, so that the node drops a title which only repeats it.
  const kept = { ...old.metadata, context: saying || context ? undefined : old.metadata?.context };
  approve?.(kept);
  // Undoing a mere repeat would withdraw a statement that was there before.
  const run = saying && runHeaders(newRunId(), (await teamDetailsOf(assertionId)).fileName);
  return sendSuccessor(sign, assertionId, members, kept, run);
}

/**
 * Returns the statement that has taken the place of another, or else that one itself.
 * @param {{id: string}} statement @returns {Promise<{id: string, type: string}>}
 */
export async function latestOf({ id }) {
  const { assertion } = await ask("GET", `/assertions/${id}`);
  return assertion.supersededBy ? latestOf({ id: assertion.supersededBy }) : assertion;
}
