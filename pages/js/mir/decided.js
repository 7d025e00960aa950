// Decides whose statement a verified assertion is, from its records and from what its issuer's domain publishes.
// assertions/proof/anchor.go does the same in Go.
import { Comparison, listOf } from "./comparison.js";
import { Dossier, readEvidence } from "./dossier.js";
import { attribute, domainAt } from "./formerdomain.js";
import { recordsOf } from "./gather.js";
import { read, readIssuer, readSigned } from "./parties.js";
import { decideOn, doubtsOf, heldDomain } from "./statement.js";

/**
 * decided returns what the domain's keys make of an assertion, with a sentence for each doubt that remains. It returns
 * null if nothing can be learned about the issuer's domain.
 * @param {Awaited<ReturnType<typeof import("./assertion.js").verifyAssertion>>} verified
 * @param {{assertion: any, proof: any}} answer the answer that has been verified
 * @param {unknown[]} evidence the records about the issuer's keys @param {any} index the proof from the index, if any
 * @param {import("./receipt.js").Trust} trust
 */
export async function decided(verified, { assertion, proof }, evidence, index, trust) {
  const { id, issuer, present, key, payload, logged, afterMove, revocation } = verified;
  const { issuers = [], moves = [], keyRevocations = [] } = proof.migration ?? {};
  const others = [...issuers.map((/** @type {string} */ text) => read(text)?.value).reverse(), issuer];
  const records = [present, ...others.filter((record) => record.id !== present.id)];
  // If the home has dropped the domain, an earlier record says which domain to ask. That needs no proof.
  const { domain: held } = heldDomain(assertion);
  const dropped = Boolean(held) && held !== present.domain;
  const bodies = dropped ? listOf(index?.records).map(({ body }) => body) : [];
  const earlier = bodies.map(readIssuer).filter((r) => r?.domain === held && records.some(({ id }) => id === r.id));
  const indexed = new Comparison({ ...trust, issuer: issuer.id, maxAge: Infinity });
  await indexed.read(index ?? {});
  const proved = await recordsOf(indexed, issuer.id);
  const by = new Dossier({
    records,
    claimed: [...records, ...earlier],
    moves,
    evidence: readEvidence([...evidence, ...bodies]),
    loggedAt: (hash) => proved?.loggedAt(hash),
  });
  await by.verify(keyRevocations.map((/** @type {string} */ text) => readSigned(text, "mirIssuerKeyRevocation")));
  const answered = await by.identify(trust, "");
  if (!by.issuer.domain && (dropped || !answered || !trust.tokensOf)) return null;

  const revocations = [];
  const ending = readSigned(
    (proof.revocation ?? proof.reportedRevocation)?.record,
    "mirRevocation",
    "mirDirectRevocation",
  );
  if (
    ending &&
    String(ending.payload.assertionId).toLowerCase() === id &&
    (await by.signed(ending.payload.issuerId, ending.record))
  ) {
    const at = revocation && ending.record.mirRevocation ? Date.parse(revocation.logged.at) : undefined;
    revocations.push({ key: ending.record.keyFingerprint, payload: ending.payload, logged: at });
  }
  /** @type {import("./statement.js").Statement & {logged: number}} */
  const statement = {
    id,
    key: key.fingerprint,
    payload,
    logged: Date.parse(logged.at),
    by,
    at: logged,
    afterMove,
    revocations,
  };
  await attribute(statement, domainAt(indexed, issuer.id, logged).domain, false);
  const [finding] = decideOn([statement], "").findings;
  const [last] = revocations;
  const withdrawnAt = finding.withdrawn ? new Date(last.logged ?? last.payload.timestamp) : null;
  const doubts = doubtsOf(statement, finding);
  if (statement.by.undated(statement)) {
    doubts.push(`The issuer's domain has revoked the key which signed ${id}, and no proof shows when.`);
  }
  if (statement.adoptedFrom) {
    doubts.push(`The issuer's former domain, ${statement.adoptedFrom}, no longer confirms ${id}.`);
  }
  return { ...finding, withdrawnAt, doubts };
}
