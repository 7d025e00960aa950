// Package confirmation keeps a node's log small while the keys of domains do not change.
//
// Every node observes every domain that is in use, and stores every other node's log. One record for
// each node, domain and day would soon fill all disks, so the [Log] of this package defers the records
// that tell nobody anything new:
//
//   - an observation of a key that the node has already logged in the same form;
//   - in a large federation, most nodes' first observation of a domain, and their first sighting of
//     an issuer there. About eight nodes log theirs at once.
//
// Once a day, a round looks all those domains up again and logs one [protocol.Confirmation]. Each key
// is then in one of two states. Either the look-up found it, and the confirmation says so. Or it did
// not, and the key's last sight is in the log as an ordinary observation.
//
// # Nodes that skip confirmations
//
// A node need not understand confirmations. It needs a quorum only for a key that it cannot find
// itself, and by the next round such a key has an ordinary observation with its last sight.
//
// # State
//
// The deferred records wait in the store's state, so a restart loses none. Everything else is read
// from the node's own log in each round. round.go has the round, and roster.go the numbers of the keys.
package confirmation

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"sync"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// speakers is how many nodes, on average, log a first observation or sighting at once.
	speakers = 8
	// evidenceLasts is how long after a sight of a key it still counts in a quorum.
	evidenceLasts = 2 * protocol.ObservationRefresh
	// roundSlack is how much longer than a day the time between two confirmations may be.
	roundSlack = time.Hour
	// recountEvery is how long the number of observing nodes is cached.
	recountEvery = time.Minute
	// fewLogs are cheap enough to count for each first look while a federation is still forming. Each log
	// costs several queries in a database, so counting hundreds would hold the observer up for minutes.
	fewLogs = 4 * speakers
	// maxCountedLogs is more than a node holds.
	maxCountedLogs = 4_096
)

// Options are what a [Log] needs. All are required.
type Options struct {
	Store  *store.Store
	Origin protocol.Origin    // the node's current log
	Key    ed25519.PrivateKey // the node's key, which signs
	// LookUp asks a domain for its keys, without using a cache. It must also pass the report to the
	// node's observer, which logs whatever has changed.
	LookUp func(ctx context.Context, domain string) (*discovery.Report, error)
	Now    func() time.Time // the clock of LookUp
}

// Log is the node's log as its observer sees it: the store, together with the deferred observations.
// It is safe for concurrent use.
type Log struct {
	o        Options
	opened   time.Time
	deferred *deferred
	wake     view.Signal

	lastRound time.Time // owned by the job; zero before its first round

	mu        sync.Mutex
	nodes     int       // owned by mu; those that observe keys
	countedAt time.Time // owned by mu
}

// Open reads the deferred records. The error is the store's.
func Open(o Options) (*Log, error) {
	waiting, err := loadDeferred(o.Store)
	if err != nil {
		return nil, err
	}
	return &Log{o: o, opened: o.Now().Truncate(time.Millisecond), deferred: waiting}, nil
}

// Job returns the work that logs the confirmations.
func (l *Log) Job() view.Job {
	return view.Job{
		Failure: "cannot confirm the keys of domains; retrying", Step: l.step, Wake: &l.wake, Retry: time.Minute,
	}
}

// AppendStatement appends a statement to the node's log. A key that is observed again after a long
// pause also joins the next round, or else each of its rare claims would cost an observation.
func (l *Log) AppendStatement(ctx context.Context, s protocol.Statement) (store.Appended, error) {
	appended, err := l.o.Store.AppendStatement(ctx, s)
	o, isObservation := s.(*protocol.Observation)
	if err != nil || !isObservation || o.Gone {
		return appended, err
	}
	sights, err := l.sights(ctx, o.Domain, o.Key.Fingerprint)
	if len(sights) > 1 && o.LastSeen.Sub(sights[1].LastSeen) > evidenceLasts {
		_, err = l.keep(ctx, o)
	}
	return appended, err
}

// Observed is [store.Store.Observed] for this node alone. It includes the deferred observations.
func (l *Log) Observed(
	ctx context.Context, domain, fingerprint string, _ []string, visit func(*protocol.Observation) (more bool),
) error {
	sights, err := l.sights(ctx, domain, fingerprint)
	for _, s := range sights {
		if !visit(s.Observation) {
			break
		}
	}
	return err
}

// source says where a sight of a key is recorded.
type source int

const (
	inObservation source = iota
	inConfirmation
	inDeferred
)

// sight is this node's own observation of a key.
type sight struct {
	*protocol.Observation
	source source
}

