package mirror

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

// batch is a range of appended entries whose records are verified together.
type batch struct {
	start    uint64
	end      uint64 // as it was planned, even if the batch has been shortened since
	entries  []protocol.Entry
	outcomes []store.Outcome
	err      error // ends the pull, once the entries that the batch still has are processed

	want   []wanted // the bodies that were not held
	bodies []found  // what has arrived of each
}

// process verifies the records of all entries that are not processed yet, those of the mirror as it
// was and those that grown announces, and processes them in order. Several batches are fetched at
// once, as far as tokens allow, and verified one after the other. It returns when grown is closed
// and all is processed, after startBatchesFor, or at the first error.
func (p *activePull) process(ctx context.Context, grown <-chan uint64) error {
	more := 0
	if p.m.bodyPortions.of(p.remote.peer.Domain) > 1 { // else one record fills the link
		more = p.m.takeExtra(bodiesAhead - 1)
	}
	defer p.m.giveExtra(more)
	ctx, cancel := context.WithCancel(ctx)
	var wait sync.WaitGroup
	defer wait.Wait()
	defer cancel()
	ahead := make(chan chan batch, more) // each receives one batch; in log order
	wait.Go(func() {
		defer close(ahead)
		p.startBatches(ctx, grown, ahead, &wait)
	})
	var effects effects
	var failed error
	for next := range ahead {
		done := <-next
		failed = p.finishBatch(ctx, &done, &effects)
		if contain.IsBug(failed) {
			failed = p.approachBug(ctx, done.start+uint64(len(done.entries)), done.end, failed, &effects)
		}
		if failed != nil {
			break
		}
	}
	p.m.carryOut(ctx, effects) // also for what was processed before an error
	cancel()
	for next := range ahead {
		unused := <-next
		p.keepSpare(unused.want, unused.bodies)
	}
	return failed
}

// finishBatch processes a batch, and returns the error that ends the pull. Afterwards the batch has only
// the entries that were processed.
func (p *activePull) finishBatch(ctx context.Context, b *batch, effects *effects) error {
	err := p.processParts(ctx, b, effects)
	p.charge(b)
	effects.note(b.outcomes, p.m)
	return cmp.Or(err, b.err)
}

// startBatches starts batches, as far as ahead has room.
func (p *activePull) startBatches(
	ctx context.Context, grown <-chan uint64, ahead chan<- chan batch, wait *sync.WaitGroup,
) {
	next, size := p.status.Processed, p.status.Size
	began := time.Now()
	for {
		for next < size {
			if time.Since(began) > startBatchesFor {
				return
			}
			result := make(chan batch, 1)
			select {
			case ahead <- result:
			case <-ctx.Done():
				return
			}
			portion := uint64(p.m.bodyPortions.of(p.remote.peer.Domain))
			start, end := next, min(next+portion, size)
			wait.Go(func() {
				result <- p.newBatch(ctx, start, end)
			})
			next = end
		}
		select {
		case more, ok := <-grown:
			if !ok {
				return
			}
			size = more
		case <-ctx.Done():
			return
		}
	}
}

// takeExtra takes up to n tokens for batches beyond the first, without waiting.
func (m *Mirror) takeExtra(n int) (taken int) {
	for range n {
		select {
		case m.extra <- struct{}{}:
			taken++
		default:
			return taken
		}
	}
	return taken
}

func (m *Mirror) giveExtra(n int) {
	for range n {
		<-m.extra
	}
}

// newBatch reads the entries from start to end, and finds their outcomes. For kinds that depend on earlier
// records they are provisional; see homeRecords.
func (p *activePull) newBatch(ctx context.Context, start, end uint64) batch {
	entries, err := p.m.store.Entries(ctx, p.name, start, end)
	if err == nil && uint64(len(entries)) != end-start {
		err = errors.New("there are fewer than the mirror's size says")
	}
	if err != nil {
		return batch{start: start, end: end, err: storeFailure("reading entries", err)}
	}
	b := batch{start: start, end: end, entries: entries, outcomes: make([]store.Outcome, len(entries))}
	b.err = contain.Call(nil, func() error { return p.fetchAndVerify(ctx, &b) })
	if contain.IsBug(b.err) {
		b.shorten(0)
	}
	return b
}

