package position

import (
	"slices"

	"mirnode/client"
	"mirnode/protocol"
)

// Caution is the code of something that a reader must know about a statement's issuer or keys.
type Caution string

// The cautions about who is speaking.
const (
	CautionKeyUnconfirmed Caution = "key-unconfirmed" // the domain has confirmed other keys, but not this one
	CautionKeyStolen      Caution = "key-stolen"      // the domain says that the key was stolen or revoked
	CautionKeyReported    Caution = "key-reported"    // the issuer's record says that the key was stolen
	CautionAfterMove      Caution = "after-move"      // a former home logged it after the issuer had left
	CautionOnlyActivity   Caution = "only-activity"   // the issuer is verified only by its activity
	CautionUnverified     Caution = "unverified"
	CautionNamesake       Caution = "namesake"     // another domain may have had the name, or a similar domain, first
	CautionNameDomain     Caution = "name-domain"  // the name contains a domain that the issuer has not verified
	CautionNameMark       Caution = "name-mark"    // the name imitates a mark of verification
	CautionNameScripts    Caution = "name-scripts" // the name mixes alphabets that look alike
)

// The other cautions.
const (
	CautionWithheld      Caution = "withheld"       // the node withholds all or part of the statement or its issuer
	CautionDomainChanged Caution = "domain-changed" // the issuer's verification is no longer what it was then
	CautionRestricted    Caution = "restricted"     // by the issuer's home
	CautionSuspended     Caution = "suspended"      // by the issuer's home

	CautionWithdrawalIgnored   Caution = "withdrawal-ignored"   // a withdrawal was signed with a key that does not count
	CautionWithdrawalStolen    Caution = "withdrawal-stolen"    // the withdrawal's key is reported as stolen
	CautionWithdrawalUndecided Caution = "withdrawal-undecided" // the node cannot tell whether a withdrawal counts
	CautionCodeStolen          Caution = "code-stolen"          // the matching code's key is reported as stolen
)

// CautionsOf returns the cautions about an assertion, in reading order. The match is the one that has
// the assertion, or nil for the exact file.
func CautionsOf(a *client.Assertion, m *client.Match) []Caution {
	if a.Withheld.Whole() {
		return []Caution{CautionWithheld}
	}
	cautions := Doubts(a)
	note := func(caution Caution, applies bool) {
		if applies {
			cautions = append(cautions, caution)
		}
	}
	note(CautionWithheld, a.Withheld != nil || a.Issuer.Withheld != nil)
	note(CautionDomainChanged, a.DomainWhenLogged != nil && !a.Issuer.AfterMove)
	note(CautionRestricted, a.Issuer.Status == protocol.IssuerRestricted)
	note(CautionSuspended, a.Issuer.Status == protocol.IssuerSuspended)
	note(CautionWithdrawalIgnored, a.ReportedRevocation != nil)
	note(CautionWithdrawalStolen, a.ReportedRevocation == nil && a.RevocationKeyStolen)
	note(CautionWithdrawalUndecided, a.RevocationUndecided)
	note(CautionCodeStolen, m != nil && m.KeyStolen)
	return cautions
}

// Doubts returns the cautions that concern who is speaking, or nil.
func Doubts(a *client.Assertion) (cautions []Caution) {
	domain, _, _ := held(a)
	if domain != "" && Unanchored(a) {
		cautions = append(cautions, CautionKeyUnconfirmed)
	}
	if a.KeyStolen {
		cautions = append(cautions, CautionKeyStolen)
	} else if DuringTheft(a) {
		cautions = append(cautions, CautionKeyReported)
	}
	switch v := a.Issuer.Verification; {
	case a.Issuer.AfterMove:
		cautions = append(cautions, CautionAfterMove)
	case domain != "" || a.DomainWhenLogged != nil: // CautionDomainChanged covers the second case
	case v != nil && v.By == protocol.ByActivity:
		cautions = append(cautions, CautionOnlyActivity)
	default:
		cautions = append(cautions, CautionUnverified)
	}
	if slices.ContainsFunc(NamesakesOf(a), func(n Namesake) bool { return n.Earlier }) {
		cautions = append(cautions, CautionNamesake)
	}
	return append(cautions, nameCautions(a)...)
}

// OwnWord reports whether an assertion is a domain's own word. Its issuer held the domain, the domain
// has not left the key unconfirmed, and nobody reports a theft of the key that signed the assertion, its
// withdrawal or the match's code. The match is nil for the exact file.
func OwnWord(a *client.Assertion, m *client.Match) bool {
	f := FindingOf(a, m)
	return f.Domain != "" && !f.Unconfirmed && !f.Caution
}
