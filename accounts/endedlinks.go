package accounts

import (
	"bytes"

	"mirnode/store/kv"
)

// byPlatform stands for the device in the event of a link that its shop has ended.
const byPlatform = "the platform"

// ending says how a link ends.
type ending struct {
	by        string // the person's device, or byPlatform
	peerKnows bool   // the node at the link's other end needs no notice
	erased    bool   // nothing about the subject may be kept
}

func (a *Accounts) unlink(tx kv.Tx, key []byte, s *Subject, how ending) error {
	account := bytes.Clone(key[:accountBytes])
	if err := a.unindexSubject(tx, s); err != nil {
		return err
	}
	if err := subjectsTable.remove(tx, key); err != nil {
		return err
	}
	if err := a.announceEnd(tx, s, how); err != nil {
		return err
	}
	if s.Node != "" {
		return nil // the account is at that node
	}
	if !how.erased && (s.Shared || s.WasShared) {
		if err := a.rememberEnded(tx, account, s); err != nil {
			return err
		}
	}
	return a.record(tx, account, Event{Kind: EventUnlinked, Device: how.by, Detail: s.Domain})
}

// rememberEnded keeps just enough of a link to find the questions that were asked through it.
// Otherwise a shop could read a shared history, and hide that by ending the link.
func (a *Accounts) rememberEnded(tx kv.Tx, account []byte, s *Subject) error {
	b := tx.Bucket([]byte(endedTable))
	if earlier := keysOf(b, account); len(earlier) >= MaxSubjects {
		if err := b.Delete(earlier[0]); err != nil {
			return err
		}
	}
	ended := Subject{ID: s.ID, Domain: s.Domain, Home: s.Home, Since: s.Since, Expires: a.o.Now().UTC()}
	if s.Home == "" {
		ended.Subject = s.Subject
	}
	key, err := nextKey(b, account)
	if err != nil {
		return err
	}
	return endedTable.put(a.keys, tx, key, &ended)
}

// EndedSubjects returns the last [MaxSubjects] links of a session's account that were shared and have
// ended. Expires is when each ended. A link to a shop at another node has lost its subject.
func (a *Accounts) EndedSubjects(s *Session) (all []Subject, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		return endedTable.each(a.keys, tx, s.account, func(_ []byte, ended *Subject) error {
			all = append(all, *ended)
			return nil
		})
	})
	return all, err
}
