package accounts

import (
	"bytes"
	"fmt"

	"mirnode/store/kv"
)

// These stand for the device in the event of a link that its person has not ended.
const (
	byPlatform   = "the platform"
	byInvitation = "a new invitation"
)

// ending says how a link ends.
type ending struct {
	by        string // the person's device, byPlatform or byInvitation
	peerKnows bool   // the node at the link's other end needs no notice
	erased    bool   // nothing about the subject may be kept
	replaced  bool   // another account may have linked the subject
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
	if how.replaced {
		if err := a.alertReplaced(tx, account, s); err != nil {
			return err
		}
	}
	if s.Shared || s.WasShared {
		if err := a.rememberEnded(tx, account, s, how); err != nil {
			return err
		}
	}
	return a.record(tx, account, Event{Kind: EventUnlinked, Device: how.by, Detail: s.Domain})
}

// alertReplaced tells an account that it has lost a link, unless it has the new link itself.
func (a *Accounts) alertReplaced(tx kv.Tx, account []byte, s *Subject) error {
	relinked := false
	err := subjectsTable.each(a.keys, tx, account, func(_ []byte, other *Subject) error {
		relinked = relinked || other.Domain == s.Domain && other.Subject == s.Subject
		return nil
	})
	if err != nil || relinked {
		return err
	}
	return a.alert(tx, account, "Your link to "+s.Domain+" has been replaced",
		fmt.Sprintf(replacedAlert, s.Domain, a.host(), a.o.URL))
}

const replacedAlert = `Somebody has accepted a new invitation from %[1]s with another account.
That has ended the link between %[1]s and your account at %[2]s.

If that was you, there is nothing to do. Otherwise, secure your customer account
at %[1]s, and ask there for a new invitation.

%[3]s/account
`

// rememberEnded keeps just enough of a link to find the questions that were asked through it.
// Otherwise a shop could read a shared history, and hide that by ending the link.
func (a *Accounts) rememberEnded(tx kv.Tx, account []byte, s *Subject, how ending) error {
	b := tx.Bucket([]byte(endedTable))
	if earlier := keysOf(b, account); len(earlier) >= MaxSubjects {
		if err := b.Delete(earlier[0]); err != nil {
			return err
		}
	}
	ended := Subject{ID: s.ID, Domain: s.Domain, Home: s.Home, Since: s.Since, Expires: a.o.Now().UTC()}
	if s.Home == "" && !how.erased {
		ended.Subject = s.Subject
	}
	key, err := nextKey(b, account)
	if err != nil {
		return err
	}
	return endedTable.put(a.keys, tx, key, &ended)
}

// EndedSubjects returns the last [MaxSubjects] links of a session's account that were shared and have
// ended. Expires is when each ended. A link has lost its subject if its shop is at another node, or has
// erased it.
func (a *Accounts) EndedSubjects(s *Session) (all []Subject, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		return endedTable.each(a.keys, tx, s.account, func(_ []byte, ended *Subject) error {
			all = append(all, *ended)
			return nil
		})
	})
	return all, err
}
