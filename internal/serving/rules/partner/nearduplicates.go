package partner

import (
	"context"
	"time"

	"mirnode/internal/serving/rules/intake"
	"mirnode/protocol"
	"mirnode/store"
)

// A shop that sends an order live with milliseconds, and later from an export with whole seconds,
// gets two claims. They could be two real orders, so the node keeps both, and only warns.

const nearDuplicateWarning = "this user has another event of this type less than a second away, and the two times " +
	"differ in their precision; if they are the same event, it now counts twice, so send times with the same " +
	"precision everywhere"

// maxCompared bounds the new events of one request that are compared with stored ones, because each
// takes a look-up. The mistake affects a whole export, so a sample finds it.
const maxCompared = 16

// warnOfNearDuplicates sets the warning of the new events in an evenly spread sample.
func (s *Sender) warnOfNearDuplicates(ctx context.Context, items ...*intake.Item) {
	var added []*intake.Item
	for _, item := range items {
		if item.Err == nil && !item.Duplicate {
			added = append(added, item)
		}
	}
	sampled := min(len(added), maxCompared)
	for i := range sampled {
		if item := added[i*len(added)/sampled]; s.hasNearDuplicate(ctx, item.Claim) {
			item.Warning = nearDuplicateWarning
		}
	}
}

// hasNearDuplicate looks a second either way, since some exports round and others truncate. The
// event is already stored, so a failed look-up only costs the warning.
func (s *Sender) hasNearDuplicate(ctx context.Context, claim *protocol.Claim) bool {
	query := store.Query{
		Subject: claim.Subject, Domain: claim.Domain, Type: claim.Type,
		After: claim.Time().Add(-time.Second), Before: claim.Time().Add(time.Second),
	}
	found := false
	compare := func(r *store.Record) { found = found || mayBeOneTime(r.ClaimedAt, claim.Time()) }
	if !s.from.Private {
		_, err := s.events.Claims.Visit(ctx, query, compare)
		return found && err == nil
	}
	near, _, err := s.events.Private.List(ctx, s.issuer, query)
	for i := range near {
		compare(&near[i].Record)
	}
	return found && err == nil
}

// mayBeOneTime reports whether one of two different times is the other, cut or rounded to fewer digits.
func mayBeOneTime(a, b time.Time) bool {
	if precisionOf(a) < precisionOf(b) {
		a, b = b, a
	}
	unit := precisionOf(a)
	switch unit {
	case precisionOf(b):
		return false
	case time.Second: // an export may also round up
		return a.Sub(b).Abs() < unit
	}
	return b.Truncate(unit).Equal(a) || b.Round(unit).Equal(a)
}

// precisionOf returns the unit of a time's last digit that is not zero, and at most a second.
func precisionOf(t time.Time) time.Duration {
	unit := time.Second
	for time.Duration(t.Nanosecond())%unit != 0 {
		unit /= 10
	}
	return unit
}
