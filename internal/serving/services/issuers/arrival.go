package issuers

import (
	"context"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// arrival says when and in which log one of an issuer's records reached this node. The node then
// had all earlier entries of that log too, even if a block or a budget held their records back.
type arrival struct {
	hash     [32]byte
	at       time.Time
	position store.LogPosition // the zero value unless readArrival has found the record
}

// follows reports whether the record comes after another in the home's logs. A node that catches up may
// read an earlier log last. It has a day for that, or else a home could present such a log at any time.
func (a *arrival) follows(l Logged) bool {
	if a.position.Origin == l.Position.Origin {
		return a.position.Index > l.Position.Index
	}
	if l.SeenAt.Sub(a.at) > sinceTolerance {
		return false
	}
	own, ownErr := protocol.ParseOrigin(a.position.Origin)
	other, otherErr := protocol.ParseOrigin(l.Position.Origin)
	return ownErr == nil && otherErr == nil && own.Epoch > other.Epoch
}

// readArrivals completes the arrivals of the records that have ended a domain's period. If a record
// cannot be read, assertions count from their own arrival.
func (d *Directory) readArrivals(ctx context.Context, periods []period) {
	for i := 1; i < len(periods); i++ {
		if periods[i-1].domain != "" {
			d.readArrival(ctx, &periods[i].first)
		}
	}
}

// readArrival completes an arrival, or leaves it unchanged if its record cannot be read.
func (d *Directory) readArrival(ctx context.Context, a *arrival) {
	if held, err := d.options.Store.Record(ctx, a.hash); err == nil && len(held.Positions) > 0 {
		a.at = held.IngestedAt
		a.position = held.Positions[0] // a home could repeat the record in a later log
	}
}
