package accounts

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/idna"
	"golang.org/x/text/unicode/norm"

	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
)

// An address is stored as it was typed, but it is compared in one canonical form. Some
// browsers submit an international domain in Unicode and others in Punycode, and both must lead to
// the same account and the same invitations.

// domainProfile converts domains as UTS #46 specifies. Transitional processing would make
// straße.example equal to strasse.example, which can belong to somebody else.
var domainProfile = idna.New(idna.MapForLookup(), idna.Transitional(false), idna.BidiRule())

// asciiDomain returns an address with its domain in Punycode. A domain that cannot be converted
// stays as it is. Mails go to this form, so a link proves the very mailbox by which invitations are
// found.
func asciiDomain(email string) string {
	start := strings.LastIndexByte(email, '@') + 1
	local, domain := email[:start], email[start:]
	if !strings.ContainsFunc(domain, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return email
	}
	converted, err := domainProfile.ToASCII(domain)
	if err != nil {
		return email
	}
	return local + converted
}

// AddressForms is an email address as it should be shown to other people.
type AddressForms struct {
	// ASCII has the domain in Punycode. Always show it, because it exposes a look-alike domain.
	ASCII string
	// Unicode has an international domain in its own script. It is empty for any other domain.
	Unicode string
}

// FormsOf returns the forms of an email address, in whichever of them it was typed.
func FormsOf(email string) AddressForms {
	forms := AddressForms{ASCII: asciiDomain(email)}
	domain := domainOf(email)
	readable, err := domainProfile.ToUnicode(domain)
	if err == nil && !strings.EqualFold(readable, domain) && untrusted.IsName(readable) {
		forms.Unicode = strings.TrimSuffix(forms.ASCII, domain) + readable
	}
	return forms
}

// spelling returns an address with its accents composed and its ASCII letters in lower case.
// Folding the case of other letters would make the addresses of different people equal.
func spelling(email string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, norm.NFC.String(strings.TrimSpace(email)))
}

// canonicalAddress returns the form in which addresses are compared.
func canonicalAddress(email string) string { return asciiDomain(spelling(email)) }

// addressKey is the keyed hash that identifies an address in all its forms.
func (k *keys) addressKey(email string) []byte { return keyedHash(k.address, canonicalAddress(email)) }

// spellingKey is the keyed hash of one form of an address. Earlier versions used it for everything.
func (k *keys) spellingKey(email string) []byte { return keyedHash(k.address, spelling(email)) }

// accountKey returns the key of an address in addressesTable. That is the addressKey, unless an
// earlier version created one account for each form of the address: then each form still finds its
// own account.
func (a *Accounts) accountKey(tx kv.Tx, email string) []byte {
	if key := a.keys.spellingKey(email); tx.Bucket([]byte(addressesTable)).Get(key) != nil {
		return key
	}
	return a.keys.addressKey(email)
}

// canonicalMark is the key in metaBucket which records that migrateAddresses has run.
var canonicalMark = []byte("canonical-addresses")

// migrateAddresses moves the accounts and invitations that an earlier version stored under a
// Unicode domain to their addressKey.
func (a *Accounts) migrateAddresses(tx kv.Tx) error {
	if tx.Bucket(metaBucket).Get(canonicalMark) != nil {
		return nil
	}
	misplaced := map[string]*invitation{}
	err := invitationsTable.each(a.keys, tx, nil, func(key []byte, i *invitation) error {
		if !bytes.Equal(key, a.keys.addressKey(i.Email)) {
			misplaced[string(key)] = i
		}
		return nil
	})
	for key, i := range misplaced {
		err = errors.Join(err, invitationsTable.remove(tx, []byte(key)), a.mergeInvitation(tx, i))
	}
	return errors.Join(err, a.reindexAccounts(tx), tx.Bucket(metaBucket).Put(canonicalMark, []byte("1")))
}

// mergeInvitation stores an invitation under its addressKey, together with any that another form of
// the address has there.
func (a *Accounts) mergeInvitation(tx kv.Tx, i *invitation) error {
	key := a.keys.addressKey(i.Email)
	other, err := invitationsTable.get(a.keys, tx, key)
	if err != nil {
		return err
	}
	if other != nil {
		i.Operator = i.Operator || other.Operator
		if other.Expires.After(i.Expires) {
			i.Expires = other.Expires
		}
		i.Organisations = append(i.Organisations, other.Organisations...)
		slices.SortFunc(i.Organisations, bytes.Compare)
		i.Organisations = slices.CompactFunc(i.Organisations, bytes.Equal)
	}
	return invitationsTable.put(a.keys, tx, key, i)
}

// reindexAccounts moves each account from its spellingKey to its addressKey, unless another account
// is there already.
func (a *Accounts) reindexAccounts(tx kv.Tx) error {
	return accountsTable.each(a.keys, tx, nil, func(key []byte, owner *account) error {
		from, to := a.keys.spellingKey(owner.Email), a.keys.addressKey(owner.Email)
		if bytes.Equal(from, to) || tx.Bucket([]byte(addressesTable)).Get(to) != nil {
			return nil
		}
		id := bytes.Clone(key)
		return errors.Join(addressesTable.remove(tx, from), addressesTable.put(a.keys, tx, to, &id))
	})
}
