package assertions

import (
	"crypto/sha256"

	"mirnode/client"
	"mirnode/internal/reading/position"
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
	withheld     bool // some are withheld as a whole, and count for nothing else
	position.Tally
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
	s.Add(issuer, typ)
}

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
	case s.Opposed():
		return guidanceConflicts
	case s.Conflicts():
		return guidanceDisputed
	}
	return guidancePlain
}
