package assertions

import (
	"cmp"
	"slices"

	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// This file decides what comes first when not everything fits into one answer. The rule is that what
// is cheap never displaces what is costly: accounts, issuers and subdomains are free, and a
// registrable domain with a history is not. Those whom package position gives a sentence come first of
// all, so that the first answer always has the leading positions.

// class is the first criterion of the ranking. Lower classes come first.
type class int

const (
	unreadable    class = iota // takes no room, and the reader must learn that something is missing
	leading                    // it states a leading position
	alsoHeard                  // it may get another sentence
	ofDomain                   // active, and its issuer held a domain when it was logged
	ofLaterDomain              // active, but the domain was verified only later or has not confirmed the key
	ofAnybody                  // active
	revokedOfDomain
	revokedOfAnybody
	ofSuspended // and without a domain
	revokedOfSuspended
)

// candidate is an assertion, or a content code, that competes for a place in an answer.
type candidate struct {
	store.Heading
	issuer *issuers.State // nil if it is unknown
	party  string         // see partyOf
	domain domain         // the one that it speaks for; zero if there is none
	later  bool           // the domain was verified only after the assertion was logged
	turn   int            // see rank

	// These are set by rank.
	unconfirmed bool // the domain has not confirmed its key
	decides     bool // it states its domain's position
	leads       bool // and that position gets a sentence
	heard       bool // it may get a sentence without leading, as a label does

	code  *store.NearCode // nil for an assertion
	own   []*candidate    // the assertions that the code speaks for, best first
	order int             // of the code, among those that the store found

	otherCode *store.NearCode // the issuer's other kind of record about the file, if that is similar too
	weak      bool            // the match is below likeness.Strong
}

func newCandidate(h store.Heading, issuer *issuers.State) *candidate {
	c := &candidate{Heading: h, issuer: issuer, party: partyOf(issuer, h.Issuer), domain: heldDomain(issuer, &h)}
	if c.domain.name == "" {
		c.domain, c.later = presentDomain(issuer), true
	}
	return c
}

func (c *candidate) class() class {
	if c.leads && !c.Damaged {
		return leading
	}
	if c.heard && !c.Damaged && c.domain.name != "" {
		return alsoHeard
	}
	return c.standing()
}

// standing returns the class that the candidate has unless it leads.
func (c *candidate) standing() class {
	suspended := c.domain.name == "" && c.issuer != nil && c.issuer.Status == protocol.IssuerSuspended
	switch {
	case c.Damaged:
		return unreadable
	case suspended && c.Revoked:
		return revokedOfSuspended
	case suspended:
		return ofSuspended
	case c.Revoked && c.domain.name != "":
		return revokedOfDomain
	case c.Revoked:
		return revokedOfAnybody
	case c.domain.name == "":
		return ofAnybody
	case c.later || c.unconfirmed:
		return ofLaterDomain
	}
	return ofDomain
}

func (c *candidate) denies() bool { return c.Type == protocol.NotIssuedBy }

func (c *candidate) distance() int {
	if c.code == nil {
		return 0
	}
	return c.code.Distance
}

// byMerit orders candidates without regard to turns, and to who leads. A later subdomain can lead by
// contradicting somebody, and must not take the first turn of an earlier one by that.
func byMerit(a, b *candidate) int {
	if order := cmp.Compare(a.standing(), b.standing()); order != 0 {
		return order
	}
	if a.domain.name != "" && b.domain.name != "" {
		return cmp.Or(a.domain.since.Compare(b.domain.since), trueFirst(a.decides, b.decides),
			trueFirst(a.denies(), b.denies()), cmp.Compare(a.distance(), b.distance()),
			a.LoggedAt.Compare(b.LoggedAt), cmp.Compare(a.Seq, b.Seq))
	}
	return cmp.Or(
		trueFirst(a.domain.name != "", b.domain.name != ""), trueFirst(a.denies(), b.denies()),
		trueFirst(a.issuer != nil && a.issuer.Verified, b.issuer != nil && b.issuer.Verified),
		cmp.Compare(a.distance(), b.distance()), b.LoggedAt.Compare(a.LoggedAt), cmp.Compare(b.Seq, a.Seq))
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// rank sorts candidates by class, within a class by turn, and within a turn by merit. Each
// registrable domain has one candidate in each turn. So has each issuer without a domain, and then
// their homes take turns too.
func rank(all []*candidate) {
	type group struct {
		class class
		name  string
		home  uint64
	}
	markByGrade(all)
	slices.SortFunc(all, byMerit)
	turns := map[group]int{}
	for _, c := range all {
		g := group{class: c.standing(), name: cmp.Or(c.domain.zone, c.party)}
		c.turn = turns[g]
		turns[g]++
		// A registrable domain's own position does not wait behind those of its subdomains.
		if c.leads || c.decides && c.domain.name == g.name {
			c.turn = 0
		}
	}
	byTurn := func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(a.class(), b.class()), cmp.Compare(a.turn, b.turn))
	}
	slices.SortStableFunc(all, byTurn)
	for _, c := range all {
		if c.domain.name == "" {
			g := group{class: c.class(), home: c.Home}
			c.turn = turns[g]
			turns[g]++
		}
	}
	slices.SortStableFunc(all, byTurn)
}

// shareAmongHomes moves what exceeds MaxShownOfHome behind everything else, and returns how many
// candidates come before that. They must be ranked.
func shareAmongHomes(ranked []*candidate) (within int) {
	var beyond []*candidate
	ofHome := map[uint64]int{}
	for _, c := range ranked {
		exempt := c.leads || c.class() == alsoHeard || c.class() == ofDomain && c.turn == 0
		if ofHome[c.Home]++; ofHome[c.Home] > MaxShownOfHome && !exempt {
			beyond = append(beyond, c)
			continue
		}
		ranked[within] = c
		within++
	}
	copy(ranked[within:], beyond)
	return within
}

func sequencesOf(candidates []*candidate) []uint64 {
	seqs := make([]uint64, len(candidates))
	for i, c := range candidates {
		seqs[i] = c.Seq
	}
	return seqs
}
