package accounts

import (
	"bytes"

	"mirnode/store/kv"
)

// eachSubject passes every link, ended link and open invitation that has a subject to visit.
func (a *Accounts) eachSubject(visit func(in table[Subject], key []byte, s *Subject)) error {
	return a.db.View(func(tx kv.Tx) error {
		for _, in := range []table[Subject]{subjectsTable, endedTable, offersTable} {
			err := in.each(a.keys, tx, nil, func(key []byte, s *Subject) error {
				if s.Subject != "" {
					visit(in, key, s)
				}
				return nil
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// EachSubject passes the subject of every link and invitation to visit, which must not call the
// Accounts.
func (a *Accounts) EachSubject(visit func(subject string)) error {
	return a.eachSubject(func(_ table[Subject], _ []byte, s *Subject) { visit(s.Subject) })
}

// ForgetSubject ends the links and invitations for a subject that its domain has erased.
func (a *Accounts) ForgetSubject(domain, subject string) error {
	// The search reads every link, so it runs outside the transaction that holds up other writers.
	found := map[table[Subject]][][]byte{}
	err := a.eachSubject(func(in table[Subject], key []byte, s *Subject) {
		if s.Domain == domain && s.Subject == subject {
			found[in] = append(found[in], bytes.Clone(key))
		}
	})
	if err != nil || len(found) == 0 {
		return err
	}
	return a.updateLinks(func(tx kv.Tx) error {
		for in, keys := range found {
			for _, key := range keys {
				if err := a.eraseSubject(tx, in, key); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

func (a *Accounts) eraseSubject(tx kv.Tx, in table[Subject], key []byte) error {
	s, err := in.get(a.keys, tx, key)
	switch {
	case err != nil || s == nil:
		return err
	case in == subjectsTable:
		return a.unlink(tx, key, s, ending{by: byPlatform, erased: true})
	case in == offersTable:
		return a.removeOffer(tx, s)
	}
	s.Subject = "" // the person can still see what the shop has received through the link
	return in.put(a.keys, tx, key, s)
}
