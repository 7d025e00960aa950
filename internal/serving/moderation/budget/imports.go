package budget

import (
	"cmp"
	"fmt"
	"time"

	"mirnode/internal/base/refusal"
)

// InImport returns the charge for the same claim as part of an import. An import stops a fifth short of
// each limit that would refuse a live order, and even that of an exempt domain stays out of the reserve.
func (c Charge) InImport() Charge {
	c.isImport = true
	return c
}

// checkImport refuses a charge that would take the room of live orders. The team gets no notice,
// because its orders still fit and the sender sees the refusal. The caller holds mu.
func (l *Ledger) checkImport(who payer, c Charge, now time.Time) error {
	if reserve := l.reserve(); reserve > 0 && l.disk.Free-c.bytes < reserve+reserve/5 {
		l.refused++
		return &refusal.Error{
			Kind: refusal.Unavailable, RetryAfter: time.Hour,
			Message: "this node is running out of disk space, so it has stopped the import",
			Hint:    "the stored events are kept; to continue, send the same list again once the operator has made room",
		}
	}
	if who.Exempt {
		return nil
	}
	a := cmp.Or(l.accounts[who], &account{})
	own, group, used := l.limitsOf(who)
	group = fourFifths(group) // the rest is only for payers that have stored little
	var message string
	switch {
	case own > 0 && a.total()+c.bytes > fourFifths(own):
		message = fmt.Sprintf("imports can use four fifths of the daily storage budget of %s, and that is used up",
			who.Domain)
	case own > 0 && c.class == old && a.bytes[old]+c.bytes > fourFifths(own/oldShare):
		message = fmt.Sprintf("imports can use four fifths of the daily storage budget of %s for claims that are "+
			"more than two days old, and that is used up", who.Domain)
	case group > 0 && *used+c.bytes > fourFifths(group):
		message = "this node has stored as much as it accepts from imports in one day"
	default:
		return nil
	}
	a.refused++
	l.refused++
	return &refusal.Error{
		Kind: refusal.TooMany, RetryAfter: l.today.Add(day).Sub(now), Message: message,
		Hint: "the stored events are kept, and live orders still fit; to continue, send the same list again after " +
			"midnight UTC",
	}
}
