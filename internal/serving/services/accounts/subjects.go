package accounts

import (
	"cmp"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// MaxSubjects is how many subjects an account may link.
const MaxSubjects = 50

// Subject is a partner's pseudonym of a person, which the person linked to their account. It is the only
// thing that leads from an account to claims, and is sealed like all else.
type Subject struct {
	ID      string    `json:"id"` // link_ and 32 hex digits; set by OfferSubject
	Domain  string    `json:"domain"`
	Subject string    `json:"subject"`
	Issuer  string    `json:"issuer"`  // the partner's ID
	Name    string    `json:"name"`    // and its name
	Signed  string    `json:"signed"`  // the partner's document, which other nodes want to see
	Expires time.Time `json:"expires"` // of that document
	Shared  bool      `json:"shared"`  // its partner, and those of other shared ones, get the counts of all
	Since   time.Time `json:"since"`   // when it was accepted; of an offer, when it was made

	Home      string `json:"home,omitempty"`     // the partner's home, if that is another node
	Node      string `json:"node,omitempty"`     // the person's node, if that is another node
	WasShared bool   `json:"wasShared,omitzero"` // the person has turned sharing off
	Summary   bool   `json:"summary,omitzero"`   // the link gives and receives only rounded counts

	// Code is the code that the person has accepted, if the partner's home is another node.
	Code string `json:"code,omitempty"`
	// Ticket is what the person's node shows to the partner's next home, if the partner moves.
	Ticket string `json:"ticket,omitempty"`
	// Expected is the number of events that the partner's former home had about the subject.
	Expected uint64 `json:"expected,omitzero"`

	// Only an offer has the following.
	ReturnURL string `json:"returnUrl,omitempty"` // where the person goes afterwards
	Admitted  bool   `json:"admitted,omitzero"`   // somebody has created an account with its code
	Replaces  bool   `json:"replaces,omitzero"`   // the subject is linked, and accepting ends that link
}

// peer returns the node at the other end of a link, or "" if both ends are here.
func (s *Subject) peer() string { return cmp.Or(s.Home, s.Node) }

// subjectKeys returns the keyed hashes by which a partner finds a subject: by its text, and by its ID.
// They are the issuer's own, so that a domain's next owner inherits no link.
func (k *keys) subjectKeys(s *Subject) [2][]byte {
	return [2][]byte{k.subjectKey(s.Issuer, s.Subject), k.subjectKey(s.Issuer, s.ID)}
}

func (k *keys) subjectKey(issuer, name string) []byte { return keyedHash(k.subject, issuer+" "+name) }

// Consent is what a person allows for a link. Its fields are those of [Subject].
type Consent struct{ Shared, Summary bool }

// AcceptSubject links the subject of a code to a session's account, in place of any earlier link of
// that subject. A refusal reports an invalid code, or that exact counts need a confirmation.
func (a *Accounts) AcceptSubject(s *Session, code string, c Consent) (linked *Subject, _ error) {
	if err := a.mayShare(s, c.Shared && !c.Summary); err != nil {
		return nil, err
	}
	err := a.updateLinks(func(tx kv.Tx) (err error) {
		if linked, err = a.takeOffer(tx, code, s.account); err != nil {
			return err
		}
		linked.Summary = c.Summary
		return a.addSubject(tx, s, linked, c.Shared)
	})
	return linked, err
}

// addSubject links an offered subject to a session's account.
func (a *Accounts) addSubject(tx kv.Tx, s *Session, offered *Subject, shared bool) error {
	if tx.Bucket([]byte(accountsTable)).Get(s.account) == nil {
		return refusal.New(refusal.Unauthenticated, "log in", "the account was deleted")
	}
	if len(keysOf(tx.Bucket([]byte(subjectsTable)), s.account)) >= MaxSubjects {
		return refusal.New(refusal.Forbidden, "end one of them",
			"you have %d links, which is the limit for an account", MaxSubjects)
	}
	offered.Shared = shared
	if err := a.storeSubject(tx, s.account, offered); err != nil {
		return err
	}
	return a.record(tx, s.account, Event{Kind: EventLinked, Device: s.Device, Detail: offered.Domain})
}

// storeSubject turns an offer into a link.
func (a *Accounts) storeSubject(tx kv.Tx, account []byte, s *Subject) error {
	s.Since = a.o.Now().UTC()
	s.ReturnURL = ""
	s.Admitted, s.Replaces = false, false
	key := slices.Concat(account, random(sessionBytes))
	if err := subjectsTable.put(a.keys, tx, key, s); err != nil {
		return err
	}
	return a.indexSubject(tx, key, s)
}

func (a *Accounts) mayShare(s *Session, shared bool) error {
	if !shared {
		return nil
	}
	return a.confirmedToShare(s)
}

func (a *Accounts) indexSubject(tx kv.Tx, key []byte, s *Subject) error {
	for _, name := range a.keys.subjectKeys(s) {
		if err := linkedTable.put(a.keys, tx, name, &key); err != nil {
			return err
		}
	}
	return nil
}

func (a *Accounts) unindexSubject(tx kv.Tx, s *Subject) error {
	names := a.keys.subjectKeys(s)
	if err := linkedTable.remove(tx, names[0]); err != nil {
		return err
	}
	return linkedTable.remove(tx, names[1])
}

// findSubject returns an issuer's linked subject by its text or its ID; nil if there is none.
func (a *Accounts) findSubject(tx kv.Tx, issuer, name string) (key []byte, _ *Subject, _ error) {
	known, err := linkedTable.get(a.keys, tx, a.keys.subjectKey(issuer, name))
	if known == nil || err != nil {
		return nil, nil, err
	}
	s, err := subjectsTable.get(a.keys, tx, *known)
	return *known, s, err
}

// Subjects returns those of a session's account, oldest first.
func (a *Accounts) Subjects(s *Session) (all []Subject, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		return subjectsTable.each(a.keys, tx, s.account, func(_ []byte, linked *Subject) error {
			all = append(all, *linked)
			return nil
		})
	})
	slices.SortFunc(all, func(a, b Subject) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Domain, b.Domain)) })
	return all, err
}