// sights returns this node's observations of a key, or with "" of all keys of a domain, newest first.
func (l *Log) sights(ctx context.Context, domain, fingerprint string) ([]sight, error) {
	// Read these first, because a round moves them to the log.
	waiting := l.deferred.observations(domain)
	var sights []sight
	own := []string{l.o.Origin.Domain}
	err := l.o.Store.Observed(ctx, domain, fingerprint, own, func(o *protocol.Observation) bool {
		switch {
		case o.Network() != l.o.Origin.Network:
		case o.Raw() == nil:
			sights = append(sights, sight{o, inConfirmation})
		default:
			sights = append(sights, sight{o, inObservation})
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	for _, o := range waiting {
		if fingerprint == "" || o.Key.Fingerprint == fingerprint {
			sights = append(sights, sight{o, inDeferred})
		}
	}
	slices.SortStableFunc(sights, func(a, b sight) int { return b.LastSeen.Compare(a.LastSeen) })
	return sights, nil
}

// Defer takes an observation that the observer is about to log, and reports whether it can be left to
// the next round. changed says that it differs from what the node knew about the domain, and is
// false for the node's first look. If the key is gone, Defer moves LastSeen up to its last
// confirmation, so that no confirmation seems to be newer. The error is the store's.
func (l *Log) Defer(ctx context.Context, draft *protocol.ObservationDraft, changed bool) (bool, error) {
	sights, err := l.sights(ctx, draft.Domain, draft.Key.Fingerprint)
	if err != nil {
		return false, err
	}
	if changed {
		if len(sights) > 0 && draft.Gone && sights[0].LastSeen.After(draft.LastSeen) {
			draft.LastSeen = sights[0].LastSeen
		}
		return false, nil
	}
	continues := len(sights) > 0 && !sights[0].Gone && draft.LastSeen.Sub(sights[0].LastSeen) <= evidenceLasts
	if continues && sights[0].source == inConfirmation &&
		draft.LastSeen.Sub(sights[0].LastSeen) <= protocol.ObservationRefresh+roundSlack {
		return true, nil // the rounds keep up with this key
	}
	if !continues { // this node's vote is missing from the key's quorum
		if atOnce, err := l.speaksFor(ctx, draft.Domain); atOnce || err != nil {
			return false, err
		}
	}
	signed, err := draft.Sign(l.o.Key)
	if err != nil {
		return false, err
	}
	return l.keep(ctx, signed)
}

// DeferSighting takes a sighting that still lasts, and reports whether the next round will list it.
// Otherwise the caller logs it. The error is the store's, or a *protocol.Error for an invalid draft.
func (l *Log) DeferSighting(ctx context.Context, draft protocol.DomainSightingDraft) (bool, error) {
	if atOnce, err := l.speaksFor(ctx, draft.Domain); atOnce || err != nil {
		return false, err
	}
	draft.Observer, draft.Network, draft.Issued = l.o.Origin.Domain, l.o.Origin.Network, l.o.Now()
	signed, err := draft.Sign(l.o.Key)
	if err != nil {
		return false, err
	}
	return l.keep(ctx, signed)
}

// keep saves a record for the next round, and reports whether there was room.
func (l *Log) keep(ctx context.Context, s protocol.Statement) (bool, error) {
	err := l.deferred.add(ctx, s)
	if errors.Is(err, store.ErrFull) {
		return false, nil
	}
	l.wake.Send()
	return err == nil, err
}

// speaksFor reports whether this node is one of those that log their first look at a domain at once.
// All nodes learn of a domain within moments, so they cannot wait to see who else has logged it.
func (l *Log) speaksFor(ctx context.Context, domain string) (bool, error) {
	nodes, err := l.observingNodes(ctx)
	sum := sha256.Sum256([]byte(l.o.Origin.Domain + " " + domain))
	return int(binary.BigEndian.Uint32(sum[:])>>1)%max(nodes, 1) < speakers, err
}

// observingNodes returns how many of the nodes whose logs are held log observations. Such a node
// always observes its own domain.
func (l *Log) observingNodes(ctx context.Context) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	cached := l.nodes > speakers || l.o.Store.LogCount() > fewLogs
	if cached && l.o.Now().Sub(l.countedAt).Abs() < recountEvery {
		return l.nodes, nil
	}
	logs, _ := l.o.Store.LogStatuses(0, maxCountedLogs)
	if len(logs) <= speakers {
		return len(logs), nil
	}
	observing := make(map[string]bool)
	for i := range logs {
		origin, err := protocol.ParseOrigin(logs[i].Origin)
		if err != nil {
			continue
		}
		err = l.o.Store.Observed(ctx, origin.Domain, "", []string{origin.Domain}, func(*protocol.Observation) bool {
			observing[origin.Domain] = true
			return false
		})
		if err != nil {
			return 0, err
		}
	}
	l.nodes, l.countedAt = len(observing), l.o.Now()
	return l.nodes, nil
}

// appendSigned signs a draft with the node's key, and appends it to the node's log.
func appendSigned[S protocol.Statement](ctx context.Context, l *Log, sign func(ed25519.PrivateKey) (S, error)) error {
	signed, err := sign(l.o.Key)
	if err != nil {
		return err
	}
	_, err = l.o.Store.AppendStatement(ctx, signed)
	return err
}
