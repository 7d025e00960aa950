package mirror

import (
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/gossip/planner"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

// LogTimes decides when entries were logged, from what the mirror sees of their logs. It is safe
// for concurrent use.
type LogTimes interface {
	// LoggedAt returns the time of an entry, or a later one if its log is known to have backdated
	// it.
	LoggedAt(p store.LogPosition) time.Time
	// Polled is told the size that a node showed of its own log, unless the answer did not list it,
	// the size of the mirror before the poll, and when the poll began.
	Polled(ctx context.Context, log protocol.Origin, size uint64, listed bool, held uint64, at time.Time)
	// Arrived is told the new entries of a log before their records are verified.
	Arrived(ctx context.Context, log protocol.Origin, named bool, start uint64, entries []protocol.Entry)
}

// KeyEnds says when keys have ended; a zero time means that they have not. It is safe for
// concurrent use.
type KeyEnds interface {
	// RevokedAt returns when the key's revocation was first logged. It answers from memory.
	RevokedAt(domain, fingerprint string) time.Time
	// WithdrawnAt returns when the key was first found to be gone. The error is the store's.
	WithdrawnAt(ctx context.Context, domain, fingerprint string) (time.Time, error)
}

// revocationSpread is how long an honest node may accept claims before a key's revocation reaches
// it. Such claims are mirrored, so that all nodes answer alike, and each answer flags them.
const revocationSpread = time.Hour

// loggedAt returns when a record with these positions was first logged; zero without any.
func (m *Mirror) loggedAt(positions ...store.LogPosition) (first time.Time) {
	for i, p := range positions {
		at := p.IngestedAt
		if m.times != nil {
			at = m.times.LoggedAt(p)
		}
		if i == 0 || at.Before(first) {
			first = at
		}
	}
	return first
}

// loggedAtEach returns when some of a batch's entries were logged.
func (p *activePull) loggedAtEach(b *batch, indexes []int) []time.Time {
	logged := make([]time.Time, len(indexes))
	for n, i := range indexes {
		logged[n] = p.m.loggedAt(
			store.LogPosition{Origin: p.name, Index: b.start + uint64(i), IngestedAt: b.entries[i].IngestedAt})
	}
	return logged
}

// missingLoggedAt returns when some of the entries whose bodies are missing were logged.
func (m *Mirror) missingLoggedAt(list []store.MissingRecord, indexes []int) []time.Time {
	logged := make([]time.Time, len(indexes))
	for n, i := range indexes {
		one := &list[i]
		logged[n] = m.loggedAt(store.LogPosition{Origin: one.Origin, Index: one.Index, IngestedAt: one.IngestedAt})
	}
	return logged
}

// polled passes on what a successful poll, which began at a time, showed of the peer's own log. A
// poll for everything that does not list the log shows that it is empty.
func (m *Mirror) polled(
	ctx context.Context, p peers.Peer, hints []planner.Hint, everything bool, held uint64, began time.Time,
) {
	if m.times == nil {
		return
	}
	id := planner.OriginID(p.Origin.Hash())
	if i := slices.IndexFunc(hints, func(h planner.Hint) bool { return h.Origin == id }); i >= 0 {
		m.times.Polled(ctx, p.Origin, hints[i].Size, true, held, began)
	} else {
		m.times.Polled(ctx, p.Origin, 0, everything, held, began)
	}
}

// arrived passes on the entries that a pull has appended.
func (p *activePull) arrived(ctx context.Context, start uint64, entries []protocol.Entry) {
	if m := p.m; m.times != nil && p.origin.Domain != m.own.Origin.Domain {
		node, admitted := m.registry.Peer(p.origin.Domain)
		// Only the peers of a node that is gone can bring its log, and so it has not just been made
		// up.
		m.times.Arrived(ctx, p.origin, node.Configured || !admitted && !m.relays(p.origin.Domain), start, entries)
	}
}

// relays reports whether the node follows a domain's log through its peers.
func (m *Mirror) relays(domain string) bool {
	_, ok := m.registry.RelayedOf(domain)
	return ok
}

// unlessRevoked turns the outcome of a verified record into a refusal if the record was logged
// after the revocation of its key, whatever the domain or a quorum says about the key.
func (m *Mirror) unlessRevoked(o store.Outcome, logged time.Time) store.Outcome {
	if m.keyEnds == nil || o.State != store.Held {
		return o
	}
	signer, err := signerOf(o.Record)
	if err != nil {
		return o
	}
	revoked := m.keyEnds.RevokedAt(signer.domain, signer.fingerprint)
	last := revoked
	if o.Record.Kind() == protocol.KindClaim {
		last = revoked.Add(revocationSpread)
	}
	if revoked.IsZero() || !logged.After(last) {
		return o
	}
	return store.Outcome{
		State: store.Refused, Record: o.Record, Code: protocol.KeyExpired,
		Reason: fmt.Sprintf("it was logged after its key was revoked on %s", revoked.Format(time.RFC3339)),
	}
}

// declaredAfterWithdrawal reports whether a record is a declaration that was logged after its key
// was found to be gone. A claim is flagged in that case, but a declaration would take effect.
func (m *Mirror) declaredAfterWithdrawal(
	ctx context.Context, record protocol.Record, signer signing, logged time.Time,
) (bool, error) {
	if m.keyEnds == nil || !record.Kind().Declared() {
		return false, nil
	}
	withdrawn, err := m.keyEnds.WithdrawnAt(ctx, signer.domain, signer.fingerprint)
	return !withdrawn.IsZero() && logged.After(withdrawn), storeFailure("reading observations", err)
}
