package accounts

import (
	"slices"

	"mirnode/store/kv"
)

// isInvited reports whether an account is here at the operator's invitation. Unless sign-up is open,
// that holds for everybody but a shop's customers.
func (a *Accounts) isInvited(person *account) bool {
	return person != nil && !person.Customer && (person.Invited || a.o.Signup != SignupOpen)
}

// Admission reports whether the operator has invited the account with an ID, and returns the IDs of the
// organisations that it is in or is invited to. An account that does not exist has neither.
func (a *Accounts) Admission(account string) (invited bool, organisations []string, _ error) {
	id, err := readAccountID(account)
	if err != nil {
		return false, nil, err
	}
	err = a.db.View(func(tx kv.Tx) error {
		person, err := accountsTable.get(a.keys, tx, id)
		if person == nil || err != nil {
			return err
		}
		invited = a.isInvited(person)
		teams := person.Organisations
		asked, err := a.openInvitation(tx, person.Email)
		if asked != nil {
			teams = slices.Concat(teams, asked.Organisations)
		}
		for _, team := range teams {
			organisations = append(organisations, organisationID(team))
		}
		return err
	})
	return invited, organisations, err
}

// HasInvitedOwner reports whether the operator has invited an owner of the organisation with an ID.
func (a *Accounts) HasInvitedOwner(organisation string) (invited bool, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		o, err := organisationsTable.get(a.keys, tx, readOrganisationID(organisation))
		if o == nil || err != nil {
			return err
		}
		for _, m := range o.Members {
			if m.Role != RoleOwner {
				continue
			}
			person, err := accountsTable.get(a.keys, tx, m.Account)
			if err != nil {
				return err
			}
			invited = invited || a.isInvited(person)
		}
		return nil
	})
	return invited, err
}

// openInvitation returns the invitation of an address, or nil if it has none that is still valid.
func (a *Accounts) openInvitation(tx kv.Tx, email string) (*invitation, error) {
	i, err := invitationsTable.get(a.keys, tx, a.keys.addressKey(email))
	if i == nil || err != nil || !a.o.Now().Before(i.Expires) {
		return nil, err
	}
	return i, nil
}
