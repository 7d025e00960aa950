package position

import (
	"cmp"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// FindingOf returns what a node has found about an assertion. The match is the one that has the
// assertion, or nil for the exact file.
func FindingOf(a *client.Assertion, m *client.Match) Finding {
	f := Finding{
		ID: a.ID, Issuer: a.Issuer.Party(), Type: a.Type, Disputes: a.Signed.Disputes, Logged: a.CreatedAt,
		Status: a.Issuer.Status, Anchor: client.AnchorHome, EndorsedBy: a.EndorsedBy, Stolen: a.KeyStolen,
		Withdrawn: a.Revoked,
	}
	f.Domain, f.Since, f.FirstSight = held(a)
	switch then := a.DomainWhenLogged; {
	case f.Domain == "":
	case then == nil:
		f.tenure.from = a.Issuer.Verification.Since
	default:
		f.MovedTo = then.MovedTo
		f.tenure.from = then.Since
		f.lost = then.Change != client.DomainDropped && !holds(&a.Issuer, cmp.Or(then.MovedTo, then.Domain))
		if then.Change == client.DomainSucceeded {
			f.tenure.until = then.ChangedAt
		}
	}
	if isAnchored(a) {
		f.Anchor = a.Anchor
	}
	f.Unconfirmed = f.Domain != "" && Unanchored(a)
	if f.Status == protocol.IssuerVerified && a.DomainWhenLogged != nil { // it was verified only later
		f.Status = protocol.IssuerUnverified
	}
	f.Caution = DuringTheft(a) || a.Revoked && a.RevocationKeyStolen
	if m != nil {
		f.Similar, f.Caution = m.ArtifactHash, f.Caution || m.KeyStolen
	}
	return f
}

// held returns the domain that the node saw the issuer hold when the assertion was logged, or "".
func held(a *client.Assertion) (domain string, since time.Time, firstSight bool) {
	switch then, now := a.DomainWhenLogged, a.Issuer.Verification; {
	case a.Issuer.AfterMove: // the old home no longer speaks for the issuer
	case then != nil && !then.Unconfirmed:
		return then.Domain, cmp.Or(then.InheritedSince, then.Since), then.FirstSight
	case then == nil && now != nil && now.By == protocol.ByDomain:
		return now.Domain, cmp.Or(now.InheritedSince, now.Since), now.FirstSight
	}
	return "", time.Time{}, false
}

// holds reports whether an issuer is verified with a domain today.
func holds(issuer *client.Issuer, domain string) bool {
	return issuer.Verification != nil && issuer.Verification.Domain == domain
}