// fetchAndVerify fetches and verifies the bodies of a batch that are not held. After an error, the
// batch has only those of its first entries that are ready to be processed.
func (p *activePull) fetchAndVerify(ctx context.Context, b *batch) error {
	want, indexes, err := p.m.lacks(ctx, p.origin.Domain, b.start, b.entries, b.outcomes)
	if err != nil {
		b.shorten(0)
		return err
	}
	b.want = want
	ready, interrupted := p.firstGap(b, indexes, p.fetchBodies(ctx, b))
	if ready < len(want) {
		b.shorten(indexes[ready])
	}
	if err = p.verifyBatch(ctx, b, b.bodies[:ready], indexes[:ready]); err != nil {
		ready = 0
		b.shorten(0)
	}
	p.keepSpare(want[ready:], b.bodies[ready:])
	return cmp.Or(interrupted, err)
}

// shorten drops all but the first n entries.
func (b *batch) shorten(n int) { b.entries, b.outcomes = b.entries[:n], b.outcomes[:n] }

// fetchBodies gathers the bodies that a batch wants, and measures the peer's pace.
func (p *activePull) fetchBodies(ctx context.Context, b *batch) (err error) {
	peer := p.remote.peer
	b.bodies = p.tailBodies(b.want)
	p.takeSpare(b.want, b.bodies)
	fetchesAll := lacking(b.bodies) == len(b.want)
	before := p.fetched.Load()
	began := time.Now()
	if lacking(b.bodies) > 0 {
		err = p.m.gather(ctx, p.m.sources(peer, p.origin), &p.bad, p.origin, b.want, b.bodies)
	}
	count := len(b.entries)
	share := min(count, int(p.fetched.Add(int64(count))-before)/bodiesAhead)
	failure := p.bad.of(peer.Domain)
	if atHome := p.bad.of(p.origin.Domain); failure == nil && errors.Is(atHome, peers.ErrSlow) {
		failure = atHome // the log's own node has to stand in for this peer, so the portion must suit it
	}
	if ctx.Err() == nil && (fetchesAll || failure != nil) {
		p.m.bodyPortions.measure(peer.Domain, count, share, time.Since(began), failure)
	}
	return err
}

// verifyBatch verifies bodies, and sets the outcomes that have those indexes in the batch.
func (p *activePull) verifyBatch(ctx context.Context, b *batch, all []found, indexes []int) error {
	if len(all) == 0 {
		return nil
	}
	select {
	case p.lock <- struct{}{}:
		defer func() { <-p.lock }()
	case <-ctx.Done():
		return ctx.Err()
	}
	verified, err := p.m.verifySelected(ctx, p.origin.Domain, p.m.limits.VerifyTimeout, all, p.loggedAtEach(b, indexes))
	if err != nil {
		return err
	}
	for n, i := range indexes {
		verified[n].Index = b.start + uint64(i)
		b.outcomes[i] = verified[n]
	}
	return nil
}

// lacks sets the outcomes of entries whose records are held, erased, left out or of an unknown
// kind. owner is the domain of their log. It returns the others as wanted, with their indexes in
// outcomes. A quarantined body is wanted again by each log that names it, since it may verify by now.
func (m *Mirror) lacks(
	ctx context.Context, owner string, start uint64, entries []protocol.Entry, outcomes []store.Outcome,
) ([]wanted, []int, error) {
	hashes := make([][32]byte, len(entries))
	for i := range entries {
		hashes[i] = entries[i].Record
	}
	have, err := m.store.Have(ctx, hashes)
	if err != nil {
		return nil, nil, storeFailure("looking for records", err)
	}
	want, indexes := make([]wanted, 0, len(entries)), make([]int, 0, len(entries))
	asked := make(map[[32]byte]bool, len(entries)) // a log may name a record twice; fetch it once
	for i, entry := range entries {
		outcomes[i].Index = start + uint64(i)
		switch {
		case !entry.Kind.Known():
			outcomes[i].State = store.Skipped
		case have[i] == store.Held || have[i] == store.Erased:
			outcomes[i].State = have[i]
		case m.leavesOut(owner, entry):
			outcomes[i].State = store.Skipped
		case asked[entry.Record]:
			outcomes[i].State = store.Missing // RetryMissing sets the final state
			outcomes[i].Reason = "logged twice"
		default:
			asked[entry.Record] = true
			want = append(want, wanted{hash: entry.Record, kind: entry.Kind})
			indexes = append(indexes, i)
		}
	}
	return want, indexes, nil
}

