package feed

import (
	"cmp"
	"fmt"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// Mails name people, but no address may reach feed.db. A saved mail therefore has placeholders, which
// are filled in as it is passed on. They are marked with a control character, which no quoted name has.

// KeyPeople has the email addresses of the people behind a signing key. Each is "" if it is not known.
type KeyPeople struct {
	Owner, AddedBy, RevokedBy string

	Approved bool // the key was added at its owner's request
	SetUp    bool // adding the key was part of creating the issuer, and needs no mail
}

var placeholder = lazyregexp.New("\x1f(?:key|adder|revoker) [0-9a-f]{64}")

// keyOf stands for a phrase such as "key of desk@news.example".
func keyOf(fingerprint string) string { return "\x1fkey " + fingerprint }

// adderOf stands for the person who has added a key, at the start of a sentence.
func adderOf(fingerprint string) string { return "\x1fadder " + fingerprint }

// revokerOf stands for the person who has revoked a key, at the start of a sentence.
func revokerOf(fingerprint string) string { return "\x1frevoker " + fingerprint }

// namePeople fills in the placeholders of a mail.
func (f *Feed) namePeople(issuer, text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(found string) string {
		_, fingerprint, _ := strings.Cut(found, " ")
		people := f.o.People(issuer, fingerprint)
		switch {
		case found == adderOf(fingerprint):
			return cmp.Or(people.AddedBy, "Somebody")
		case found == revokerOf(fingerprint):
			return cmp.Or(people.RevokedBy, "Somebody")
		case people.Owner != "":
			return "key of " + people.Owner
		}
		return fmt.Sprintf("key %.8s", fingerprint)
	})
}
