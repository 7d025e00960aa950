package mirror

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

const (
	maxQuarantineWait = 6 * time.Hour
	maxMissingWait    = 24 * time.Hour
	// retryEvery is when Retry and RetryMissing ask to be called again if nothing more is due.
	retryEvery = store.QuickRetry
	// retryBatch bounds the quarantined records of one Retry, and the missing bodies of one
	// RetryMissing. retryShare bounds those of one log, so that no log delays the others.
	retryBatch, retryShare = 1_024, 32
	// quarantineLogsAtOnce and missingLogsAtOnce are how many logs are worked on in parallel.
	// Together they are fewer than maxVerifying, so that pulls go on.
	quarantineLogsAtOnce, missingLogsAtOnce = 3, 2
	// retryLogTime bounds the work on one log's share, without writing the outcomes, and retryRound
	// the work on all. Logs that were left out are first in the next round.
	retryLogTime, retryRound = 20 * time.Second, time.Minute
	// observedPage is how many records of one key are read at once. Each takes up to 16 KB.
	observedPage = 256
)

// Retry verifies quarantined records again that are due, and applies erasure notices. It does a
// bounded amount of work. It returns how many records left quarantine and when to call it again: at
// once while more is due.
func (m *Mirror) Retry(ctx context.Context) (done int, next time.Time, err error) {
	now := m.now()
	if err := m.sweep(ctx); err != nil {
		return 0, now.Add(retryEvery), storeFailure("carrying out erasure notices", err)
	}
	if err := errors.Join(m.correctWaits(ctx), m.reconsider(ctx)); err != nil {
		return 0, now.Add(retryEvery), err
	}
	waiting, err := m.store.QuarantineDue(ctx, now, retryBatch, retryShare)
	if err != nil {
		return 0, now.Add(retryEvery), storeFailure("reading the quarantine", err)
	}
	m.checkResolverFor(ctx, waiting)
	logs := make(map[string][]store.QuarantinedRecord)
	for _, one := range waiting {
		logs[one.Origin] = append(logs[one.Origin], one)
	}
	done, err = byLog(ctx, quarantineLogsAtOnce, logs, m.retryQuarantined)
	return done, nextRetry(now, len(waiting), err), err
}

// nextRetry returns when to look again after a look at so many records.
func nextRetry(now time.Time, looked int, err error) time.Time {
	if err != nil || looked < retryShare {
		return now.Add(retryEvery)
	}
	return now
}

// byLog works on the records of several logs in parallel, so that one slow log delays no others.
// After retryRound it begins no more. It returns the first error.
func byLog[T any](
	ctx context.Context, atOnce int, logs map[string][]T,
	work func(ctx context.Context, log string, list []T) (done int, err error),
) (int, error) {
	names := slices.Collect(maps.Keys(logs))
	var done atomic.Int64
	round := time.Now()
	err := inParallelBy(atOnce, len(names), func(i int) error {
		if time.Since(round) > retryRound {
			return nil
		}
		n, err := work(ctx, names[i], logs[names[i]])
		done.Add(int64(n))
		return err
	})
	return int(done.Load()), err
}

// Observed verifies the quarantined records under a key again, due or not. It is called when a new
// observation of the key arrives, from a peer or this node's own discovery. Records without enough
// observers stay.
func (m *Mirror) Observed(ctx context.Context, domain, fingerprint string) error {
	return m.releaseKey(ctx, m.newQuorum(), domain, fingerprint)
}

// releaseKey is Observed with the caller's quorum.
func (m *Mirror) releaseKey(ctx context.Context, quorum *quorumFinder, domain, fingerprint string) error {
	m.shelf.noteKey(domain, fingerprint)
	for after := ([32]byte{}); ; {
		waiting, err := m.store.QuarantinedBy(ctx, domain, fingerprint, after, observedPage)
		if err != nil {
			return storeFailure("reading the quarantine", err)
		}
		_, err = aroundBugs(m, waiting, quarantinedKey, func(list []store.QuarantinedRecord) (int, error) {
			return 0, m.releaseObserved(ctx, quorum, list)
		})
		if err != nil || len(waiting) < observedPage {
			return err
		}
		after = waiting[len(waiting)-1].Hash
	}
}

