package accounts

import (
	"cmp"
	"errors"
	"fmt"
	"net/mail"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// maxAddress is the longest address that mail can be sent to (RFC 5321 section 4.5.3.1.3).
const maxAddress = 254

// account is what is kept of a person.
type account struct {
	Email   string    `json:"email"`
	Created time.Time `json:"created"`
	// IDs of the organisations that it is in, which have its role
	Organisations [][]byte `json:"organisations,omitempty"`
	// Customer is set if only a shop's code has admitted the person.
	Customer bool `json:"customer,omitzero"`
	// Invited is set if the person has signed up at the operator's invitation.
	Invited bool `json:"invited,omitzero"`
	// Changed is the address as the journal of revocations has it, if a reset has changed it.
	Changed string `json:"changed,omitempty"`
}

// invitation lets an address sign up.
type invitation struct {
	Email         string    `json:"email"`
	Expires       time.Time `json:"expires"`
	Operator      bool      `json:"operator,omitempty"`      // invited it to the node
	Organisations [][]byte  `json:"organisations,omitempty"` // that it is invited to, which have the rest
}

// parseAddress returns the address of a text, as it was typed. Accents are composed: keyboards differ
// in that.
func parseAddress(text string) (string, error) {
	text = norm.NFC.String(strings.TrimSpace(text))
	parsed, err := mail.ParseAddress(text)
	if err != nil || parsed.Address != text || len(text) > maxAddress || strings.ContainsFunc(text, notPrintable) {
		return "", refusal.New(refusal.Invalid, "write it like name@example.org", "this is not an email address")
	}
	return text, nil
}

// find returns the ID of the address's account, and the account; nil if it has none.
func (a *Accounts) find(tx kv.Tx, email string) (id []byte, _ *account, _ error) {
	known, err := addressesTable.get(a.keys, tx, a.accountKey(tx, email))
	if known == nil || err != nil {
		return nil, nil, err
	}
	owner, err := accountsTable.get(a.keys, tx, *known)
	if err == nil && owner == nil {
		err = fmt.Errorf("%s has an address and no document", accountID(*known))
	}
	return *known, owner, err
}

// mayJoin reports whether an address without an account may make one.
func (a *Accounts) mayJoin(tx kv.Tx, email string) (bool, error) {
	if a.o.Signup == SignupOpen {
		return true, nil
	}
	invited, err := invitationsTable.get(a.keys, tx, a.keys.addressKey(email))
	return invited != nil && a.o.Signup == SignupInvited && a.o.Now().Before(invited.Expires), err
}

// join makes an account for an address that has proved to be its owner's.
func (a *Accounts) join(tx kv.Tx, l *link) (id []byte, _ *account, _ error) {
	may, offer, err := a.admit(tx, l)
	if err != nil || !may { // it could when its link was mailed
		return nil, nil, cmp.Or[error](err, refusal.New(refusal.Forbidden, "ask the node's operator",
			"this address is no longer allowed to sign up"))
	}
	asked, err := a.openInvitation(tx, l.Email)
	if err != nil {
		return nil, nil, err
	}
	if asked == nil && a.o.PayForAccount != nil { // whoever sent an invitation has paid already
		if err := a.o.PayForAccount(); err != nil {
			return nil, nil, err
		}
	}
	if offer != nil {
		offer.Admitted = true
		if err := offersTable.put(a.keys, tx, l.Offer, offer); err != nil {
			return nil, nil, err
		}
	}
	id = random(accountBytes)
	owner := &account{Email: l.Email, Created: a.o.Now().UTC(), Customer: offer != nil}
	owner.Invited = asked != nil && asked.Operator
	key := a.keys.addressKey(l.Email)
	if err := accountsTable.put(a.keys, tx, id, owner); err != nil {
		return nil, nil, err
	}
	if err := addressesTable.put(a.keys, tx, key, &id); err != nil {
		return nil, nil, err
	}
	invited, err := invitationsTable.get(a.keys, tx, key)
	if err != nil || invited == nil || len(invited.Organisations) > 0 {
		return id, owner, err
	}
	return id, owner, invitationsTable.remove(tx, key)
}

var errHasAccount = refusal.New(refusal.Invalid, "its owner can log in; if they cannot, run `mir admin account reset`",
	"this address already has an account")

// parseInvitee returns the address that the operator wants to invite, unless sign-up is closed.
func (a *Accounts) parseInvitee(text string) (string, error) {
	email, err := parseAddress(text)
	if err == nil && a.o.Signup == SignupClosed {
		return "", refusal.New(refusal.Forbidden, "set accounts.signup to invited",
			"this node does not allow new accounts")
	}
	return email, err
}

// Invite lets an address sign up, also again, and returns until when. It sends no mail. If a shop's
// code has admitted the address, its account becomes a full one.
func (a *Accounts) Invite(email string) (until time.Time, _ error) {
	email, err := a.parseInvitee(email)
	if err != nil {
		return until, err
	}
	err = a.db.Update(func(tx kv.Tx) error {
		id, owner, err := a.find(tx, email)
		if err == nil && owner != nil && owner.Customer {
			owner.Customer = false
			owner.Invited = true
			return accountsTable.put(a.keys, tx, id, owner)
		}
		if err != nil || id != nil {
			return cmp.Or[error](err, errHasAccount)
		}
		return a.invite(tx, email, nil)
	})
	return a.o.Now().UTC().Add(InvitationLifetime), err
}

// Invitations returns the addresses that may sign up, with who did so lately, by their ends.
func (a *Accounts) Invitations() (all []Invitation, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		return invitationsTable.each(a.keys, tx, nil, func(_ []byte, i *invitation) error {
			if a.o.Now().Before(i.Expires) {
				all = append(all, Invitation{Email: i.Email, Expires: i.Expires})
			}
			return nil
		})
	})
	slices.SortFunc(all, func(a, b Invitation) int { return a.Expires.Compare(b.Expires) })
	return all, err
}

// WithdrawInvitation takes all invitations of an address back, those to organisations too.
func (a *Accounts) WithdrawInvitation(email string) error {
	return a.db.Update(func(tx kv.Tx) error {
		key := a.keys.addressKey(strings.TrimSpace(email))
		if i, err := invitationsTable.get(a.keys, tx, key); err != nil || i == nil {
			return errors.Join(err, refusal.New(refusal.NotFound, "`mir admin account invitations` lists them",
				"this address has not been invited"))
		}
		return errors.Join(a.forgetInvitation(tx, key), a.removeInvitationLinks(tx, strings.TrimSpace(email)))
	})
}
