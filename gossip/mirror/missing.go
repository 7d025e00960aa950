package mirror

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// sourcePatience is the part of Limits.CallTimeout in which one peer must return the missing
	// bodies of one log: one batch of them, of up to 16 KB each.
	sourcePatience = 4
	// slowFor is how long a peer that returns none in that time is not asked for missing bodies.
	slowFor = 10 * time.Minute
)

// RetryMissing asks again for missing bodies that are due, and repairs damaged records. It does a
// bounded amount of work. It returns how many were resolved and when to call it again: at once
// while more is due.
func (m *Mirror) RetryMissing(ctx context.Context) (done int, next time.Time, err error) {
	now := m.now()
	if err := m.repairDamaged(ctx); err != nil {
		return 0, now.Add(retryEvery), err
	}
	for _, p := range m.registry.Admitted() {
		m.learnHistory(ctx, p)
	}
	if err := m.correctWaits(ctx); err != nil {
		return 0, now.Add(retryEvery), err
	}
	release, err := m.lockRetries(ctx)
	if err != nil {
		return 0, now.Add(retryEvery), err
	}
	defer release()
	// The rounds go on while postponed bodies fit or shelved claims are due, and each begins with
	// those that could not be fetched.
	for began := time.Now(); ; {
		missing, err := m.store.MissingDue(ctx, m.now(), retryBatch, retryShare)
		if err != nil {
			return done, now.Add(retryEvery), storeFailure("reading what is missing", err)
		}
		missing = slices.DeleteFunc(missing, func(r store.MissingRecord) bool { return r.Postponed })
		found, missingErr := byLog(ctx, missingLogsAtOnce, byOrigin(missing), m.retryMissing)
		tried, admitted, err := m.retryPostponed(ctx)
		verified, more, shelfErr := m.retryShelved(ctx)
		done += found + admitted + verified
		err = cmp.Or(missingErr, err, shelfErr)
		if err != nil || (admitted == 0 && !more) || time.Since(began) > retryRound {
			return done, nextRetry(now, len(missing)+tried, err), err
		}
	}
}

func byOrigin(missing []store.MissingRecord) map[string][]store.MissingRecord {
	logs := make(map[string][]store.MissingRecord)
	for _, one := range missing {
		logs[one.Origin] = append(logs[one.Origin], one)
	}
	return logs
}

// retryMissing asks for the missing bodies of one log. Some may have arrived by another log
// meanwhile.
func (m *Mirror) retryMissing(ctx context.Context, log string, list []store.MissingRecord) (int, error) {
	return aroundBugs(m, list, missingKey, func(list []store.MissingRecord) (int, error) {
		return m.tryMissing(ctx, log, list)
	})
}

// tryMissing fetches missing bodies of one log together, and returns how many were resolved.
func (m *Mirror) tryMissing(ctx context.Context, log string, list []store.MissingRecord) (resolved int, err error) {
	outcomes, err := m.fetchMissing(ctx, log, list)
	for i := range outcomes {
		if outcomes[i].State != store.Missing {
			resolved++
		} else if list[i].Kind != protocol.KindClaim && list[i].Attempts+1 >= relayAttempts {
			m.unrelayed.Store(domainOf(log), true)
		}
	}
	if resolved > 0 {
		m.shelf.noteKey("", "") // the same peer may have the claims that had no room among the missing bodies
	}
	return resolved, err
}

// fetchMissing fetches and verifies missing bodies of one log, and stores and returns their outcomes.
func (m *Mirror) fetchMissing(ctx context.Context, log string, list []store.MissingRecord) ([]store.Outcome, error) {
	outcomes, err := m.fetchAgain(ctx, m.gatherMissing, log, list)
	if err != nil {
		return nil, err
	}
	return outcomes, m.storeMissing(ctx, log, list, outcomes)
}

// gatherer gets the wanted bodies of a log, as far as it can, and stores them in all.
type gatherer func(ctx context.Context, origin protocol.Origin, want []wanted, all []found)

// fetchAgain sorts missing bodies of one log, and fetches and verifies them.
func (m *Mirror) fetchAgain(
	ctx context.Context, gather gatherer, log string, list []store.MissingRecord,
) ([]store.Outcome, error) {
	origin, err := protocol.ParseOrigin(log)
	if err != nil {
		return nil, storeFailure("reading what is missing", err)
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
		return nil, err
	}
	verified, err := m.verifyMissing(ctx, gather, origin, want, m.missingLoggedAt(list, indexes))
	if err != nil {
		return nil, err
	}
	for n, i := range indexes {
		outcomes[i] = verified[n]
	}
	return outcomes, nil
}

