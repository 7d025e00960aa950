package gossip

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/gossip/planner"
	"mirnode/internal/base/contain"
	"mirnode/store"
)

// Intervals of periodic work. Each varies at random by up to a fifth.
const (
	exchangeEvery   = 5 * time.Minute // descriptors that peers hold
	forksEvery      = time.Minute     // fork proofs that peers hold
	cosignEvery     = 6 * time.Second // slightly more than the mirror's own minimum
	joinMax         = 5 * time.Minute // maximum pause between two attempts to join a peer
	dueEvery        = 15 * time.Second
	flushEvery      = 30 * time.Second
	retryMin        = time.Second // between two looks at quarantined and missing records
	retryMax        = time.Minute
	firstExchange   = 2 * time.Second
	forkTimeout     = 30 * time.Second
	flushTimeout    = 5 * time.Second
	confirmPause    = time.Second
	unheldEvery     = 2 * time.Second
	clockEvery      = 2 * time.Second
	readClocksEvery = 30 * time.Second // of named peers that are not admitted
	earlierEvery    = time.Hour        // recovery of earlier logs, once it is complete
	earlierSoon     = 5 * time.Second  // before that
	// wait for named peers that were not found yet, before others confirm the local log
	seekPatience = 10 * time.Second
	seekPause    = 50 * time.Millisecond
)

// Run connects the node with its peers until ctx ends. It then stops all that it started, and
// returns. It must be called once. The error is that of closing memberlist.
func (f *Federation) Run(ctx context.Context) error {
	f.running.Store(true)
	var running sync.WaitGroup
	d := f.newDriver()
	running.Go(func() { d.run(ctx) })
	loops := []func(context.Context){
		f.keepRegistry, f.keepExchange, f.keepRetrying, f.keepMissing, f.keepForks, f.keepFlushing, f.watchClock,
		f.keepPast, f.keepJudging, f.keepReports, f.keepMerging, f.keepClosures,
	}
	if f.o.OnlyReads == nil {
		loops = append(loops,
			f.keepSelf, f.keepObserved, f.keepCosignatures, f.keepConfirming, f.keepChannel, f.keepJoining, f.keepEarlier)
	}
	for _, loop := range loops {
		running.Go(func() { loop(ctx) })
	}
	<-ctx.Done()
	running.Wait()
	f.workers.Wait()
	f.registry.Wait()
	f.o.Outside.CloseIdleConnections()
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTimeout)
	defer cancel()
	f.saveCoverage(last)
	if f.isConfirmed() {
		if err := f.mirror.RecordStop(last); err != nil {
			f.log.Debug("the clean stop cannot be recorded, so the next start waits for the peers", "error", err)
		}
	}
	if err := f.registry.Flush(last); err != nil {
		f.log.Warn("the state of the peers could not be stored", "error", err)
	}
	return f.Close()
}

// jitter varies a duration at random by up to a fifth, so that nodes do not act in step.
func jitter(d time.Duration) time.Duration {
	return d - d/5 + rand.N(2*d/5+1) //nolint:gosec // jitter is no secret
}

// sleep waits for d, or until wake receives. It reports whether ctx is still active.
func sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	timer := time.NewTimer(max(d, 0))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-wake:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// keepSelf renews this node's descriptor.
func (f *Federation) keepSelf(ctx context.Context) {
	for {
		changed, next, err := f.self.Ensure(ctx)
		if c := f.channel.Load(); changed && c != nil {
			c.renamed()
		}
		wake := f.confirmed
		switch {
		case err == nil:
			wake = nil
		case !errors.Is(err, errNotConfirmed) && ctx.Err() == nil:
			wake = nil
			f.log.Warn("renewing this node's descriptor", "error", err)
			next = f.o.Now().Add(retryMax)
		}
		if !sleep(ctx, next.Sub(f.o.Now()), wake) {
			return
		}
	}
}

// keepRegistry reads peers' descriptors when they are due. Timers stand still while a machine sleeps,
// so it also looks at the clock regularly.
func (f *Federation) keepRegistry(ctx context.Context) {
	for {
		next := f.registry.Refresh(ctx)
		if !sleep(ctx, min(next.Sub(f.o.Now()), dueEvery), f.registry.Woken()) {
			return
		}
	}
}

// keepExchange asks peers for the descriptors that they hold.
func (f *Federation) keepExchange(ctx context.Context) {
	wait := firstExchange
	for sleep(ctx, jitter(wait), nil) {
		f.registry.Exchange(ctx, f.client)
		if len(f.registry.Admitted()) > 0 {
			wait = exchangeEvery
		}
	}
}

// keepRetrying verifies quarantined records again, and keepMissing looks for missing bodies. They
// are separate, since one waits for the records' domains and the other for peers.
func (f *Federation) keepRetrying(ctx context.Context) { f.keepLooking(ctx, f.mirror.Retry) }
func (f *Federation) keepMissing(ctx context.Context)  { f.keepLooking(ctx, f.retryMissing) }

