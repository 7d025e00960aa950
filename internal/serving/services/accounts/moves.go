package accounts

import (
	"cmp"
	"fmt"
	"slices"

	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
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

// begunMove is a move whose owners have not been told yet. It may or may not have happened.
type begunMove struct {
	Organisation string     `json:"organisation"`
	Email        string     `json:"email"` // of the owner who has asked for it
	Move         IssuerMove `json:"move"`
}

func (m *begunMove) key() []byte {
	return slices.Concat(readOrganisationID(m.Organisation), []byte(m.Move.Issuer))
}

// MoveIssuer calls apply, which moves an issuer into or out of the session's organisation, and then
// tells every owner by mail. Issuers are in another store, so the move is noted here first. After a
// crash or a failed write, [Accounts.SettleMoves] finds that note. The errors are a refusal, those
// of apply, and those of storing the note.
func (a *Accounts) MoveIssuer(s *Session, id string, move IssuerMove, apply func() error) error {
	if _, err := a.Organisation(s, id); err != nil {
		return err
	}
	begun := &begunMove{Organisation: id, Email: s.Email, Move: move}
	err := a.db.Update(func(tx kv.Tx) error { return movesTable.put(a.keys, tx, begun.key(), begun) })
	if err != nil {
		return err
	}
	if err := apply(); err != nil {
		return err
	}
	if err := a.settleMove(begun, true); err != nil {
		a.o.Logger.Error("the owners of an organisation will not be told before the next start that an issuer has moved",
			"organisation", id, "issuer", move.Issuer, "error", err)
	}
	return nil
}

// SettleMoves mails the owners about each interrupted move that has happened, and forgets the others.
// organisationOf returns the ID of an issuer's present organisation, or "". No move may be under way.
func (a *Accounts) SettleMoves(organisationOf func(issuer string) string) error {
	var interrupted []*begunMove
	err := a.db.View(func(tx kv.Tx) error {
		return movesTable.each(a.keys, tx, nil, func(_ []byte, m *begunMove) error {
			interrupted = append(interrupted, m)
			return nil
		})
	})
	if err != nil {
		return err
	}
	for _, m := range interrupted {
		belongs := organisationOf(m.Move.Issuer) == m.Organisation
		if err := a.settleMove(m, belongs == m.Move.Joined); err != nil {
			return err
		}
	}
	return nil
}

// settleMove replaces the note of a move by the owners' alerts, in one transaction.
func (a *Accounts) settleMove(m *begunMove, happened bool) error {
	return a.db.Update(func(tx kv.Tx) error {
		if err := movesTable.remove(tx, m.key()); err != nil || !happened {
			return err
		}
		o, err := organisationsTable.get(a.keys, tx, readOrganisationID(m.Organisation))
		if o == nil || err != nil {
			return err
		}
		subject, text := a.moveAlert(m, untrusted.Name(o.Name))
		return a.alertRoles(tx, o, urgent, Mail{Subject: subject, Text: text}, RoleOwner)
	})
}

func (a *Accounts) moveAlert(m *begunMove, team string) (subject, text string) {
	move := m.Move
	moved, done, advice := "left", "released a signer from", releasedAdvice
	if move.Joined {
		moved, done, advice = "joined", "brought a signer into", joinedAdvice
	}
	subject = fmt.Sprintf("A signer has %s your team at %s", moved, a.host())
	return subject, fmt.Sprintf(`%s has %s your team at %s.

Team: %s
Signer's verified domain: %s
Signer's chosen name and ID: %s
API keys: %d
Webhooks: %d

%s

%s/portal
`, m.Email, done, a.host(), mailedName(team, m.Organisation), cmp.Or(move.Domain, "none"),
		mailedName(move.Name, move.Issuer), move.APIKeys, move.Webhooks, advice, a.o.URL)
}

const (
	joinedAdvice = `The signer's API keys and webhooks keep working, for this signer alone.
People outside your team may hold them, so review them in the portal:`
	releasedAdvice = `Your members can no longer act for the signer. Its API keys and webhooks keep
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
