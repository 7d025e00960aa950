package accounts

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"strings"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

const (
	// OfferLifetime is how long a partner's code is good.
	OfferLifetime = 7 * 24 * time.Hour

	subjectPrefix = "link_"
	// A code has 16 characters. The first four name its node, and the others are 60 random bits, which
	// can only be guessed by asking that node.
	offerBytes                    = 10
	offerLength, codePrefixLength = 16, 4
)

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
// the subject is linked, its document is renewed, and the code is "" unless s.Replaces is set.
func (a *Accounts) OfferSubject(s Subject) (code string, _ error) {
	err := a.db.Update(func(tx kv.Tx) error {
		key, linked, err := a.findSubject(tx, s.Issuer, s.Subject)
		if err != nil {
			return err
		}
		if linked != nil && linked.Domain != s.Domain {
			return refusal.New(refusal.Forbidden, "end that link first",
				"the subject is already linked for %s", linked.Domain)
		}
		if linked != nil {
			linked.Name, linked.Signed, linked.Expires = s.Name, s.Signed, s.Expires
			if err := subjectsTable.put(a.keys, tx, key, linked); err != nil || !s.Replaces {
				return err
			}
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
		if offered, err = a.offer(tx, code); err != nil {
			return err
		}
		_, linked, err := a.findSubject(tx, offered.Issuer, offered.Subject)
		offered.Replaces = linked != nil
		return err
	})
	return offered, err
}

func (a *Accounts) offer(tx kv.Tx, code string) (*Subject, error) {
	s, err := offersTable.get(a.keys, tx, a.keys.offerKey(code))
	if err == nil && (s == nil || a.o.Now().Sub(s.Since) >= OfferLifetime) {
		return nil, refusal.New(refusal.NotFound,
			"open the platform's link, or ask it for a new code; a code works only once, "+
				"only in the federation of the platform's server, and expires after a week",
			"this server does not know this code")
	}
	return s, err
}

// takeOffer uses a code up, ends any earlier link of its subject, and has its partner told. account
// is the one that accepts, or nil if that is at another node.
func (a *Accounts) takeOffer(tx kv.Tx, code string, account []byte) (*Subject, error) {
	offered, err := a.offer(tx, code)
	if err != nil {
		return nil, err
	}
	if err := a.removeOffer(tx, offered); err != nil {
		return nil, err
	}
	key, earlier, err := a.findSubject(tx, offered.Issuer, offered.Subject)
	if err == nil && earlier != nil {
		how := ending{by: byInvitation, replaced: !bytes.Equal(key[:accountBytes], account)}
		err = a.unlink(tx, key, earlier, how)
	}
	if err != nil {
		return nil, err
	}
	return offered, a.addNotice(tx, offered, LinkNotice{})
}
