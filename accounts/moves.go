package accounts

import (
	"cmp"
	"fmt"
)

// IssuerMove describes an issuer that has joined or left an organisation.
type IssuerMove struct {
	Issuer string // its ID
	Name   string // its public name
	Domain string // the domain that it has verified; "" for none
	Joined bool   // false: it was released
	// APIKeys and Webhooks count what the issuer has, all of which keeps working after the move.
	APIKeys, Webhooks int
}

// ReportMove tells every owner of an organisation by mail that the session's account has moved an
// issuer into or out of it.
func (a *Accounts) ReportMove(s *Session, id string, move IssuerMove) error {
	o, err := a.Organisation(s, id)
	if err != nil {
		return err
	}
	moved, done, advice := "left", "released an issuer from", releasedAdvice
	if move.Joined {
		moved, done, advice = "joined", "brought an issuer into", joinedAdvice
	}
	subject := fmt.Sprintf("An issuer has %s your team at %s", moved, a.host())
	return a.MailOwners(id, subject, fmt.Sprintf(`%s has %s your team at %s.

Team: %s
Issuer's verified domain: %s
Issuer's chosen name and ID: %s
API keys: %d
Webhooks: %d

%s

%s/portal
`, s.Email, done, a.host(), mailedName(o.Name, o.ID), cmp.Or(move.Domain, "none"),
		mailedName(move.Name, move.Issuer), move.APIKeys, move.Webhooks, advice, a.o.URL))
}

const (
	joinedAdvice = `The issuer's API keys and webhooks keep working, for this issuer alone.
People outside your team may hold them, so review them in the portal:`
	releasedAdvice = `Your members can no longer act for the issuer. Its API keys and webhooks keep
working, and anybody who has a key with the scope "manage" can bring it into
another team. If you did not expect this, review your team in the portal:`
)

// mailedName returns an ID, preceded by its name if that is safe to mail.
func mailedName(name, id string) string {
	if safeToMail(name) {
		return name + " (" + id + ")"
	}
	return id
}
