package accounts

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"mirnode/store/kv"
)

const (
	// MaxSubjects is how many subjects an account may link.
	MaxSubjects = 50
	// OfferLifetime is how long a partner's code is good.
	OfferLifetime = 7 * 24 * time.Hour

	subjectPrefix = "link_"
	// A code has 16 characters. The first four name its node, and the others are 60 random bits, which
	// can only be guessed by asking that node.
	offerBytes                    = 10
	offerLength, codePrefixLength = 16, 4
)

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

	// Only an offer has the following.
	ReturnURL string `json:"returnUrl,omitempty"` // where the person goes afterwards
	Admitted  bool   `json:"admitted,omitzero"`   // somebody has created an account with its code
}

// peer returns the node at the other end of a link, or "" if both ends are here.
func (s *Subject) peer() string { return cmp.Or(s.Home, s.Node) }

// subjectKeys returns the keyed hashes by which a partner finds a subject: by its text, and by its ID.
// They are the issuer's own, so that a domain's next owner inherits no link.
func (k *keys) subjectKeys(s *Subject) [2][]byte {
	return [2][]byte{k.subjectKey(s.Issuer, s.Subject), k.subjectKey(s.Issuer, s.ID)}
}

func (k *keys) subjectKey(issuer, name string) []byte { return keyedHash(k.subject, issuer+" "+name) }

// crockford has no letters that look like digits.
var crockford = base32.NewEncoding("0123456789ABCDEFGHJKMNPQRSTVWXYZ")

var typedCode = strings.NewReplacer("-", "", "–", "", "—", "", "‑", "", "O", "0", "I", "1", "L", "1")

func normalCode(typed string) string {
	return typedCode.Replace(strings.ToUpper(strings.Join(strings.Fields(typed), "")))
}

func (k *keys) offerKey(code string) []byte { return keyedHash(k.subject, normalCode(code)) }

func codePrefix(node string) string {
	hash := sha256.Sum256([]byte(node))
	return crockford.EncodeToString(hash[:])[:codePrefixLength]
}

// CodeNames reports whether a code, as it was typed, has the form of those that a node hands out.
func CodeNames(code, node string) bool {
	code = normalCode(code)
	return len(code) == offerLength && strings.HasPrefix(code, codePrefix(node))
}

// OfferSubject returns a code with which a person links the subject, and ends an earlier code for it. If
// the subject is linked, its document is renewed instead, and the code is "".
func (a *Accounts) OfferSubject(s Subject) (code string, _ error) {
	err := a.db.Update(func(tx kv.Tx) error {
		key, linked, err := a.findSubject(tx, s.Issuer, s.Subject)
		if err != nil {
			return err
		}
		if linked != nil && linked.Domain != s.Domain {
			return refuse(Forbidden, "end that link first", "the subject is already linked for %s", linked.Domain)
		}
		if linked != nil {
			linked.Name, linked.Signed, linked.Expires = s.Name, s.Signed, s.Expires
			return subjectsTable.put(a.keys, tx, key, linked)
		}
		code = crockford.EncodeToString(random(offerBytes))
		code = codePrefix(a.o.Node) + "-" + code[4:8] + "-" + code[8:12] + "-" + code[12:]
		s.ID = a.LinkID(code)
		s.Since = a.o.Now().UTC()
		key = a.keys.offerKey(code)
		if err := a.forgetOffers(tx); err != nil {
			return err
		}
		if err := a.removeOffer(tx, &s); err != nil {
			return err
		}
		if err := offersTable.put(a.keys, tx, key, &s); err != nil {
			return err
		}
		return offeredTable.put(a.keys, tx, a.keys.subjectKey(s.Issuer, s.Subject), &key)
	})
	return code, err
}

// LinkID returns the ID that [Accounts.OfferSubject] has given to the link of a code.
func (a *Accounts) LinkID(code string) string {
	return subjectPrefix + hex.EncodeToString(keyedHash(a.keys.subject, "id "+normalCode(code))[:16])
}

