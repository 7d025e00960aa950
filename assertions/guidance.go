package assertions

import (
	"crypto/sha256"

	"mirnode/client"
)

// The texts of guidance explain an answer to readers.
const (
	guidanceNone      = "No assertions found for this artifact. Absence of assertions is not evidence of anything."
	guidancePlain     = "MIR records who made each assertion. MIR does not verify content accuracy."
	guidanceConflicts = "Issuers disagree about this artifact. MIR records what each of them says and does not judge " +
		"between them. Check who says what, and how each issuer was verified."
	guidanceDisputed = "This artifact is disputed: at least one issuer contests what is said about it. MIR records " +
		"who says what and does not judge. Check who disputes it, and how each issuer was verified."
	guidanceRevoked = "Every assertion about this artifact was revoked by its issuer. They are shown as " +
		"history: at present no issuer says anything about it."
)

// emptyArtifact is the hash of an empty file. Readers may ask about it by mistake, so the answer
// has a notice.
var emptyArtifact = sha256.Sum256(nil)

const emptyNotice = "This is the SHA-256 of an empty file, which a failed download can leave behind. Check the file " +
	"and hash it again."

// summary has what the assertions about one artifact are together. Revoked ones only count as seen.
type summary struct {
	seen, active int
	disputed     bool
	withheld     bool      // some are withheld as a whole, and count for nothing else
	issued       issuerSet // issuers of ISSUED_BY
	denied       issuerSet // issuers of NOT_ISSUED_BY
}

// issuerSet is a set of issuers, reduced to what conflicts need: one of them, and whether there are
// others.
type issuerSet struct {
	first [maxIssuerID]byte
	bytes int // of first; 0 if the set is empty
	more  bool
}

// maxIssuerID is the length of an issuer's ID: "issuer_" and 32 hex digits. Parsers accept no
// longer one.
const maxIssuerID = 39

func (p *issuerSet) add(issuer []byte) {
	if p.bytes == 0 {
		p.bytes = copy(p.first[:], issuer)
		return
	}
	p.more = p.more || string(p.first[:p.bytes]) != string(issuer)
}

// contradicts reports whether two different issuers are in p and o. An issuer that is in both
// corrects itself and contradicts nobody.
func (p *issuerSet) contradicts(o *issuerSet) bool {
	if p.bytes == 0 || o.bytes == 0 {
		return false
	}
	return p.more || o.more || p.first != o.first
}

// add counts an assertion.
func (s *summary) add(issuer, typ []byte, revoked bool) {
	if string(typ) == string(client.TypeWithheld) {
		s.withheld = true
		return
	}
	s.seen++
	if revoked {
		return
	}
	s.active++
	switch string(typ) {
	case "ISSUED_BY":
		s.issued.add(issuer)
	case "NOT_ISSUED_BY":
		s.denied.add(issuer)
	case "DISPUTE":
		s.disputed = true
	}
}

// conflicts reports whether active assertions contradict each other.
func (s *summary) conflicts() bool { return s.disputed || s.issued.contradicts(&s.denied) }

// guidance returns the text for a reader.
func (s *summary) guidance() string {
	switch {
	case s.withheld && s.active == 0:
		return guidanceWithheld
	case s.withheld:
		return s.guidanceOfShown() + " " + guidanceWithheld
	}
	return s.guidanceOfShown()
}

func (s *summary) guidanceOfShown() string {
	switch {
	case s.seen == 0:
		return guidanceNone
	case s.active == 0:
		return guidanceRevoked
	case s.issued.contradicts(&s.denied):
		return guidanceConflicts
	case s.disputed:
		return guidanceDisputed
	}
	return guidancePlain
}