// storeMissing decides on the bodies that fetchAgain has returned, and stores and updates their outcomes.
func (m *Mirror) storeMissing(ctx context.Context, log string, list []store.MissingRecord, outcomes []store.Outcome) error {
	var paid charges
	for i, one := range list {
		at := store.LogPosition{Origin: log, Index: one.Index, IngestedAt: one.IngestedAt}
		m.admitOrPostpone(&paid, &outcomes[i], at)
	}
	var effects effects
	err := m.processMissing(ctx, domainOf(log), list, outcomes, &effects)
	paid.settle(err)
	if err == nil {
		err = m.processMissingDeclarations(ctx, list, outcomes)
	}
	effects.note(outcomes, m)
	m.carryOut(ctx, effects)
	return storeFailure("processing missing records", err)
}

// verifyMissing fetches bodies and verifies them. Those that there was no time to verify stay
// missing. The error is the context's.
func (m *Mirror) verifyMissing(
	ctx context.Context, gather gatherer, origin protocol.Origin, want []wanted, logged []time.Time,
) ([]store.Outcome, error) {
	all := make([]found, len(want))
	if len(want) > 0 {
		bounded, cancel := context.WithTimeout(ctx, retryLogTime)
		gather(bounded, origin, want, all)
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
		count := lacking(all[start:end])
		began := time.Now()
		err = m.fetch(bounded, p, origin, want[start:end], all[start:end])
		if count == portion && lacking(all[start:end]) == 0 {
			m.bodyPortions.measure(p.Domain, count, count/bodiesAhead, time.Since(began), err)
		}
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

// processMissing stores the outcomes of one log's missing bodies, which are in log order.
func (m *Mirror) processMissing(
	ctx context.Context, home string, list []store.MissingRecord, outcomes []store.Outcome, effects *effects,
) error {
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
	if err := m.resolveMissing(ctx, list, outcomes, plain); err != nil || len(pending) == 0 {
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
	if err := m.resolveMissing(ctx, list, outcomes, indexes); err != nil {
		return err
	}
	records.finish(pending, effects)
	return m.unblockAfterMissing(ctx, home, pending, effects)
}

// processMissingDeclarations checks and stores the declarations among one log's missing bodies, in
// log order. As in a pull, detail codes and attachments share a commit, and any other has its own.
func (m *Mirror) processMissingDeclarations(
	ctx context.Context, list []store.MissingRecord, outcomes []store.Outcome,
) error {
	for _, part := range declaredParts(list) {
		accepted := make(map[string][]protocol.Record) // by the ID of an assertion
		for _, i := range part {
			one, outcome := &list[i], &outcomes[i]
			id := assertionOf(outcome.Record)
			position := store.LogPosition{Origin: one.Origin, Index: one.Index, IngestedAt: one.IngestedAt}
			if _, err := m.checkDeclaration(ctx, outcome, accepted[id], position); err != nil {
				return err
			}
			if id != "" && outcome.State == store.Held {
				accepted[id] = append(accepted[id], outcome.Record)
			}
		}
		if err := m.resolveMissing(ctx, list, outcomes, part); err != nil {
			return err
		}
	}
	return nil
}

// declaredParts returns the indexes of the declarations in a list, grouped by the commit that they share.
func declaredParts(list []store.MissingRecord) (parts [][]int) {
	lastShares := false
	for i, one := range list {
		if !one.Kind.Declared() {
			continue
		}
		shares := one.Kind == protocol.KindDetailCode || one.Kind == protocol.KindAttachment
		if !shares || !lastShares {
			parts = append(parts, nil)
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], i)
		lastShares = shares
	}
	return parts
}

// resolveMissing stores the outcomes with these indexes in list, unless they were resolved meanwhile.
func (m *Mirror) resolveMissing(
	ctx context.Context, list []store.MissingRecord, outcomes []store.Outcome, indexes []int,
) error {
	now := m.now()
	for part := range slices.Chunk(indexes, batchBodies) {
		chosen := make([]store.Outcome, len(part))
		nextTries := make([]time.Time, len(part))
		for n, i := range part {
			chosen[n] = outcomes[i]
			chosen[n].Index = list[i].Index
			nextTries[n] = now.Add(m.missingWait(list[i].Attempts + 1))
			if list[i].Postponed { // its attempts are not counted, so its waits do not grow
				nextTries[n] = now.Add(postponedRetry)
			}
		}
		if _, err := m.store.ResolveAll(ctx, list[0].Origin, chosen, nextTries); err != nil {
			return err
		}
	}
	return nil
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
