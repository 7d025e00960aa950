// A run is what one command, one press of a button or one job of a program has stored at an issuer's home. The portal
// and mir.js share this file.

/** @typedef {import("./mir/api.js").WriteResult} WriteResult */
/**
 * What revoking a run needs from its caller.
 * @typedef {object} Revoker
 * @property {(page: {limit: number, cursor?: string}) => Promise<import("./mir/api.js").Run>} read returns a page
 * @property {(assertionId: string) => Promise<object>} sign returns a signed revocation
 * @property {(batch: object) => Promise<{results: WriteResult[]}>} send posts to /assertions/batch
 * @property {(result: WriteResult) => Error} errorOf explains a revocation that was refused, or that does not count
 * @property {(attempt: () => Promise<void>) => Promise<void>} retry may repeat an attempt that has failed
 * @property {(revoked: number) => void} [onProgress]
 */

/** The most writes that a home accepts in one batch. */
const BATCH = 100;

/** Returns the ID for a new run. */
export function newRunId() {
  const random = crypto.getRandomValues(new Uint8Array(16));
  return `run_${Array.from(random, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}

/**
 * Returns the headers that put a request into a run.
 * @param {string} id @param {string} source may be "" @returns {Record<string, string>}
 */
export function runHeaders(id, source) {
  return { "Mir-Run": id, ...(source && { "Mir-Run-Source": encodeURIComponent(source.toWellFormed()) }) };
}

/**
 * Revokes those assertions of a run that are still active, and counts them and the ones that have been replaced. After
 * a failure, another call continues the work, because the home says what is left.
 * @param {Revoker} revoker
 */
export async function revokeRun({ read, sign, send, errorOf, retry, onProgress }) {
  const counts = { revoked: 0, replaced: 0 };

  /** Sends one batch, and leaves the IDs that have failed in the set. @param {Set<string>} waiting */
  async function revoke(waiting) {
    const writes = [];
    // Each attempt is signed anew, because a signature is only accepted for a few minutes.
    for (const assertionId of waiting) writes.push({ assertionId, revocation: await sign(assertionId) });
    const { results } = await send({ writes });
    let failure;
    for (const [index, { assertionId }] of writes.entries()) {
      const assertion = results[index]?.proven?.assertion;
      if (assertion?.id === assertionId && assertion.revoked) {
        waiting.delete(assertionId);
        counts.revoked++;
      } else {
        failure ??= errorOf(results[index] ?? { index, status: 502, error: "the answer to a revocation is missing" });
      }
    }
    onProgress?.(counts.revoked);
    if (failure) throw Object.assign(failure, { progress: waiting.size < writes.length });
  }

  /** @type {string | undefined} */
  let cursor;
  const cursors = new Set();
  let refusal;
  do {
    const { assertions = [], nextCursor } = await read(cursor ? { limit: BATCH, cursor } : { limit: BATCH });
    if (cursors.has(nextCursor)) throw new Error("the node has sent the same page of the run again");
    cursors.add(nextCursor);
    const waiting = new Set(assertions.flatMap(({ active }) => active ?? []));
    try {
      if (waiting.size > 0) await retry(() => revoke(waiting));
    } catch (error) {
      // Unless the whole page has failed, the cause concerns single statements, and must not stop the later pages.
      if (waiting.size === assertions.length) throw error;
      refusal ??= error;
    }
    counts.replaced += assertions.filter(({ supersededBy }) => supersededBy).length;
    cursor = nextCursor;
  } while (cursor);
  if (refusal) throw refusal;
  return counts;
}
