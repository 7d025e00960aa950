package partner

import (
	"cmp"
	"slices"
	"strings"

	"mirnode/store"
)

// This file matches one user's rows with the events that the node has or had, by the rules of "Known events"
// in docs/spec/http.md. It reads nothing itself.

// identity is equal for claims that state the same event, such as a private claim and its published copy, or
// the claims of two keys.
type identity struct {
	kind     string // see kindOf
	seconds  int64
	nanos    int
	digest   string // of the shop's ID for the event, or ""
	metadata string // unless it has only traits
}

// candidate is a stored or an erased event that a row may repeat.
type candidate struct {
	stamp
	identity
	claim  *store.HeldClaim   // nil if the event is erased
	erased *store.ErasedError // nil if it is stored
	taken  bool               // it has answered a row
	rank   int                // its place in the order of time
}

func newCandidate(claimType string, s stamp, digest string) *candidate {
	id := identity{kind: kindOf(claimType), seconds: s.at.Unix(), nanos: s.at.Nanosecond(), digest: digest}
	return &candidate{stamp: s, identity: id}
}

// kindOf returns a type's name. A domain's own types begin with the domain, which an issuer can change, so
// their names begin at the colon.
func kindOf(claimType string) string {
	return strings.ToLower(claimType[max(0, strings.IndexByte(claimType, ':')):])
}

// match answers the rows that repeat a candidate, or an earlier row. The rows are in the order of the request.
// If several candidates have one identity, only the first counts.
func match(rows []*row, candidates []*candidate) {
	if len(rows) == 1 && len(candidates) == 0 {
		return // most new events have no neighbours
	}
	candidates = distinct(candidates)
	matchIDs(rows, candidates)
	byKind := make(map[string][]*row)
	for _, r := range withoutRepeats(rows) {
		byKind[r.kind] = append(byKind[r.kind], r)
	}
	free := make(map[string]*shelf)
	for _, c := range candidates {
		if c.taken || byKind[c.kind] == nil {
			continue
		}
		if free[c.kind] == nil {
			free[c.kind] = new(shelf)
		}
		free[c.kind].add(c)
	}
	for kind, s := range free {
		s.matchTimes(byKind[kind])
	}
}

// distinct sorts candidates by time, and keeps one of each identity. The order does not depend on which of
// them are erased, so an erased event answers the rows that it answered while it was stored.
func distinct(candidates []*candidate) []*candidate {
	slices.SortStableFunc(candidates, func(a, b *candidate) int {
		return cmp.Or(a.at.Compare(b.at), strings.Compare(a.digest, b.digest), strings.Compare(a.metadata, b.metadata),
			strings.Compare(a.kind, b.kind))
	})
	candidates = slices.CompactFunc(candidates, func(a, b *candidate) bool { return a.identity == b.identity })
	for i, c := range candidates {
		c.rank = i
	}
	return candidates
}

// matchIDs answers all rows that have the ID of a candidate.
func matchIDs(rows []*row, candidates []*candidate) {
	byDigest := make(map[string]*candidate)
	for _, c := range candidates {
		if first := byDigest[c.digest]; c.digest != "" && (first == nil || first.erased != nil) {
			byDigest[c.digest] = c
		}
	}
	found := make(map[string]bool)
	for _, r := range rows {
		for _, digest := range r.digests {
			if c := byDigest[digest]; c != nil {
				found[digest] = true
				r.answer(c)
			}
		}
	}
	for _, c := range candidates {
		c.taken = c.taken || found[c.digest]
	}
}

// withoutRepeats returns the first of the unanswered rows that have the same ID, or that have no ID and are
// identical. The others follow that row.
func withoutRepeats(rows []*row) (firsts []*row) {
	seen := make(map[identity]*row)
	for _, r := range rows {
		if r.isAnswered() {
			continue
		}
		id := identity{kind: r.kind, digest: r.digest()}
		if id.digest == "" {
			id.seconds, id.nanos = r.at.Unix(), r.at.Nanosecond()
		}
		if r.follows = seen[id]; r.follows == nil {
			seen[id] = r
			firsts = append(firsts, r)
		}
	}
	return firsts
}

// shelf has the candidates of one type. A row with an ID can only take those without one, because
// different IDs never match.
type shelf struct{ withoutID, withID timeline[*candidate] }

func (s *shelf) add(c *candidate) {
	if c.digest == "" {
		s.withoutID.add(c)
	} else {
		s.withID.add(c)
	}
}

// matchTimes answers rows by their times, each with a candidate of its own.
func (s *shelf) matchTimes(rows []*row) {
	// At each instant the row without an ID comes first, because it could not be stored beside its equal.
	slices.SortFunc(rows, func(a, b *row) int {
		return cmp.Or(a.at.Compare(b.at), strings.Compare(a.digest(), b.digest()))
	})
	take(s.pair(rows, equal))
	rows = unanswered(rows)
	// Most programs cut their times. To assume rounding could pair a row with its neighbour's event.
	pairs := s.pair(rows, cut)
	if rounded := s.pair(rows, near); len(rounded) > len(pairs) {
		pairs = rounded
	}
	take(pairs)
}

// pair gives each row the earliest free candidate that fits, if there is one. It changes nothing.
func (s *shelf) pair(rows []*row, fits fit) map[*candidate]*row {
	pairs := make(map[*candidate]*row)
	isFree := func(c *candidate) bool { return !c.taken && pairs[c] == nil }
	for _, r := range rows {
		var earliest *candidate
		search := func(l *timeline[*candidate]) {
			for _, fitting := range l.fitting(r.stamp, fits) {
				i := slices.IndexFunc(fitting, isFree) // it passes at most one candidate for each row
				if i >= 0 && (earliest == nil || fitting[i].rank < earliest.rank) {
					earliest = fitting[i]
				}
			}
		}
		search(&s.withoutID)
		if r.digest() == "" {
			search(&s.withID)
		}
		if earliest != nil {
			pairs[earliest] = r
		}
	}
	return pairs
}

func take(pairs map[*candidate]*row) {
	for c, r := range pairs {
		c.taken = true
		r.answer(c)
	}
}