// LinkedSubjects returns an issuer's subject if it is linked, and behind it the others that the person
// shares with that issuer.
func (a *Accounts) LinkedSubjects(issuer, subject string) (all []Subject, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		key, own, err := a.findSubject(tx, issuer, subject)
		if own == nil || err != nil {
			return err
		}
		all = []Subject{*own}
		return subjectsTable.each(a.keys, tx, key[:accountBytes], func(_ []byte, other *Subject) error {
			if own.Shared && other.Shared && other.ID != own.ID {
				all = append(all, *other)
			}
			return nil
		})
	})
	return all, err
}

var errNoSubject = refusal.New(refusal.NotFound, "it may have been ended", "you have no such link")

// changeSubject passes one of a session's subjects to change.
func (a *Accounts) changeSubject(s *Session, id string, change func(tx kv.Tx, key []byte, linked *Subject) error) error {
	return a.updateLinks(func(tx kv.Tx) error {
		for _, key := range keysOf(tx.Bucket([]byte(subjectsTable)), s.account) {
			linked, err := subjectsTable.get(a.keys, tx, key)
			if err != nil {
				return err
			}
			if linked.ID == id {
				return change(tx, key, linked)
			}
		}
		return errNoSubject
	})
}

// ChangeConsent sets Subject.Shared, and Subject.Summary unless summary is nil. Sharing exact
// counts needs a confirmation.
func (a *Accounts) ChangeConsent(s *Session, id string, shared bool, summary *bool) (changed *Subject, _ error) {
	unconfirmed := a.mayShare(s, shared)
	err := a.changeSubject(s, id, func(tx kv.Tx, key []byte, linked *Subject) error {
		if summary != nil {
			linked.Summary = *summary
		}
		if unconfirmed != nil && !linked.Summary {
			return unconfirmed
		}
		linked.WasShared = !shared && (linked.Shared || linked.WasShared)
		changed, linked.Shared = linked, shared
		return subjectsTable.put(a.keys, tx, key, linked)
	})
	return changed, err
}

// UnlinkSubject ends a link at the person's request.
func (a *Accounts) UnlinkSubject(s *Session, id string) error {
	return a.changeSubject(s, id, func(tx kv.Tx, key []byte, linked *Subject) error {
		return a.unlink(tx, key, linked, ending{by: s.Device})
	})
}

// WithdrawSubject ends a link at its partner's request.
func (a *Accounts) WithdrawSubject(issuer, id string) error {
	return a.updateLinks(func(tx kv.Tx) error {
		key, linked, err := a.findSubject(tx, issuer, id)
		if err != nil {
			return err
		}
		if linked == nil || linked.ID != id {
			return errNoSubject
		}
		return a.unlink(tx, key, linked, ending{by: byPlatform})
	})
}
