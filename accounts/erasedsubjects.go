package accounts

import (
	"bytes"

	"mirnode/store/kv"
)

// eachSubject passes every link, and then every open invitation, to visit.
func (a *Accounts) eachSubject(tx kv.Tx, visit func(key []byte, s *Subject, linked bool)) error {
	err := subjectsTable.each(a.keys, tx, nil, func(key []byte, s *Subject) error {
		visit(key, s, true)
		return nil
	})
	if err != nil {
		return err
	}
	return offersTable.each(a.keys, tx, nil, func(key []byte, s *Subject) error {
		visit(key, s, false)
		return nil
	})
}

// EachSubject passes the subject of every link and invitation to visit, which must not call the
// Accounts.
func (a *Accounts) EachSubject(visit func(subject string)) error {
	return a.db.View(func(tx kv.Tx) error {
		return a.eachSubject(tx, func(_ []byte, s *Subject, _ bool) { visit(s.Subject) })
	})
}

// ForgetSubject ends the links and invitations for a subject that its domain has erased.
func (a *Accounts) ForgetSubject(domain, subject string) error {
	// The search reads every link, so it runs outside the transaction that holds up other writers.
	var links [][]byte
	var offers []*Subject
	err := a.db.View(func(tx kv.Tx) error {
		return a.eachSubject(tx, func(key []byte, s *Subject, linked bool) {
			switch {
			case s.Domain != domain || s.Subject != subject:
			case linked:
				links = append(links, bytes.Clone(key))
			default:
				offers = append(offers, s)
			}
		})
	})
	if err != nil || len(links)+len(offers) == 0 {
		return err
	}
	return a.db.Update(func(tx kv.Tx) error {
		for _, key := range links {
			s, err := subjectsTable.get(a.keys, tx, key)
			if err == nil && s != nil {
				err = a.unlink(tx, key, s, "the platform")
			}
			if err != nil {
				return err
			}
		}
		for _, s := range offers {
			if err := a.removeOffer(tx, s); err != nil {
				return err
			}
		}
		return nil
	})
}
