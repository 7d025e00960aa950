package accounts

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"mirnode/store/kv"
)

// alertDemotion stores the alerts about a member who is losing their role, in the transaction that
// makes the change. An empty role stands for removal, and a promotion raises an alert only if it
// creates an owner.
//
// The member is told unless they made the change themselves, and the loss of an owner is reported
// to the remaining owners too. Otherwise one owner could demote another, do something of which only
// owners are told, and promote them again.
func (a *Accounts) alertDemotion(tx kv.Tx, s *Session, id string, o *organisation, m member, role Role) error {
	if role == RoleOwner && m.Role != RoleOwner {
		return a.alertNewOwner(tx, readOrganisationID(id), o, m.Account)
	}
	if role != "" && slices.Index(roles, role) <= slices.Index(roles, m.Role) {
		return nil
	}
	person, err := accountsTable.get(a.keys, tx, m.Account)
	if person == nil || err != nil {
		return err
	}
	details := fmt.Sprintf("Team: %s\nPerson: %s\nPrevious role: %s\nNew role: %s\nChanged by: %s",
		mailedName(o.Name, id), asciiDomain(person.Email), m.Role, cmp.Or(role, "none (no longer a member)"),
		asciiDomain(s.Email))
	send := func(to []byte, news, advice string) error {
		subject := news + " at " + a.host()
		return a.alert(tx, to, subject, fmt.Sprintf("%s.\n\n%s\n\n%s\n\n%s/portal\n", subject, details, advice, a.o.URL))
	}

	if !bytes.Equal(m.Account, s.account) {
		news, advice := "You have been demoted in a team", demotedAdvice
		if role == "" {
			news = "You have been removed from a team"
		}
		if m.Role == RoleOwner {
			advice = demotedOwnerAdvice
		}
		if err := send(m.Account, news, advice); err != nil {
			return err
		}
	}
	for _, other := range o.Members {
		if m.Role == RoleOwner && other.Role == RoleOwner && !bytes.Equal(other.Account, m.Account) {
			if err := send(other.Account, "Your team has lost an owner", remainingOwnerAdvice); err != nil {
				return err
			}
		}
	}
	return nil
}

const (
	demotedAdvice = `If you did not expect this, contact an owner of the team.
The portal shows what you can still access:`
	demotedOwnerAdvice = `If you did not expect this, contact an owner of the team. Only owners
are told when a signer is moved, so if you get your role back, check the
team's signers and members in the portal:`
	remainingOwnerAdvice = `If you did not expect this, review your members and signers in the portal:`
)
