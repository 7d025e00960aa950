package mirror

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// pendingRecord is a record of a home-log-only kind that is to be verified.
type pendingRecord struct {
	hash   [32]byte
	kind   protocol.Kind   // as the log's entry states it
	record protocol.Record // nil: it was held already before the home's lock was taken
	// outcome is provisional if it is Held: homeRecords decides it.
	outcome   *store.Outcome
	positions []store.LogPosition // in all logs that name it, first the one that is processed; at least one
	tries     int                 // tries since it is quarantined or missing
	givenUp   bool                // its body is missing and not asked for any more
	// Set by homeRecords.
	issuer    *protocol.Issuer // the issuer record in force; nil: none is held
	fault     *protocol.Error  // the signature or the time is invalid
	open      bool             // still to be decided
	heldLater bool             // it is held already, at a later position
	repeated  bool             // an issuer record that is held from a later log of the home
	blocker   string           // what it must wait for; "": nothing
}

// positionIn is the record's first position in the home's logs. False: it is in none.
func (r *pendingRecord) positionIn(home string) (store.LogPosition, bool) {
	return firstIn(r.positions, home)
}

// firstIn is the first of the positions in a node's logs, by epoch and then by index. False: there
// is none.
func firstIn(positions []store.LogPosition, home string) (first store.LogPosition, found bool) {
	for _, p := range positions {
		if domainOf(p.Origin) == home && (!found || inLogOrder(p, first) < 0) {
			first, found = p, true
		}
	}
	return first, found
}

// domainOf is the domain in an origin's name.
func domainOf(origin string) string {
	domain, _, _ := strings.Cut(origin, "/")
	return domain
}

// firstPosition is the record's first position in the domain's logs, or else in any.
func (r *pendingRecord) firstPosition(home string) store.LogPosition {
	if p, here := r.positionIn(home); here {
		return p
	}
	return r.positions[0]
}

// inLogOrder compares positions in one node's logs. Earlier epochs come first.
func inLogOrder(a, b store.LogPosition) int {
	if a.Origin != b.Origin {
		one, err := protocol.ParseOrigin(a.Origin)
		two, other := protocol.ParseOrigin(b.Origin)
		if err == nil && other == nil && one.Epoch != two.Epoch {
			return cmp.Compare(one.Epoch, two.Epoch)
		}
		return cmp.Compare(a.Origin, b.Origin)
	}
	return cmp.Compare(a.Index, b.Index)
}

// check verifies the record's signature and time.
func (r *pendingRecord) check(home string) {
	position, here := r.positionIn(home)
	if !r.open || r.issuer == nil || !here {
		return
	}
	switch signed := r.record.(type) {
	case *protocol.Assertion:
		r.fault = verifier.Assertion(signed, r.issuer, position.IngestedAt)
	case *protocol.ContentCode:
		r.fault = verifier.ContentCode(signed, r.issuer, position.IngestedAt)
	case *protocol.Revocation:
		r.fault = verifier.Revocation(signed, r.issuer, position.IngestedAt)
	}
}

// refuse makes the record refused.
func (r *pendingRecord) refuse(format string, args ...any) {
	r.outcome.State, r.outcome.Code, r.outcome.Reason = store.Refused, protocol.InvalidSchema,
		fmt.Sprintf(format, args...)
}

// unblockedBy returns what other records may wait for that a record provides.
func unblockedBy(record protocol.Record) (list []string) {
	switch r := record.(type) {
	case *protocol.Issuer:
		list = append(list, issuerBlocker(r.ID))
	case *protocol.Assertion:
		list = append(list, r.ID())
	}
	return list
}

// issuerBlocker is what a record waits for while earlier records of its issuer are quarantined, or
// none has arrived. It is stored, so "turn" stays.
func issuerBlocker(issuerID string) string { return "turn " + issuerID }

// homeBlocker is what a record waits for while an issuer record of its home is missing that may be its
// own issuer's. The store keeps it.
func homeBlocker(home string) string {
	sum := sha256.Sum256([]byte(home))
	return "home " + hex.EncodeToString(sum[:])
}

// inRanks calls do for each pending record: first for issuer records, then for assertions, then for
// revocations and edits. Those of one rank run in parallel.
func inRanks(pending []pendingRecord, do func(i int) error) error {
	var ranks [3][]int
	for i := range pending {
		rank := 2
		switch pending[i].kind {
		case protocol.KindIssuer:
			rank = 0
		case protocol.KindAssertion:
			rank = 1
		}
		ranks[rank] = append(ranks[rank], i)
	}
	for _, rank := range ranks {
		if err := inParallel(len(rank), func(n int) error { return do(rank[n]) }); err != nil {
			return err
		}
	}
	return nil
}

// finish notes what the stored outcomes of pending records mean for records that wait for them. It
// complains once of a home that logged refused ones.
func (h *homeRecords) finish(pending []pendingRecord, effects *effects) {
	effects.unblock(h.unblocked)
	complained := false
	for i := range pending {
		p := &pending[i]
		if p.outcome.State != store.Refused {
			continue
		}
		effects.unblock(unblockedBy(p.record))
		if !complained {
			first := p.firstPosition(h.home)
			h.m.noteRefused(domainOf(first.Origin), first.Index, p.kind, p.outcome)
			complained = true
		}
	}
}