// retryMissing asks for missing bodies, unless no peer answers. The node's own outage would otherwise use up
// their attempts, and make it wait for up to a day after the repair.
func (f *Federation) retryMissing(ctx context.Context) (done int, next time.Time, _ error) {
	if f.isolated.Load() {
		return 0, f.o.Now().Add(judgeEvery), nil
	}
	return f.mirror.RetryMissing(ctx)
}

func (f *Federation) keepLooking(ctx context.Context, look func(context.Context) (int, time.Time, error)) {
	wait := retryMin
	for sleep(ctx, jitter(wait), nil) {
		_, next, err := look(ctx)
		if err != nil && ctx.Err() == nil {
			f.log.Debug("waiting records could not be processed", "error", err)
		}
		wait = min(max(next.Sub(f.o.Now()), retryMin), retryMax)
		if err != nil || next.IsZero() {
			wait = retryMax / 4
		}
	}
}

// keepObserved verifies the quarantined records again whose keys this node's own observer logged.
func (f *Federation) keepObserved(ctx context.Context) {
	for {
		select {
		case key := <-f.observed:
			if err := f.mirror.Observed(ctx, key[0], key[1]); err != nil && ctx.Err() == nil {
				f.log.Warn("quarantined records could not be verified", "domain", key[0], "error", err)
			}
		case <-ctx.Done():
			return
		}
	}
}

// keepForks asks the peers in turn for fork proofs. One at a time is enough, because polls also
// show which logs a peer has frozen, and every node passes a proof on.
func (f *Federation) keepForks(ctx context.Context) {
	first := rand.IntN(planner.MaxPeers) //nolint:gosec // so that not all nodes ask the same peer
	for turn := first; sleep(ctx, jitter(forksEvery), nil); turn++ {
		admitted := f.registry.Admitted()
		if len(admitted) == 0 {
			continue
		}
		p := admitted[turn%len(admitted)]
		bounded, cancel := context.WithTimeout(ctx, forkTimeout)
		_, err := contain.Value(f.log, func() (int, error) { return f.mirror.LearnForks(bounded, p) })
		cancel()
		if err != nil {
			f.log.Debug("fork proofs cannot be read", "peer", p.Domain, "error", err)
		}
	}
}

// keepMerging fetches the records in the other branches of frozen logs.
func (f *Federation) keepMerging(ctx context.Context) {
	for sleep(ctx, jitter(retryMin), nil) {
		if err := f.mirror.MergeForks(ctx); err != nil && ctx.Err() == nil {
			f.log.Debug("a branch of a frozen log cannot be read", "error", err)
		}
	}
}

// keepEarlier recovers this node's earlier logs from peers.
func (f *Federation) keepEarlier(ctx context.Context) {
	if f.o.Origin.Epoch == 1 || !f.seek(ctx) {
		return
	}
	for wait := earlierSoon; ; wait = min(2*wait, earlierEvery) {
		err := f.mirror.RecoverEarlier(ctx)
		if err == nil {
			wait = earlierEvery
		} else if ctx.Err() == nil {
			f.log.Debug("an earlier log is not complete yet", "error", err)
		}
		if !sleep(ctx, jitter(wait), nil) {
			return
		}
	}
}

// keepCosignatures collects cosignatures of the local log.
func (f *Federation) keepCosignatures(ctx context.Context) {
	for sleep(ctx, jitter(cosignEvery), nil) {
		if _, err := f.mirror.CollectCosignatures(ctx); err != nil && ctx.Err() == nil {
			f.log.Debug("no cosignatures", "error", err)
		}
	}
}

func (f *Federation) keepFlushing(ctx context.Context) {
	for sleep(ctx, jitter(flushEvery), nil) {
		if err := f.registry.Flush(ctx); err != nil && ctx.Err() == nil {
			f.log.Warn("the state of the peers could not be stored", "error", err)
		}
	}
}

// keepConfirming lets the local log take entries once the required peers have confirmed its end, or
// if there are none. It does so again whenever this node turns out to have signed more than the log
// holds.
func (f *Federation) keepConfirming(ctx context.Context) {
	named := slices.DeleteFunc(slices.Clone(f.o.Peers.Domains),
		func(domain string) bool { return domain == f.o.Origin.Domain })
	alone := f.o.StartAlone || len(named) == 0 && len(f.o.Peers.Addresses) == 0 && len(f.registry.Admitted()) == 0
	answer, once, since := "", sync.Once{}, f.o.Now()
	if !alone && !f.seek(ctx) {
		return
	}
	for {
		err := f.mirror.Confirm(ctx, f.o.Origin, alone || f.leftAlone())
		if err == nil {
			f.log.Info("the local log is open", "origin", f.o.Origin.String())
			once.Do(func() { close(f.confirmed) })
			for f.o.Store.Unheld() == nil {
				if !sleep(ctx, jitter(unheldEvery), nil) {
					return
				}
			}
			answer = ""
			continue
		}
		if text := err.Error(); text != answer && ctx.Err() == nil {
			f.explainWait(err, named, since)
			answer = text
		}
		if !sleep(ctx, jitter(confirmPause), f.confirmNow) {
			return
		}
	}
}