// charge complains of a batch's refused records, and reduces their origin's budget.
func (p *activePull) charge(b *batch) {
	refused, issuer, last := 0, -1, -1
	for i := range b.outcomes {
		if b.outcomes[i].State != store.Refused {
			continue
		}
		refused++
		if b.entries[i].Kind == protocol.KindIssuer {
			issuer, last = i, -1
		} else {
			last = i
		}
	}
	if refused == 0 {
		return
	}
	for _, i := range []int{issuer, last} {
		if i >= 0 {
			p.m.noteRefused(p.origin.Domain, b.outcomes[i].Index, b.entries[i].Kind, &b.outcomes[i])
		}
	}
	if !p.unlimited {
		daily := p.m.dailyLimitAt(p.name, b.start, b.entries[0].IngestedAt)
		p.m.budgets.charge(p.name, refusedCost*refused, p.m.now(), daily)
	}
}

// processParts stores the outcomes of a batch, with one commit for each of its parts. After an error, the
// batch has only the entries that were stored.
func (p *activePull) processParts(ctx context.Context, b *batch, effects *effects) error {
	for _, part := range b.split() {
		var paid charges
		err := contain.Call(nil, func() error { return p.processBatch(ctx, &part, &paid, effects) })
		paid.settle(err)
		if err != nil {
			b.shorten(int(part.start - b.start))
			return err
		}
	}
	return nil
}

// processBatch stores the outcomes of a batch. Records that depend on earlier ones are verified
// now, under the home's lock.
func (p *activePull) processBatch(ctx context.Context, b *batch, paid *charges, effects *effects) (err error) {
	for i := range b.outcomes {
		if !b.entries[i].Kind.Declared() { // a declaration is charged once it has passed its rule
			p.m.admitOrPostpone(paid, &b.outcomes[i], p.positionIn(b, i))
		}
	}
	m, pending := p.m, p.pendingRecords(b)
	var unblocked []string
	if len(pending) > 0 {
		release, err := m.homeLocks.lock(ctx, p.origin.Domain)
		if err != nil {
			return err
		}
		defer release()
		records := m.newHomeRecords(p.origin.Domain)
		if err := records.decide(ctx, pending); err != nil {
			return err
		}
		unblocked = records.unblocked
	}
	if err := p.checkDeclarations(ctx, b, paid); err != nil {
		return err
	}
	if err := m.applyErasures(ctx, b.outcomes); err != nil {
		return err
	}
	if p.adopts {
		err = p.adopt(ctx, b)
	} else {
		err = m.store.Process(ctx, p.name, b.start, b.outcomes)
	}
	if err != nil {
		return storeFailure("processing records", err)
	}
	effects.unblock(unblocked)
	return nil
}

// positionIn returns the log position of a batch's i-th entry.
func (p *activePull) positionIn(b *batch, i int) store.LogPosition {
	return store.LogPosition{Origin: p.name, Index: b.start + uint64(i), IngestedAt: b.entries[i].IngestedAt}
}

// pendingRecords returns the records of a batch that depend on earlier ones.
func (p *activePull) pendingRecords(b *batch) (list []pendingRecord) {
	for i := range b.entries {
		e, o := &b.entries[i], &b.outcomes[i]
		if store.HomeLogOnly(e.Kind) {
			list = append(list, pendingRecord{
				hash: e.Record, kind: e.Kind, record: o.Record, outcome: o,
				positions: []store.LogPosition{{Origin: p.name, Index: o.Index, IngestedAt: e.IngestedAt}},
			})
		}
	}
	return list
}
