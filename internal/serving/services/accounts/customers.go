package accounts

import (
	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// Where sign-up needs an invitation, a shop's link code counts as one for a single customer. A
// customer's account can do everything except create organisations, which issuers need.

// admittingOffer returns the offer under a key if it can still admit a customer, and otherwise nil.
func (a *Accounts) admittingOffer(tx kv.Tx, key []byte) (offer *Subject, err error) {
	if a.o.Signup == SignupInvited && key != nil {
		offer, err = offersTable.get(a.keys, tx, key)
	}
	if offer != nil && (offer.Admitted || a.o.Now().Sub(offer.Since) >= OfferLifetime) {
		offer = nil
	}
	return offer, err
}

// admit decides whether the holder of a log-in link may create an account, and returns the offer
// that admits them if nothing else does.
func (a *Accounts) admit(tx kv.Tx, l *link) (may bool, by *Subject, err error) {
	if may, err = a.mayJoin(tx, l.Email); may || err != nil {
		return may, nil, err
	}
	by, err = a.admittingOffer(tx, l.Offer)
	return by != nil, by, err
}

// IsCustomer reports whether a session's account may not create organisations, because a shop's
// code admitted it. An error means that the account could not be read.
func (a *Accounts) IsCustomer(s *Session) (bool, error) {
	var customer bool
	err := a.db.View(func(tx kv.Tx) (err error) {
		customer, err = a.isCustomer(tx, s.account)
		return err
	})
	return customer, err
}

func (a *Accounts) isCustomer(tx kv.Tx, id []byte) (bool, error) {
	owner, err := accountsTable.get(a.keys, tx, id)
	return owner != nil && owner.Customer && a.o.Signup != SignupOpen, err
}

// refuseCustomer returns a refusal if an account may not create organisations.
func (a *Accounts) refuseCustomer(tx kv.Tx, id []byte) error {
	if customer, err := a.isCustomer(tx, id); err != nil || !customer {
		return err
	}
	return refusal.New(refusal.Forbidden, "ask the node's operator to invite your email address",
		"this account was created with a platform's link code, so it cannot create organisations or issuers")
}