// releaseObserved releases the quarantined records whose keys a quorum vouches for.
func (m *Mirror) releaseObserved(ctx context.Context, quorum *quorumFinder, waiting []store.QuarantinedRecord) error {
	var out []store.QuarantinedRecord
	var outcomes []store.Outcome
	for i := range waiting {
		record, err := protocol.ParseRecord(waiting[i].Kind, waiting[i].Raw)
		if err != nil {
			continue // Retry reports it
		}
		if _, err := signerOf(record); err != nil {
			continue // not signed with a domain's key
		}
		logged := m.loggedAt(waiting[i].Positions...)
		verdict, observers, err := quorum.verify(ctx, record, logged)
		if err != nil {
			return err
		}
		if observers == nil {
			continue // another record of the key may be covered
		}
		// else it is ahead of the clock
		if o := m.observedOutcome(record, logged, verdict, observers); o.State != store.Quarantined {
			out = append(out, waiting[i])
			outcomes = append(outcomes, o)
		}
	}
	var notAnswered []*store.Outcome
	for i := range out {
		if out[i].Code == "" { // there was no verdict
			notAnswered = append(notAnswered, &outcomes[i])
		}
	}
	quorum.lookAgain(ctx, notAnswered)
	return m.processQuarantined(ctx, out, outcomes)
}

// retryQuarantined verifies the quarantined records of one log again. If a home's key is found
// again, other records that wait for the same key are verified too, due or not.
func (m *Mirror) retryQuarantined(
	ctx context.Context, log string, list []store.QuarantinedRecord,
) (released int, err error) {
	home := domainOf(log)
	outcomes, err := m.verifyQuarantined(ctx, home, list)
	if err != nil {
		return 0, err
	}
	found := make(map[signedKey]bool)
	for i := range outcomes {
		if outcomes[i].State == store.Quarantined {
			continue
		}
		released++
		if s, ok := outcomes[i].Record.(protocol.Statement); ok && store.HomeLogOnly(s.Kind()) &&
			outcomes[i].State == store.Held {
			domain, fingerprint := s.Signer()
			found[signedKey{domain, fingerprint}] = true
		}
	}
	for key := range found {
		more, err := m.retryKey(ctx, home, key)
		if err != nil {
			return released, err
		}
		released += more
	}
	return released, nil
}

// retryKey verifies one page of the issuers' records that wait for a home's key.
func (m *Mirror) retryKey(ctx context.Context, home string, key signedKey) (released int, err error) {
	page, err := m.store.QuarantinedBy(ctx, key.domain, key.fingerprint, [32]byte{}, observedPage)
	if err != nil {
		return 0, storeFailure("reading the quarantine", err)
	}
	page = slices.DeleteFunc(page, func(q store.QuarantinedRecord) bool { return !store.HomeLogOnly(q.Kind) })
	if len(page) == 0 {
		return 0, nil
	}
	outcomes, err := m.verifyQuarantined(ctx, home, page)
	for i := range outcomes {
		if outcomes[i].State != store.Quarantined {
			released++
		}
	}
	return released, err
}

// verifyQuarantined verifies quarantined records again, and stores and returns the outcomes. owner is the
// domain of the node that logged them. A record that sets off a bug has no outcome.
func (m *Mirror) verifyQuarantined(
	ctx context.Context, owner string, list []store.QuarantinedRecord,
) (outcomes []store.Outcome, err error) {
	_, err = aroundBugs(m, list, quarantinedKey, func(list []store.QuarantinedRecord) (int, error) {
		more, err := m.tryQuarantined(ctx, owner, list)
		if err == nil {
			outcomes = append(outcomes, more...)
		}
		return 0, err
	})
	return outcomes, err
}

