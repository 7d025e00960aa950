package accounts

import (
	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// A link between two nodes is stored at both. The person's node has it in their account, with
// Subject.Home set. The shop's home has it with Subject.Node set, under a random account ID that
// belongs to nobody. Renewal, erasure, restores and a new master key thus treat all links alike.

// AdoptSubject links a subject that the node in offered.Home has offered. It replaces an earlier
// link of that subject, unless offered.Replaces says that the home has yet to end that link.
// If offered.Code is set, it stores a notice for the home too. Sharing exact counts needs a confirmation.
func (a *Accounts) AdoptSubject(s *Session, offered Subject, shared bool) (*Subject, error) {
	if err := a.mayShare(s, shared && !offered.Summary); err != nil {
		return nil, err
	}
	err := a.db.Update(func(tx kv.Tx) error {
		_, taken, err := a.findSubject(tx, offered.Issuer, offered.ID)
		if err != nil {
			return err
		}
		if taken != nil {
			return refusal.New(refusal.Forbidden, "ask the platform for a new code", "this code has already been used")
		}
		key, earlier, err := a.findSubject(tx, offered.Issuer, offered.Subject)
		if err == nil && earlier != nil && !offered.Replaces {
			err = a.unlink(tx, key, earlier, ending{by: byPlatform, peerKnows: true})
		}
		if err != nil {
			return err
		}
		if err := a.cancelNotices(tx, &offered); err != nil { // of an attempt that has failed
			return err
		}
		if err := a.addSubject(tx, s, &offered, shared); err != nil || offered.Code == "" {
			return err
		}
		return a.addNotice(tx, &offered, LinkNotice{To: offered.Home})
	})
	return &offered, err
}

// RedeemOffer uses a code for a person whose account is at another node. A refusal means that
// the code is not valid.
func (a *Accounts) RedeemOffer(code, node string) error {
	return a.updateLinks(func(tx kv.Tx) error {
		linked, err := a.takeOffer(tx, code, nil)
		if err != nil {
			return err
		}
		linked.Node = node
		return a.storeSubject(tx, random(accountBytes), linked)
	})
}

// EndSubjectFor ends a link because the node at its other end says so. It does nothing if there is
// no such link with that node. erased reports that the shop has erased the subject.
func (a *Accounts) EndSubjectFor(peer, issuer, id string, erased bool) error {
	return a.endFor(peer, issuer, id, ending{by: byPlatform, peerKnows: true, erased: erased})
}

// EndReplacedSubject ends a link that a new invitation has replaced at the node at its other end, and
// alerts its account unless that has the new link. It does nothing if there is no such link.
func (a *Accounts) EndReplacedSubject(peer, issuer, id string) error {
	return a.endFor(peer, issuer, id, ending{by: byInvitation, peerKnows: true, replaced: true})
}

func (a *Accounts) endFor(peer, issuer, id string, how ending) error {
	return a.updateLinks(func(tx kv.Tx) error {
		key, linked, err := a.findSubject(tx, issuer, id)
		if err != nil || linked == nil || linked.ID != id || linked.peer() != peer {
			return err
		}
		return a.unlink(tx, key, linked, how)
	})
}
