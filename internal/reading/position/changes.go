package position

import (
	"slices"
	"time"

	"mirnode/client"
)

// This file has the part of the first rule that lets a domain hand its statements on to another.

// Change is a verified signature on an issuer's change of domain.
type Change struct {
	From, To string
	Signature
}

// Speaks reports whether a signature is the domain's own: the domain vouches for it, and has not
// disowned it.
func (k *Keyring) Speaks(s Signature) bool {
	by, _ := k.Anchor(s)
	return by != client.AnchorHome && !k.Barred(s)
}

// Adopts reports whether the keyring's domain has signed the changes that lead to it from a former
// domain since a time. It serves when the former domain can no longer be asked.
func (k *Keyring) Adopts(domain, former string, since time.Time, changes []Change) bool {
	path := Successors(former, since, changes, func(c Change) bool { return k.Speaks(c.Signature) })
	return slices.Contains(path, domain)
}

// Successors returns the domains to which an issuer has moved from a domain since a time, in order.
// The result is empty if the issuer has come back. counts reports whether both of a change's domains
// vouch for it. The old one must, or a home could move the issuer away, and so must the new one, or
// a home could bring forged statements in. Of several such changes, the latest one counts.
func Successors(domain string, since time.Time, changes []Change, counts func(Change) bool) (path []string) {
	last := Change{To: domain, Signature: Signature{Logged: since}}
	for {
		from := last.To
		for _, c := range changes {
			if c.From == from && c.Logged.After(last.Logged) && counts(c) {
				last = c
			}
		}
		switch last.To {
		case domain:
			return nil
		case from:
			return path
		}
		path = append(path, last.To)
	}
}
