package position

import (
	"slices"

	"mirnode/client"
	"mirnode/protocol"
)

// Caution is the code of something that a reader must know about a statement's issuer or keys.
// TestTableOfCautions copies the constants' comments into the manual and the OpenAPI document.
type Caution string

// The cautions about who is speaking.
const (
	// CautionKeyUnconfirmed means that the domain has confirmed other keys, but not the signing key.
	CautionKeyUnconfirmed Caution = "key-unconfirmed"
	// CautionKeyStolen means that the domain says that the key was stolen or revoked.
	CautionKeyStolen Caution = "key-stolen"
	// CautionKeyReported means that the issuer's record says that the key was stolen.
	CautionKeyReported Caution = "key-reported"
	// CautionAfterMove means that a former home logged the statement after the issuer had left.
	CautionAfterMove Caution = "after-move"
	// CautionOnlyActivity means that the issuer is verified only by its activity.
	CautionOnlyActivity Caution = "only-activity"
	// CautionUnverified means that the issuer has no verified domain.
	CautionUnverified Caution = "unverified"
	// CautionNamesake means that another domain may have had the name, or a similar domain, first.
	CautionNamesake Caution = "namesake"
	// CautionNameDomain means that the issuer's name contains a domain that it has not verified.
	CautionNameDomain Caution = "name-domain"
	// CautionNameMark means that the issuer's name imitates a mark of verification.
	CautionNameMark Caution = "name-mark"
	// CautionNameScripts means that the issuer's name mixes alphabets that look alike.
	CautionNameScripts Caution = "name-scripts"
)

// The other cautions.
const (
	// CautionWithheld means that the node withholds all or part of the statement or its issuer.
	CautionWithheld Caution = "withheld"
	// CautionDomainChanged means that the issuer's verification has changed since the statement.
	CautionDomainChanged Caution = "domain-changed"
	// CautionRestricted means that the issuer's home has restricted the issuer.
	CautionRestricted Caution = "restricted"
	// CautionSuspended means that the issuer's home has suspended the issuer.
	CautionSuspended Caution = "suspended"

	// CautionWithdrawalIgnored means that a withdrawal was signed with a key that does not count.
	CautionWithdrawalIgnored Caution = "withdrawal-ignored"
	// CautionWithdrawalStolen means that the withdrawal's key is reported as stolen.
	CautionWithdrawalStolen Caution = "withdrawal-stolen"
	// CautionWithdrawalUndecided means that the node cannot tell whether a withdrawal counts.
	CautionWithdrawalUndecided Caution = "withdrawal-undecided"
	// CautionCodeStolen means that the matching code's key is reported as stolen.
	CautionCodeStolen Caution = "code-stolen"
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
