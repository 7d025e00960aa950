// Who made a verified assertion. Proved in package words does the same in Go, and both pass
// internal/reading/words/testdata/signers.json.

/**
 * signerOf gives the key of the text that describes the signer, and its domain or "". A domain counts only if the home's
 * signed record lists it as verified before the assertion was logged, and the answering node says that it checked it.
 * @param {any} shown the assertion as the node showed it
 * @param {{domain?: string, verifiedAt?: string}} record the issuer's verified record
 * @param {string} logged the time in the assertion's receipt
 */
export function signerOf(shown, record, logged) {
  const then = shown.domainWhenLogged,
    now = shown.issuer.verification;
  const checked = then ? !then.unconfirmed && then.domain : now?.by === "domain" && now.domain;
  if (!checked && !then && shown.issuer.domainUnchecked) return { key: "speaker.unchecked", domain: "" };
  if (!checked || shown.issuer.afterMove) return { key: "speaker.none", domain: "" };
  const verifiedLater = Date.parse(record.verifiedAt ?? "") > Date.parse(logged);
  if (checked !== record.domain || verifiedLater) return { key: "speaker.unproved", domain: "" };
  const unanchored = shown.issuer.hasAnchoredKey && shown.anchor === "home";
  if (unanchored && shown.issuer.anchorsUnchecked) return { key: "speaker.unchecked.key", domain: String(checked) };
  return { key: unanchored ? "speaker.unanchored" : "speaker.listed", domain: String(checked) };
}
