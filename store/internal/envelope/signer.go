package envelope

import (
	"bytes"

	"mirnode/protocol"
)

// These are the ends of the members' names. A search stops at each occurrence of its first letter, so
// they begin with letters that hashes do not have.
const (
	domainEnd      = `omain"`
	fingerprintEnd = `Fingerprint"`
)

// signerSpans are where unpacking has put a claim's domain and fingerprint. Not having to search for
// them saves a list of claims about as much time as the unpacking takes.
type signerSpans struct {
	length              int // of the document; 0 if the spans are unknown
	domain, fingerprint span
}

func (s *signerSpans) fit(document []byte) bool { return s.length > 0 && s.length == len(document) }

// ClaimSigner returns the domain of a claim, as the claim has it, and the fingerprint of its key.
// They are usually parts of Raw, so that a list of claims costs no parsing. Both are nil for
// another record.
func (r *Record) ClaimSigner() (domain, fingerprint []byte) {
	if r.Kind != protocol.KindClaim {
		return nil, nil
	}
	if r.signer.fit(r.Raw) {
		return r.signer.domain.in(r.Raw), r.signer.fingerprint.in(r.Raw)
	}
	if bytes.IndexByte(r.Raw, '\\') < 0 {
		domain, fingerprint = onlyText(r.Raw, domainEnd), onlyText(r.Raw, fingerprintEnd)
	}
	if domain != nil && fingerprint != nil {
		return domain, fingerprint
	}
	claim, err := protocol.ParseClaim(r.Raw)
	if err != nil {
		return nil, nil
	}
	return []byte(claim.Domain), []byte(claim.KeyFingerprint)
}

// ClaimFingerprint is ClaimSigner for the fingerprint alone, and takes less than half the time.
func (r *Decoded) ClaimFingerprint() []byte {
	if !r.signer.fit(r.Raw) && bytes.IndexByte(r.Raw, '\\') < 0 {
		if fingerprint := onlyText(r.Raw, fingerprintEnd); fingerprint != nil {
			return fingerprint
		}
	}
	_, fingerprint := r.ClaimSigner()
	return fingerprint
}

// onlyText returns the value of a required member of a valid claim without escapes. name is the
// end of the member's name. The result is nil if it occurs twice, since metadata may have it too.
func onlyText(claim []byte, name string) []byte {
	_, rest, _ := bytes.Cut(claim, []byte(name))
	if bytes.Contains(rest, []byte(name)) {
		return nil
	}
	_, rest, _ = bytes.Cut(rest, []byte(`"`))
	value, _, _ := bytes.Cut(rest, []byte(`"`))
	return value
}

// AttachedSigner returns the ID of the assertion that a detail code or an attachment belongs to, and the
// issuer and the key that signed it. They are parts of Raw. Such a record has only one encoding, and no
// text in it can contain a quotation mark, so it need not be parsed. All are nil for another record.
func AttachedSigner(r *Record) (assertion, issuer, fingerprint []byte) {
	if r.Kind != protocol.KindDetailCode && r.Kind != protocol.KindAttachment {
		return nil, nil, nil
	}
	fingerprint, rest := between(r.Raw, `"keyFingerprint":"`, `"`)
	assertion, rest = between(rest, `\"assertionId\":\"`, `\"`)
	issuer, _ = between(rest, `\"issuerId\":\"`, `\"`)
	return assertion, issuer, fingerprint
}

// between returns the first text that lies between two marks, and what follows it.
func between(document []byte, start, end string) (text, rest []byte) {
	_, rest, _ = bytes.Cut(document, []byte(start))
	text, rest, _ = bytes.Cut(rest, []byte(end))
	return text, rest
}