// leftAlone reports whether the operator has removed the last peer, and the log holds everything that
// this machine has signed.
func (f *Federation) leftAlone() bool {
	return f.o.Store.Unbroken() && len(f.registry.Named()) == 0 && len(f.registry.Admitted()) == 0
}

// explainWait says for whom the local log waits, in the log and in the store's errors.
func (f *Federation) explainWait(err error, named []string, since time.Time) {
	if brief, ok := errors.AsType[*store.StoppedError](err); ok && errors.Is(brief.Kind, mirror.ErrUnconfirmed) {
		f.o.Store.Await(brief.Why, "") // after a clean stop, the operator has nothing to do
		return
	}
	why := fmt.Sprintf("since %s %v", since.UTC().Format(time.RFC3339), err)
	missing := slices.DeleteFunc(slices.Clone(named), func(domain string) bool {
		_, found := f.registry.Peer(domain)
		return found
	})
	if len(missing) > 0 {
		why += "; not found: " + strings.Join(missing, ", ")
	}
	if !errors.Is(err, mirror.ErrUnconfirmed) || f.o.Store.Unheld() != nil { // the store has words of its own
		f.log.Warn("the local log is not accepting entries yet", "error", why)
		return
	}
	const do = "The node resumes automatically when they answer. Remove peers that are permanently gone with " +
		"`mir admin peer remove`. If the node's data was neither lost nor restored, start it once with " +
		"--origin-start-alone (origin.start_alone: true). Remove that setting afterwards, or a later restore can " +
		"fork the log"
	f.o.Store.Await(why, do)
	f.log.Warn("the local log is not accepting entries yet", "error", why, "hint", do)
}

// watchClock logs when this node's clock differs from those of its peers. The store refuses entries
// by itself while the clock is certainly wrong.
func (f *Federation) watchClock(ctx context.Context) {
	stopped, doubted := false, false
	var next time.Time // by the system's clock, which is what is compared
	for sleep(ctx, jitter(clockEvery), nil) {
		if now := time.Now(); !now.Before(next) {
			next = now.Add(readClocksEvery)
			f.readClocks(ctx)
		}
		f.o.Clocks.Retain(f.presentNamed())
		err, doubt := f.o.Clocks.Ready(), f.o.Clocks.Doubt()
		switch {
		case f.o.OnlyReads != nil: // it has no log to stop, and tells its user itself
		case err != nil && !stopped:
			f.log.Error("the local log is not accepting entries", "why", err)
		case doubt != "" && !doubted:
			f.log.Warn("clocks differ", "why", doubt)
		case err == nil && stopped, err == nil && doubt == "" && doubted:
			f.log.Info("this node's clock agrees with its peers again")
		}
		stopped, doubted = err != nil, doubt != ""
	}
}

// presentNamed returns the domains of the peers that the operator names now, and that have not closed.
func (f *Federation) presentNamed() []string {
	return slices.DeleteFunc(f.registry.Named(), func(name string) bool {
		isAddress := strings.Contains(name, "/") // its domain is not known yet
		return isAddress || f.registry.Closed(name)
	})
}

// readClocks reads the clocks of named peers that are not admitted, and therefore get no other
// requests.
func (f *Federation) readClocks(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, readClocksEvery)
	defer cancel()
	for _, domain := range f.presentNamed() {
		if _, admitted := f.registry.Peer(domain); admitted || ctx.Err() != nil {
			continue
		}
		urls, _ := f.o.Outside.NodeURLs(ctx, domain) // there may be some despite the error
		for _, url := range urls {
			err := f.o.Clocks.Read(ctx, f.o.Outside, domain, url)
			if err == nil {
				break
			}
			f.log.Debug("a peer's clock cannot be read", "peer", domain, "error", err)
		}
	}
}

// seek waits until each named peer was looked for once, for up to seekPatience. A node that lost
// its disk knows no peers. The first that it finds may have an older copy of its log than others,
// and must not be the only one that is asked. It reports whether ctx is still active.
func (f *Federation) seek(ctx context.Context) bool {
	for until := time.Now().Add(seekPatience); f.registry.Seeking() && time.Now().Before(until); {
		if !sleep(ctx, seekPause, f.confirmNow) {
			return false
		}
	}
	return true
}

// keepJoining makes members of the peers that run memberlist.
func (f *Federation) keepJoining(ctx context.Context) {
	for {
		next := f.o.Now().Add(joinMax)
		if c := f.channel.Load(); c != nil {
			next = c.join(ctx, f.registry.Admitted(), f.o.Now(), joinMax)
		}
		if !sleep(ctx, next.Sub(f.o.Now()), f.joinNow) {
			return
		}
	}
}
