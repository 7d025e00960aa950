package mirror

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"mirnode/gossip/peers"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// sourcePatience is the part of Limits.CallTimeout in which one peer must return the missing
	// bodies of one log: up to retryShare of them, of up to 16 KB.
	sourcePatience = 4
	// slowFor is how long a peer that returns none in that time is not asked for missing bodies.
	slowFor = 10 * time.Minute
	// postponedRounds bounds the rounds of one RetryMissing, which goes on while postponed bodies fit.
	postponedRounds = 32
)

// RetryMissing asks again for missing bodies that are due, and repairs damaged records. It does a
// bounded amount of work. It returns how many were resolved and when to call it again: at once
// while more is due.
func (m *Mirror) RetryMissing(ctx context.Context) (done int, next time.Time, err error) {
	now := m.now()
	if err := m.repairDamaged(ctx); err != nil {
		return 0, now.Add(retryEvery), err
	}
	if err := m.correctWaits(ctx); err != nil {
		return 0, now.Add(retryEvery), err
	}
	for round := 1; ; round++ {
		missing, err := m.store.MissingDue(ctx, now, retryBatch, retryShare)
		if err != nil {
			return done, now.Add(retryEvery), storeFailure("reading what is missing", err)
		}
		logs, postponed := make(map[string][]store.MissingRecord), false
		for _, one := range missing {
			logs[one.Origin] = append(logs[one.Origin], one)
			postponed = postponed || one.Postponed
		}
		resolved, err := byLog(ctx, missingLogsAtOnce, logs, m.retryMissing)
		done += resolved
		if err != nil || !postponed || resolved < retryShare || round == postponedRounds {
			return done, nextRetry(now, len(missing), err), err
		}
	}
}

// retryMissing asks for the missing bodies of one log. Some may have arrived by another log
// meanwhile.
func (m *Mirror) retryMissing(ctx context.Context, log string, list []store.MissingRecord) (resolved int, err error) {
	origin, err := protocol.ParseOrigin(log)
	if err != nil {
		return 0, storeFailure("reading what is missing", err)
	}
	// dependants stand after what they depend on
	slices.SortFunc(list, func(a, b store.MissingRecord) int { return cmp.Compare(a.Index, b.Index) })
	entries := make([]protocol.Entry, len(list))
	for i := range list {
		entries[i] = protocol.Entry{Kind: list[i].Kind, Record: list[i].Hash, IngestedAt: list[i].IngestedAt}
	}
	outcomes := make([]store.Outcome, len(list))
	want, indexes, err := m.lacks(ctx, origin.Domain, 0, entries, outcomes)
	if err != nil {
		return 0, err
	}
	verified, err := m.verifyMissing(ctx, origin, want, m.missingLoggedAt(list, indexes))
	if err != nil {
		return 0, err
	}
	for n, i := range indexes {
		outcomes[i] = verified[n]
	}
	var paid charges
	for i, one := range list {
		at := store.LogPosition{Origin: log, Index: one.Index, IngestedAt: one.IngestedAt}
		m.admitOrPostpone(&paid, &outcomes[i], at)
	}
	var effects effects
	err = m.processMissing(ctx, origin.Domain, list, outcomes, &effects)
	paid.settle(err)
	if err == nil {
		err = m.processMissingDeclarations(ctx, list, outcomes)
	}
	for i := range outcomes {
		if outcomes[i].State != store.Missing {
			resolved++
		}
	}
	effects.note(outcomes, &m.notices)
	m.carryOut(ctx, effects)
	return resolved, storeFailure("processing missing records", err)
}

// verifyMissing fetches bodies and verifies them. Those that there was no time to verify stay
// missing. The error is the context's.
func (m *Mirror) verifyMissing(
	ctx context.Context, origin protocol.Origin, want []wanted, logged []time.Time,
) ([]store.Outcome, error) {
	all := make([]found, len(want))
	if len(want) > 0 {
		bounded, cancel := context.WithTimeout(ctx, retryLogTime)
		m.gatherMissing(bounded, origin, want, all)
		cancel()
	}
	bounded, cancel := context.WithTimeout(ctx, retryLogTime)
	defer cancel()
	verified, err := m.verifySelected(bounded, origin.Domain, retryPatience*m.limits.VerifyTimeout, all, logged)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case errors.Is(err, context.DeadlineExceeded):
		late := store.Outcome{State: store.Missing, Reason: "there was no time to verify it"}
		return slices.Repeat([]store.Outcome{late}, len(want)), nil
	}
	return verified, err
}

// gatherMissing asks one peer after the other. Slow peers are then avoided for slowFor.
func (m *Mirror) gatherMissing(ctx context.Context, origin protocol.Origin, want []wanted, all []found) {
	home, _ := m.registry.Peer(origin.Domain)
	for _, p := range m.sources(home, origin) {
		if ctx.Err() != nil || lacking(all) == 0 {
			return
		}
		if m.slow.is(p.Domain, m.now()) {
			continue
		}
		m.askMissing(ctx, p, origin, want, all)
	}
}

