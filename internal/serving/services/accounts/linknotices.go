package accounts

import (
	"bytes"
	"encoding/binary"
	"time"

	"mirnode/store/kv"
)

// LinkNotice says that a link was accepted or has ended. It is stored in the same transaction as the
// change, and stays until it is dismissed, so neither a crash nor an outage loses it.
type LinkNotice struct {
	To     string    `json:"to"` // the node at the link's other end, or "" for the shop's feed here
	Issuer string    `json:"issuer"`
	Domain string    `json:"domain"`
	ID     string    `json:"id"`
	Ended  bool      `json:"ended"`
	Erased bool      `json:"erased"` // the link has ended because its subject was erased
	Time   time.Time `json:"time"`
	// Replaced reports that the link has ended because a new invitation was accepted.
	Replaced bool `json:"replaced,omitzero"`

	key []byte
}

// updateLinks runs a transaction that may add notices.
func (a *Accounts) updateLinks(write func(kv.Tx) error) error {
	err := a.db.Update(write)
	if err == nil && a.o.LinksChanged != nil {
		a.o.LinksChanged()
	}
	return err
}

// addNotice completes a notice about a link, and stores it after the earlier ones.
func (a *Accounts) addNotice(tx kv.Tx, s *Subject, n LinkNotice) error {
	n.Issuer, n.Domain, n.ID = s.Issuer, s.Domain, s.ID
	n.Time = a.o.Now().UTC()
	key, err := nextKey(tx.Bucket([]byte(noticesTable)), nil)
	if err != nil {
		return err
	}
	return noticesTable.put(a.keys, tx, key, &n)
}

// nextKey returns a key that sorts after all earlier ones with its prefix.
func nextKey(b kv.Bucket, prefix []byte) ([]byte, error) {
	number := b.Sequence() + 1
	return binary.BigEndian.AppendUint64(bytes.Clone(prefix), number), b.SetSequence(number)
}

// announceEnd stores the notices for a link that ends.
func (a *Accounts) announceEnd(tx kv.Tx, s *Subject, how ending) error {
	if s.Home == "" {
		if err := a.addNotice(tx, s, LinkNotice{Ended: true}); err != nil {
			return err
		}
	}
	if s.peer() == "" || how.peerKnows {
		return nil
	}
	return a.addNotice(tx, s, LinkNotice{To: s.peer(), Ended: true, Erased: how.erased, Replaced: how.replaced})
}

func (a *Accounts) notices(tx kv.Tx) (all []LinkNotice, _ error) {
	err := noticesTable.each(a.keys, tx, nil, func(key []byte, n *LinkNotice) error {
		n.key = bytes.Clone(key)
		all = append(all, *n)
		return nil
	})
	return all, err
}

func (a *Accounts) cancelNotices(tx kv.Tx, s *Subject) error {
	all, err := a.notices(tx)
	for _, n := range all {
		if err == nil && n.Issuer == s.Issuer && n.ID == s.ID {
			err = noticesTable.remove(tx, n.key)
		}
	}
	return err
}

// LinkNotices returns the notices that wait, oldest first.
func (a *Accounts) LinkNotices() (all []LinkNotice, _ error) {
	err := a.db.View(func(tx kv.Tx) (err error) {
		all, err = a.notices(tx)
		return err
	})
	return all, err
}

// DismissLinkNotice deletes one of [Accounts.LinkNotices].
func (a *Accounts) DismissLinkNotice(n LinkNotice) error {
	return a.db.Update(func(tx kv.Tx) error { return noticesTable.remove(tx, n.key) })
}
