// Decides whose statement a verified assertion is, from its records and from what its issuer's domain publishes.
// assertions/proof/anchor.go does the same in Go.
import { Dossier, readEvidence } from "./dossier.js";
import { read, readSigned } from "./parties.js";
import { decideOn, doubtsOf } from "./statement.js";

/**
 * decided returns what the domain's keys make of an assertion, with a sentence for each doubt that remains. It returns
 * null if nothing can be learned about the issuer's domain.
 * @param {Awaited<ReturnType<typeof import("./assertion.js").verifyAssertion>>} verified
 * @param {any} proof the member of the answer that has been verified
 * @param {unknown[]} evidence the records about the issuer's keys @param {import("./receipt.js").Trust} trust
 */
export async function decided(verified, proof, evidence, trust) {
  const { id, issuer, present, key, payload, logged, afterMove, revocation } = verified;
  const { issuers = [], moves = [], keyRevocations = [] } = proof.migration ?? {};
  const others = [...issuers.map((/** @type {string} */ text) => read(text)?.value).reverse(), issuer];
  const records = [present, ...others.filter((record) => record.id !== present.id)];
  const by = new Dossier({
    records,
    claimed: records,
    moves,
    evidence: readEvidence(evidence),
    loggedAt: () => undefined,
  });
  await by.verify(keyRevocations.map((/** @type {string} */ text) => readSigned(text, "mirIssuerKeyRevocation")));
  const answered = await by.identify(trust, "");
  if (!by.issuer.domain && !(answered && trust.tokensOf)) return null;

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
  const [finding] = decideOn([statement], "").findings;
  const [last] = revocations;
  const withdrawnAt = finding.withdrawn ? new Date(last.logged ?? last.payload.timestamp) : null;
  return { ...finding, withdrawnAt, doubts: doubtsOf(statement, finding) };
}