func (a *Accounts) removeOffer(tx kv.Tx, s *Subject) error {
	name := a.keys.subjectKey(s.Issuer, s.Subject)
	key, err := offeredTable.get(a.keys, tx, name)
	if key == nil || err != nil {
		return err
	}
	if err := offersTable.remove(tx, *key); err != nil {
		return err
	}
	return offeredTable.remove(tx, name)
}

// forgetOffers removes those that have ended, once a day.
func (a *Accounts) forgetOffers(tx kv.Tx) error {
	now := a.o.Now()
	if now.Sub(a.offersSwept) < 24*time.Hour {
		return nil
	}
	a.offersSwept = now
	var ended []*Subject
	err := offersTable.each(a.keys, tx, nil, func(_ []byte, s *Subject) error {
		if now.Sub(s.Since) >= OfferLifetime {
			ended = append(ended, s)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, s := range ended {
		if err := a.removeOffer(tx, s); err != nil {
			return err
		}
	}
	return nil
}

// Offer returns the subject that a code would link. It changes nothing, and there is no call to refuse
// one: a partner could notice a code that is gone.
func (a *Accounts) Offer(code string) (offered *Subject, _ error) {
	err := a.db.View(func(tx kv.Tx) (err error) {
		offered, err = a.offer(tx, code)
		return err
	})
	return offered, err
}

func (a *Accounts) offer(tx kv.Tx, code string) (*Subject, error) {
	s, err := offersTable.get(a.keys, tx, a.keys.offerKey(code))
	if err == nil && (s == nil || a.o.Now().Sub(s.Since) >= OfferLifetime) {
		return nil, refuse(NotFound, "open the platform's link, or ask it for a new code; a code works only once, "+
			"only at the platform's node and its named peers, and expires after a week",
			"this node does not know this code")
	}
	return s, err
}

// AcceptSubject links the subject of a code to a session's account. Sharing it needs a confirmation.
func (a *Accounts) AcceptSubject(s *Session, code string, shared bool) (linked *Subject, _ error) {
	if err := a.mayShare(s, shared); err != nil {
		return nil, err
	}
	err := a.updateLinks(func(tx kv.Tx) (err error) {
		if linked, err = a.takeOffer(tx, code); err != nil {
			return err
		}
		return a.addSubject(tx, s, linked, shared)
	})
	return linked, err
}

// takeOffer uses a code up, and has its partner told.
func (a *Accounts) takeOffer(tx kv.Tx, code string) (*Subject, error) {
	offered, err := a.offer(tx, code)
	if err != nil {
		return nil, err
	}
	if err := a.removeOffer(tx, offered); err != nil {
		return nil, err
	}
	return offered, a.addNotice(tx, offered, LinkNotice{})
}

// addSubject links an offered subject to a session's account.
func (a *Accounts) addSubject(tx kv.Tx, s *Session, offered *Subject, shared bool) error {
	if tx.Bucket([]byte(accountsTable)).Get(s.account) == nil {
		return refuse(Unauthenticated, "log in", "the account was deleted")
	}
	if len(keysOf(tx.Bucket([]byte(subjectsTable)), s.account)) >= MaxSubjects {
		return refuse(Forbidden, "end one of them", "you have %d links, which is the limit for an account", MaxSubjects)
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
	s.ReturnURL, s.Admitted = "", false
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

var errNoSubject = refuse(NotFound, "it may have been ended", "you have no such link")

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

// ShareSubject sets Subject.Shared. Sharing needs a confirmation.
func (a *Accounts) ShareSubject(s *Session, id string, shared bool) (changed *Subject, _ error) {
	if err := a.mayShare(s, shared); err != nil {
		return nil, err
	}
	err := a.changeSubject(s, id, func(tx kv.Tx, key []byte, linked *Subject) error {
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
