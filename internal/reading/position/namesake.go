package position

import (
	"time"

	"mirnode/client"
)

// Namesake is another domain that uses an issuer's name or resembles its domain.
type Namesake struct {
	*client.Namesake
	Order Order
	// Earlier means that it came first, or may have. Only then is it a caution, because otherwise anybody
	// could put a caution on a newsroom's badge by copying its name.
	Earlier bool
}

// Order names the fact that says whether a namesake or the issuer came first.
type Order int

// The values of [Order].
const (
	OrderPlain         Order = iota // the namesake is younger, or the issuer has no domain
	OrderOlderDomain                // the namesake was verified first
	OrderNotKnown                   // the node cannot tell which was verified first
	OrderSignedAs                   // the issuer has given up the name, but signed this under it
	OrderDropped                    // the issuer has given up the name
	OrderTheirsDropped              // the namesake has given up the name
	OrderTaken                      // the issuer took the name when the namesake already had it
	OrderTheirsTaken                // the namesake took the name after it was verified
)

// NamesakesOf returns the namesakes of an assertion's issuer. It leaves out a domain that the issuer
// held itself when it made the assertion.
func NamesakesOf(a *client.Assertion) (all []Namesake) {
	if a.Issuer.Namesakes == nil {
		return nil
	}
	domain, _, _ := held(a)
	for i := range a.Issuer.Namesakes.Issuers {
		if other := &a.Issuer.Namesakes.Issuers[i]; other.Domain != domain {
			order, earlier := orderByName(a, other)
			all = append(all, Namesake{other, order, earlier})
		}
	}
	return all
}

// orderByName orders two issuers by their renames. If none matters, the ages of their domains decide.
func orderByName(a *client.Assertion, other *client.Namesake) (_ Order, earlier bool) {
	domain, since, _ := held(a)
	cameFirst := domain == "" || Namesake{Namesake: other}.KnownSince().Before(latest(since, a.Issuer.NamedSince))
	switch {
	case !other.SameName:
	case other.FormerName != "" && a.NameWhenLogged == other.FormerName:
		return OrderSignedAs, true
	case other.FormerName != "":
		return OrderDropped, false
	case !other.NamedUntil.IsZero():
		return OrderTheirsDropped, cameFirst
	case other.SimilarDomain && other.Since.Before(since):
	case domain != "" && cameFirst && a.Issuer.NamedSince.After(since):
		return OrderTaken, true
	case !other.NamedSince.IsZero():
		return OrderTheirsTaken, cameFirst
	}
	return orderByDomain(a, other)
}

func orderByDomain(a *client.Assertion, other *client.Namesake) (_ Order, earlier bool) {
	switch domain, since, firstSight := held(a); {
	case domain == "":
		return OrderPlain, true
	case other.OrderUnknown, other.Since.Before(since) && firstSight:
		return OrderNotKnown, true
	case other.Since.Before(since):
		return OrderOlderDomain, true
	}
	return OrderPlain, false
}

// KnownSince returns since when the namesake has had both its domain and its name.
func (n Namesake) KnownSince() time.Time { return latest(n.Since, n.NamedSince) }

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