// tryQuarantined verifies quarantined records together, and stores and returns an outcome for each.
func (m *Mirror) tryQuarantined(
	ctx context.Context, owner string, list []store.QuarantinedRecord,
) (outcomes []store.Outcome, err error) {
	records, logged := make([]protocol.Record, len(list)), make([]time.Time, len(list))
	for i := range list {
		logged[i] = m.loggedAt(list[i].Positions...)
		if records[i], err = protocol.ParseRecord(list[i].Kind, list[i].Raw); err != nil {
			return nil, storeFailure("reading the quarantine", err)
		}
	}
	bounded, cancel := context.WithTimeout(ctx, retryLogTime)
	defer cancel()
	outcomes, err = m.verifyRecords(bounded, owner, retryPatience*m.limits.VerifyTimeout, records, logged)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case errors.Is(err, context.DeadlineExceeded): // they wait longer
		outcomes = make([]store.Outcome, len(list))
		for i := range outcomes {
			outcomes[i] = store.Outcome{State: store.Quarantined, Record: records[i]}
		}
	case err != nil:
		return nil, err
	}
	return outcomes, m.processQuarantined(ctx, list, outcomes)
}

// processQuarantined stores the outcomes of quarantined records: released, refused for good, or
// postponed.
func (m *Mirror) processQuarantined(
	ctx context.Context, waiting []store.QuarantinedRecord, outcomes []store.Outcome,
) error {
	paid := m.admitQuarantined(waiting, outcomes)
	var plain, declared []int
	var quarantined []quarantinedOutcome
	for i := range waiting {
		switch kind := waiting[i].Kind; {
		case store.HomeLogOnly(kind):
			quarantined = append(quarantined, quarantinedOutcome{&waiting[i], &outcomes[i]})
		case kind.Declared():
			declared = append(declared, i)
		default:
			plain = append(plain, i)
		}
	}
	var effects effects
	err := inParallel(len(plain), func(n int) error {
		q := &waiting[plain[n]]
		return m.processOne(ctx, q.Hash, q.Attempts, &outcomes[plain[n]], "")
	})
	if err == nil {
		err = m.processHomeLogOnly(ctx, quarantined, &effects)
	}
	for _, i := range declared {
		q, node := &waiting[i], ""
		if err == nil {
			node, err = m.checkDeclaration(ctx, &outcomes[i], nil, q.Positions...)
		}
		if err == nil {
			err = m.processOne(ctx, q.Hash, q.Attempts, &outcomes[i], node)
		}
		if err != nil {
			outcomes[i].State = store.Quarantined // it was not stored, so it has no effects
		}
	}
	paid.settle(err)
	effects.note(outcomes, m)
	m.carryOut(ctx, effects)
	return storeFailure("processing quarantined records", err)
}

// processOne stores the outcome of one quarantined record. home is set for kinds that count only in
// the log of the issuer's home: positions in other logs are then ignored.
func (m *Mirror) processOne(
	ctx context.Context, hash [32]byte, attempts int, o *store.Outcome, home string,
) (err error) {
	if claim, isClaim := o.Record.(*protocol.Claim); isClaim && o.State != store.Quarantined {
		m.shelf.noteKey(claim.Host(), claim.KeyFingerprint)
	}
	switch o.State {
	case store.Quarantined:
		err = m.store.Postpone(ctx, hash, m.nextAttempt(ctx, hash, attempts+1, o.Unanswered), o.Wants)
	case store.Held:
		err = m.store.Release(ctx, hash, home, o.Provenance, o.Replaces...)
	case store.Skipped:
		err = m.store.SkipQuarantined(ctx, hash, *o)
	default:
		err = m.store.Reject(ctx, hash, o.Code, o.Reason)
	}
	if errors.Is(err, store.ErrNotFound) {
		return nil // released meanwhile
	}
	return err
}
