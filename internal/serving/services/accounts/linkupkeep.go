package accounts

import (
	"bytes"
	"crypto/sha256"

	"mirnode/store/kv"
)

// This file has what a node does with links without their person: it lists them, renews them, and
// lets them follow a partner that moves.

// maxScanned bounds the entries of the index that one page of links reads.
const maxScanned = 20_000

// SubjectsPage returns up to limit links that match, starting at a cursor, which is nil for the first
// page. next is nil after the last page. The order and the cursor reveal nothing about accounts.
func (a *Accounts) SubjectsPage(
	cursor []byte, limit int, match func(*Subject) bool,
) (page []Subject, next []byte, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		index := tx.Bucket([]byte(linkedTable)).Cursor()
		name, sealed := index.Seek(cursor)
		for scanned := 0; name != nil && len(page) < limit && scanned < maxScanned; scanned++ {
			key, err := linkedTable.open(a.keys, name, sealed)
			if err != nil {
				return err
			}
			s, err := subjectsTable.get(a.keys, tx, *key)
			if err != nil {
				return err
			}
			// The index has each link under its subject too.
			if s != nil && bytes.Equal(name, a.keys.subjectKey(s.Issuer, s.ID)) && match(s) {
				page = append(page, *s)
			}
			name, sealed = index.Next()
		}
		next = bytes.Clone(name)
		return nil
	})
	return page, next, err
}

// AmendSubject applies change to the stored link that has the issuer and the ID of s, and then copies
// it to s. It does nothing if the link has ended. change must leave the person's consent alone.
func (a *Accounts) AmendSubject(s *Subject, change func(*Subject)) error {
	return a.db.Update(func(tx kv.Tx) error { return a.amend(tx, s, change) })
}

func (a *Accounts) amend(tx kv.Tx, s *Subject, change func(*Subject)) error {
	key, linked, err := a.findSubject(tx, s.Issuer, s.ID)
	if err != nil || linked == nil {
		return err
	}
	if err := a.unindexSubject(tx, linked); err != nil {
		return err
	}
	change(linked)
	if err := subjectsTable.put(a.keys, tx, key, linked); err != nil {
		return err
	}
	*s = *linked
	return a.indexSubject(tx, key, linked)
}

// CarrySubject stores a link that has followed its partner to this node, and has the partner told.
// former is the link in the person's account if that is here too, and otherwise nil. A link is carried
// only once, so a refusal of kind NotFound means that it has ended here, or has been replaced.
func (a *Accounts) CarrySubject(s Subject, former *Subject) error {
	name := sha256.Sum256([]byte(s.Issuer + " " + s.ID))
	return a.updateLinks(func(tx kv.Tx) error {
		_, linked, err := a.findSubject(tx, s.Issuer, s.Subject)
		if repeated := linked != nil && linked.ID == s.ID && linked.Node == s.Node; err != nil || repeated {
			return err
		}
		if linked != nil || tx.Bucket([]byte(carriedTable)).Get(name[:]) != nil {
			return errNoSubject
		}
		if err := carriedTable.put(a.keys, tx, name[:], &struct{}{}); err != nil {
			return err
		}
		if err := a.addNotice(tx, &s, LinkNotice{}); err != nil {
			return err
		}
		if former == nil {
			return a.storeSubject(tx, random(accountBytes), &s)
		}
		return a.amend(tx, former, func(held *Subject) {
			held.Issuer = s.Issuer
			held.Home, held.Ticket = "", ""
			held.Signed, held.Expires = s.Signed, s.Expires
			held.Expected = s.Expected
		})
	})
}
