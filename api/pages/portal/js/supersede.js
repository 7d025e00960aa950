// Replacing a statement with another one about the same file.
import { ask } from "./common.js";

/** @typedef {{type: string, scope?: unknown, disputes?: unknown, context?: string}} Saying */

/**
 * Replaces a statement, and returns its successor, or null if the statement has ended in the meantime. The
 * successor keeps the unsigned details, and readers find it by the same codes.
 * @param {import("./records.js").Sign} sign @param {string} assertionId
 * @param {string} note the team's note, which only the portal's pages have
 * @param {Saying} [saying] what the successor says; by default the same
 * @returns {Promise<{id: string} | null>}
 */
export async function supersede(sign, assertionId, note, saying) {
  const path = `/assertions/${assertionId}`;
  const { assertion: old } = await ask("GET", path);
  if (old.revoked) return null;
  const { scope, disputes, context, artifactMimeType, artifactByteSize } = old.signed;
  const said = saying ?? { type: old.type, scope, disputes, context };
  const members = { ...said, artifactHash: old.artifactHash, artifactMimeType, artifactByteSize };
  const { assertion } = await ask("POST", `${path}/supersede`, {
    ...old.metadata,
    context: said.context ? undefined : old.metadata?.context,
    note,
    ...(await sign({ ...members, supersedes: assertionId })),
    revocation: await sign({ action: "SUPERSEDE", assertionId }),
  });
  return assertion;
}

/**
 * Returns the statement that has taken the place of another, or else that one itself.
 * @param {{id: string}} statement @returns {Promise<{id: string, type: string}>}
 */
export async function latestOf({ id }) {
  const { assertion } = await ask("GET", `/assertions/${id}`);
  return assertion.supersededBy ? latestOf({ id: assertion.supersededBy }) : assertion;
}
