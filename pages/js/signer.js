// Who made a verified assertion. Proved in package words does the same in Go, and both pass words/testdata/signers.json.

/**
 * signerOf gives the key of the text that describes the signer, and its domain or "". A domain counts only if the home's
 * signed record lists it and the answering node says that it checked it.
 * @param {any} shown the assertion as the node showed it @param {{domain?: string}} record the issuer's verified record
 */
export function signerOf(shown, record) {
  const then = shown.domainWhenLogged,
    now = shown.issuer.verification;
  const checked = then ? !then.unconfirmed && then.domain : now?.by === "domain" && now.domain;
  if (!checked || shown.issuer.afterMove || checked !== record.domain) return { key: "speaker.none", domain: "" };
  const unanchored = shown.issuer.hasAnchoredKey && shown.anchor === "home";
  return { key: unanchored ? "speaker.unanchored" : "speaker.listed", domain: String(checked) };
}
