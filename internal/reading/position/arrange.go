package position

import (
	"cmp"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

// This file has the second rule: one position for each domain, and their order.

// speaker has the statements of one holder of a domain, of those who use keys that a domain has not
// confirmed, or of an issuer without a domain. They are sorted, so that the first one is the position.
type speaker []*Finding

// Arrange returns the positions that follow from findings, in reading order. asked is the domain that
// the reader asked about, or "".
func Arrange(findings []Finding, asked string) []client.Position {
	if len(findings) == 0 {
		return nil
	}
	if only := &findings[0]; len(findings) == 1 { // as for most files, and there is nothing to order
		p := speaker{only}.position()
		p.Leading = !only.isHearsay()
		return []client.Position{p}
	}
	speakers := gather(findings, asked)
	leading := chooseLeading(speakers)
	rest := slices.DeleteFunc(speakers, func(s speaker) bool { return s.among(leading) })
	all := slices.Concat(leading, rest)

	positions := make([]client.Position, len(all))
	for i, s := range all {
		p, lead := s.position(), all[0][0]
		p.Leading = i < len(leading)
		p.Contradicts = i > 0 && s.contradicts(all[0])
		p.OrderUnknown = i > 0 && s[0].mayPrecede(lead, asked)
		positions[i] = p
	}
	return positions
}

// mayPrecede reports whether a later domain may in truth have been verified before the lead. An order
// is known if the later domain's time is, because a first sight can only be too late.
func (f *Finding) mayPrecede(lead *Finding, asked string) bool {
	byAge := !lead.isAsked(asked) && lead.Domain != "" && class(f) == class(lead)
	return byAge && (f.FirstSight || f.Since.IsZero())
}

// identity is the same for all statements of one speaker.
type identity struct {
	name        string
	unconfirmed bool
	holderUntil int64
}

func (f *Finding) identity() identity {
	if f.Domain == "" {
		return identity{name: " " + f.Issuer}
	}
	if f.MovedTo != "" {
		return identity{name: f.MovedTo, unconfirmed: f.Unconfirmed}
	}
	return identity{f.Domain, f.Unconfirmed, f.holderUntil}
}

// gather groups the findings by speaker, and returns the speakers in order of precedence.
func gather(findings []Finding, asked string) (speakers []speaker) {
	places := map[identity]int{}
	for i := range findings {
		f := &findings[i]
		who := f.identity()
		place, known := places[who]
		if !known {
			place, places[who] = len(speakers), len(speakers)
			speakers = append(speakers, nil)
		}
		speakers[place] = append(speakers[place], f)
	}
	for _, s := range speakers {
		slices.SortFunc(s, byAuthority)
	}
	slices.SortFunc(speakers, func(a, b speaker) int { return byPrecedence(a[0], b[0], asked) })
	return speakers
}

// byAuthority orders the statements of one speaker. Neither a thief, a former holder nor a home can
// outdo what the domain has signed, and the domain's newer word replaces its older one.
func byAuthority(a, b *Finding) int {
	return cmp.Or(
		falseFirst(a.Stolen, b.Stolen),
		falseFirst(a.Withdrawn, b.Withdrawn),
		falseFirst(a.lost, b.lost),
		falseFirst(a.Anchor == client.AnchorHome, b.Anchor == client.AnchorHome),
		falseFirst(a.Similar != "", b.Similar != ""),
		cmp.Compare(weight(a), weight(b)),
		byExplained(a, b),
		b.Logged.Compare(a.Logged),
		falseFirst(!a.denies(), !b.denies()),
		cmp.Compare(a.ID, b.ID))
}

// weight is lowest for the types that tell a reader most.
func weight(f *Finding) int {
	switch f.Type {
	case protocol.IssuedBy, protocol.NotIssuedBy:
		return 0
	case protocol.Dispute:
		return 1
	case protocol.TransformedBy:
		return 2
	default:
		return 3
	}
}

// The classes of positions. A domain costs money and time, whereas issuers and keys are free.
const (
	ofDomain = iota
	withdrawnByDomain
	ofUnconfirmedKey
	ofActiveIssuer // its home vouches for its activity
	ofAnybody
	ofSuspendedIssuer
)

func class(f *Finding) int {
	switch {
	case f.Unconfirmed, f.said != nil && f.said.Unconfirmed: // for readers, a thief does not get the domain's place
		return ofUnconfirmedKey
	case f.Domain != "" && f.Withdrawn:
		return withdrawnByDomain
	case f.Domain != "":
		return ofDomain
	case f.Status == protocol.IssuerSuspended:
		return ofSuspendedIssuer
	case f.Status == protocol.IssuerVerified:
		return ofActiveIssuer
	}
	return ofAnybody
}

// byPrecedence orders positions. Among equals the earlier statement comes first, so that a latecomer
// cannot displace it.
func byPrecedence(a, b *Finding, asked string) int {
	return cmp.Or(
		falseFirst(!a.isAsked(asked), !b.isAsked(asked)),
		falseFirst(a.isHearsay(), b.isHearsay()),
		cmp.Compare(class(a), class(b)),
		falseFirst(a.Withdrawn, b.Withdrawn),
		cmp.Compare(end(a.Since), end(b.Since)),
		cmp.Compare(weight(a), weight(b)),
		falseFirst(a.Similar != "", b.Similar != ""),
		a.Logged.Compare(b.Logged),
		cmp.Compare(a.ID, b.ID))
}

// chooseLeading returns the speakers that get a sentence in the first answer. They are the lead, and
// then the first who contradicts it, the first who speaks about the exact file, the first other who
// denies the file, and the first other who claims it.
func chooseLeading(sorted []speaker) (leading []speaker) {
	heard := audible(sorted)
	if len(heard) == 0 {
		return nil
	}
	lead := heard[0]
	others := slices.DeleteFunc(heard[1:], func(s speaker) bool { return s[0].Withdrawn })
	leading = []speaker{lead}
	for _, fits := range []func(speaker) bool{
		func(s speaker) bool { return s.contradicts(lead) },
		func(s speaker) bool { return s[0].Similar == "" && lead[0].Similar != "" },
		func(s speaker) bool { return s[0].denies() },
		// Anybody can copy a publisher's content code, so a second claim counts only for the exact file.
		func(s speaker) bool { return s[0].claims() && (s[0].Similar == "" || !lead[0].claims()) },
	} {
		if i := slices.IndexFunc(others, fits); i >= 0 && !others[i].among(leading) {
			leading = append(leading, others[i])
		}
	}
	return leading
}

// audible returns the speakers that may get a sentence. What is free adds no sentence to a domain's,
// and an impersonator is not heard beside the domain itself.
func audible(sorted []speaker) (heard []speaker) {
	speaking := map[identity]bool{}
	for _, s := range sorted {
		f := s[0]
		holder := identity{name: f.Domain}
		if !f.Unconfirmed {
			holder.holderUntil = f.holderUntil
		}
		counts := class(f) == class(sorted[0][0])
		if f.Domain != "" {
			isHolder := !f.Unconfirmed && f.MovedTo == "" // an issuer that has moved away cannot silence it
			counts = isHolder || !speaking[holder]
		}
		if counts && !f.isHearsay() {
			heard = append(heard, s)
		}
		speaking[holder] = true
	}
	return heard
}

func (s speaker) among(list []speaker) bool {
	return slices.ContainsFunc(list, func(other speaker) bool { return other[0] == s[0] })
}

// standing returns the active statements that have as much authority as the position.
func (s speaker) standing() speaker {
	n := slices.IndexFunc(s, func(f *Finding) bool { return f.Withdrawn || f.hasWeakerKey(s[0]) })
	if n < 0 {
		return s
	}
	return s[:n]
}

func (f *Finding) hasWeakerKey(than *Finding) bool {
	return f.Stolen && !than.Stolen || f.Anchor == client.AnchorHome && than.Anchor != f.Anchor
}

func (s speaker) position() client.Position {
	f := s[0]
	p := client.Position{
		Domain: f.Domain, Unconfirmed: f.Unconfirmed, Assertion: f.ID, Type: f.Type, Similar: f.Similar,
		Withdrawn: f.Withdrawn, Caution: f.Caution,
	}
	if other := s.also(); other != nil {
		p.Also = other.ID
	}
	return p
}

// also returns the speaker's opposite statement about a similar file, or nil. A fake looks like the
// original that it was made from, so a domain may well have spoken about both. The first statement
// about each file is the one in force.
func (s speaker) also() *Finding {
	f := s[0]
	var decided []string
	for _, other := range s.standing() {
		if other.Similar == "" || other.Similar == f.Similar || slices.Contains(decided, other.Similar) {
			continue
		}
		if other.denies() && !f.denies() || other.claims() && f.denies() && f.Similar != "" {
			return other
		}
		decided = append(decided, other.Similar)
	}
	return nil
}

func (f *Finding) claims() bool { return f.Type == protocol.IssuedBy && !f.Withdrawn }
func (f *Finding) denies() bool { return f.Type == protocol.NotIssuedBy && !f.Withdrawn }

func (f *Finding) isAsked(domain string) bool {
	return slices.ContainsFunc(lookalike.Meant(domain), f.SpeaksFor)
}

// SpeaksFor reports whether the statement is a domain's own, or has moved there with its issuer. The
// domain must not be "".
func (f *Finding) SpeaksFor(domain string) bool {
	return (f.Domain == domain || f.MovedTo == domain) && !f.Unconfirmed
}

// isHearsay reports whether nothing but a content code from an issuer without a domain connects the
// statement to the file.
func (f *Finding) isHearsay() bool { return f.Similar != "" && f.Domain == "" }

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}
