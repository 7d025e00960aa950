package mirror

import (
	"context"
	"slices"
	"time"

	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// signing is the key that a record is signed with, and the record's time.
type signing struct {
	domain, fingerprint string
	at                  time.Time
}

// quorumFinder finds the observers that vouch for keys which are not published now. It caches
// observations and the list of observers, so that it must not live longer than one batch. It is for
// one goroutine.
type quorumFinder struct {
	m         *Mirror
	observers *quorum.Electorate // nil until observations are read, which most batches never do
	seen      map[signedKey][]*protocol.Observation
	looked    time.Duration // the time that lookAgain has taken
}

// signedKey is a domain's key, by fingerprint.
type signedKey struct{ domain, fingerprint string }

// maxSeenKeys bounds the keys whose observations a quorumFinder caches, at some 1 KB for an
// observation. Most batches need few.
const maxSeenKeys = 16

func (m *Mirror) newQuorum() *quorumFinder {
	return &quorumFinder{m: m, seen: make(map[signedKey][]*protocol.Observation)}
}

// verify verifies a record with the key that a quorum of distinct observers saw its domain publish
// when the record was logged, or later. Without a quorum observers is nil and there is no verdict.
// The error is the store's or the context's.
func (q *quorumFinder) verify(
	ctx context.Context, record protocol.Record, logged time.Time,
) (v verifier.Verdict, observers []string, err error) {
	signer, err := signerOf(record)
	if err != nil {
		return v, nil, err
	}
	observations, err := q.observations(ctx, signedKey{signer.domain, signer.fingerprint})
	if err != nil {
		return v, nil, err
	}
	for _, o := range observations {
		if covers(o, signer.at, logged) {
			observers = append(observers, o.Observer)
		}
	}
	if observers = q.observers.Among(slices.Compact(observers)); observers == nil {
		return v, nil, nil
	}
	if late, err := q.m.declaredAfterWithdrawal(ctx, record, signer, logged); late || err != nil {
		return v, nil, err
	}
	observers = observers[:min(len(observers), store.MaxQuorum)] // no more are stored with the record
	slices.Sort(observers)
	// All observations are of one fingerprint, which commits to the key.
	key := protocol.DomainKey{Public: observations[0].Key.Public, Fingerprint: observations[0].Key.Fingerprint}
	ctx = context.WithValue(ctx, observedKey{}, protocol.FoundKey{Domain: signer.domain, Key: key, Cached: true})
	switch r := record.(type) {
	case *protocol.Claim:
		v, err = q.m.observed.VerifyClaim(ctx, r, verifier.Policy{})
	case protocol.Statement:
		v, err = q.m.observed.VerifyStatement(ctx, r)
	}
	return v, observers, err
}

// lookAgain takes the outcomes of records whose domains did not answer, and looks once more for the
// keys of the claims that a quorum vouched for. A claim keeps its provenance for good, and that of a
// quorum tells readers that the key is gone, so one late answer must not decide it. Nothing but the
// provenance changes. All calls share one VerifyTimeout, since the domains may never answer.
func (q *quorumFinder) lookAgain(ctx context.Context, outcomes []*store.Outcome) {
	var vouched []*store.Outcome
	var claims []protocol.Record
	for _, o := range outcomes {
		if _, isClaim := o.Record.(*protocol.Claim); isClaim && o.State == store.Held && o.Provenance.Quorum != nil {
			vouched, claims = append(vouched, o), append(claims, o.Record)
		}
	}
	left := q.m.limits.VerifyTimeout - q.looked
	if len(claims) == 0 || left <= 0 {
		return
	}
	began := time.Now()
	verdicts, _ := q.m.verdicts(ctx, "", left, claims) // if ctx ends, the quorum's word stands
	q.looked += time.Since(began)
	for i, v := range verdicts {
		if v.Err == nil && v.Verdict.Accepted() {
			vouched[i].Provenance = provenance(v.Verdict)
		}
	}
}

// sightLasts is how long after its last logged sight of a key an observer may still have been
// accepting records under it: it confirms the key only after ObservationRefresh, and keeps it in
// a cache.
const sightLasts = 2 * protocol.ObservationRefresh

// covers reports whether an observation vouches for a record: the key had not expired at the time
// that the record claims, and was still published when the record was logged. A sight of the key
// after that is as good as finding it published now, so there is no earliest time.
func covers(o *protocol.Observation, claimed, logged time.Time) bool {
	expired := !o.Key.Expires.IsZero() && claimed.After(o.Key.Expires.Add(protocol.ClockSkew))
	return !expired && !logged.After(o.LastSeen.Add(sightLasts))
}

// observations returns what the observers saw of a key, by observer and newest first. Each
// observation was verified when it was processed. Those of other nodes are not read, however many
// there are.
func (q *quorumFinder) observations(ctx context.Context, key signedKey) ([]*protocol.Observation, error) {
	if list, ok := q.seen[key]; ok {
		return list, nil
	}
	var list []*protocol.Observation
	observers := q.electorate().Observers()
	err := q.m.store.Observed(ctx, key.domain, key.fingerprint, observers, func(o *protocol.Observation) bool {
		if o.Network() == q.m.own.Origin.Network {
			list = append(list, o)
		}
		return true
	})
	if err != nil {
		return nil, storeFailure("reading observations", err)
	}
	if len(q.seen) >= maxSeenKeys {
		clear(q.seen)
	}
	q.seen[key] = list
	return list, nil
}

// electorate returns the observers, which stay the same for the life of the quorumFinder.
func (q *quorumFinder) electorate() *quorum.Electorate {
	if q.observers == nil {
		q.observers = q.m.electorate()
	}
	return q.observers
}

// observedKey is the context key of the key that a quorum vouches for.
type observedKey struct{}

// observedSource is the key source for verification with observed keys. It returns the key in the
// call's context. The fingerprint commits to the key, so that it cannot be another one.
type observedSource struct{}

// FindKey implements verifier.KeySource.
func (observedSource) FindKey(ctx context.Context, _, fingerprint string) (protocol.FoundKey, error) {
	found, ok := ctx.Value(observedKey{}).(protocol.FoundKey)
	if !ok || found.Key.Fingerprint != fingerprint {
		return protocol.FoundKey{}, &protocol.Error{
			Code: protocol.KeyNotFound, Message: "no quorum of observers saw this key",
		}
	}
	return found, nil
}