func (m *Mirror) askMissing(ctx context.Context, p peers.Peer, origin protocol.Origin, want []wanted, all []found) {
	patience := m.limits.CallTimeout / sourcePatience
	bounded, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	before := lacking(all)
	portion := m.bodyPortions.of(p.Domain)
	var err error
	for start := 0; start < len(want) && err == nil; start += portion {
		end := min(start+portion, len(want))
		err = m.fetch(bounded, p, origin, want[start:end], all[start:end])
	}
	m.noteInvalid(err)
	timedOut := err != nil && bounded.Err() != nil && ctx.Err() == nil
	if timedOut && lacking(all) == before {
		m.slow.note(p.Domain, m.now().Add(slowFor))
		m.log.Warn("a peer is too slow, so it will not be asked for missing bodies for a while",
			"peer", p.Domain, "patience",
			patience, "pause", slowFor)
	}
}

// pauses are the peers, or the logs, that are left alone for a while. The zero value is ready.
type pauses struct {
	mu    sync.Mutex
	until map[string]time.Time // owned by mu; by the name of an admitted peer or a held log
}

func (s *pauses) is(domain string, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	until, slow := s.until[domain]
	if slow && !now.Before(until) {
		delete(s.until, domain)
	}
	return slow && now.Before(until)
}

func (s *pauses) note(domain string, until time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.until == nil {
		s.until = make(map[string]time.Time)
	}
	s.until[domain] = until
}

// processMissing stores the outcomes of one log's missing bodies. Of the kinds that depend on
// earlier records, dependants are stored last.
func (m *Mirror) processMissing(
	ctx context.Context, home string, list []store.MissingRecord, outcomes []store.Outcome, effects *effects,
) error {
	resolve := func(i int) error { return m.resolveMissing(ctx, &list[i], outcomes[i]) }
	var plain []int
	var pending []pendingRecord
	var indexes []int // indexes in list of the pending records
	for i := range list {
		one := &list[i]
		if one.Kind.Declared() {
			continue // see processMissingDeclarations
		}
		if !store.HomeLogOnly(one.Kind) {
			plain = append(plain, i)
			continue
		}
		indexes = append(indexes, i)
		pending = append(pending, pendingRecord{
			hash: one.Hash, kind: one.Kind, record: outcomes[i].Record, outcome: &outcomes[i], tries: one.Attempts,
			givenUp: outcomes[i].State == store.Missing && outcomes[i].Until.IsZero() &&
				one.Attempts+1 >= store.MissingAttempts,
			positions: []store.LogPosition{{Origin: one.Origin, Index: one.Index, IngestedAt: one.IngestedAt}},
		})
	}
	if err := inParallel(len(plain), func(n int) error { return resolve(plain[n]) }); err != nil || len(pending) == 0 {
		return err
	}
	release, err := m.homeLocks.lock(ctx, home)
	if err != nil {
		return err
	}
	defer release()
	records := m.newHomeRecords(home)
	if err := records.decide(ctx, pending); err != nil {
		return err
	}
	if err := inRanks(pending, func(n int) error { return resolve(indexes[n]) }); err != nil {
		return err
	}
	records.finish(pending, effects)
	return m.unblockAfterMissing(ctx, home, pending, effects)
}

// processMissingDeclarations checks and stores the declarations among one log's missing bodies, in
// log order.
func (m *Mirror) processMissingDeclarations(
	ctx context.Context, list []store.MissingRecord, outcomes []store.Outcome,
) error {
	for i := range list {
		one := &list[i]
		if !one.Kind.Declared() {
			continue
		}
		position := store.LogPosition{Origin: one.Origin, Index: one.Index, IngestedAt: one.IngestedAt}
		if _, err := m.checkDeclaration(ctx, &outcomes[i], nil, position); err != nil {
			return err
		}
		if err := m.resolveMissing(ctx, one, outcomes[i]); err != nil {
			return err
		}
	}
	return nil
}

// resolveMissing stores the outcome of one missing body, unless it was resolved meanwhile.
func (m *Mirror) resolveMissing(ctx context.Context, one *store.MissingRecord, outcome store.Outcome) error {
	next := m.now().Add(m.missingWait(one.Attempts + 1))
	if one.Postponed { // its attempts are not counted, so its waits do not grow
		next = m.now().Add(postponeSpread)
	}
	err := m.store.ResolveMissing(ctx, one.Origin, one.Index, outcome, next)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

// unblockAfterMissing unblocks the records that waited for the last missing issuer record of the
// home.
func (m *Mirror) unblockAfterMissing(
	ctx context.Context, home string, pending []pendingRecord, effects *effects,
) error {
	if !slices.ContainsFunc(pending, func(p pendingRecord) bool {
		return p.kind == protocol.KindIssuer && (p.outcome.State != store.Missing || p.givenUp)
	}) {
		return nil
	}
	left, err := m.store.MissingOf(ctx, home, protocol.KindIssuer, 1)
	if err == nil && len(left) == 0 {
		effects.unblock([]string{homeBlocker(home)})
	}
	return err
}
