// Package witnessing has independent witnesses cosign the local log (c2sp.org/tlog-witness).
//
// Such witnesses are not peers. They hold no entries, and they expect only a few hundred requests
// a day. The [Collector] therefore works in rounds, with a pause between them that a restart does
// not shorten. In a round it sends the same checkpoint to every witness, because a reader's policy
// needs several cosignatures on one checkpoint. The store keeps the result as the log's witnessed
// checkpoint, and proves every entry that it covers against it.
//
// A witness that has cosigned more than the log holds, or another history, raises an alarm. The
// alarm does not close the log, because the witness's answer is not signed and proves nothing.
package witnessing

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/internal/serving/view"
	"mirnode/store"
	"mirnode/translog"
)

const (
	// tick is how often the job looks whether a round is due.
	tick = time.Second
	// idleEvery is how often witnesses are asked about a log that has not grown. The answer renews
	// the time in their cosignatures, and shows whether somebody else has used the node's key.
	idleEvery = time.Hour
	// peerPatience is how long a round waits for peers to cosign first.
	peerPatience = 15 * time.Second

	// stateSpace is the store's state that has the progress of each local log.
	stateSpace = "witness-rounds"
)

// HTTP sends requests to public addresses only: a *discovery.PeerClient.
type HTTP interface {
	Do(request *http.Request, limit int64) (*http.Response, error)
}

// Options configure a Collector. All of them are required.
type Options struct {
	Store  *store.Store
	Log    note.Verifier    // of the local log
	Policy *translog.Policy // its witnesses without a URL are not asked
	Every  time.Duration    // the shortest time between two rounds
	HTTP   HTTP
	Now    func() time.Time
	Logger *slog.Logger
}

// Collector asks the witnesses of a policy for cosignatures. One goroutine calls Step, and
// any may call the other methods.
type Collector struct {
	o        Options
	deferred time.Time // since when a round has been waiting for the peers

	mu       sync.Mutex
	progress progress // written under mu by Step, which replaces its list and never changes it
}

// progress is what survives a restart.
type progress struct {
	Asked     time.Time  `json:"asked"`
	Witnesses []standing `json:"witnesses"` // in the order of Collector.asked
}

// standing is the result of the last request to one witness.
type standing struct {
	client.WitnessStatus
	KeyHash uint32 `json:"keyHash"`
	Known   uint64 `json:"known"` // the size at which the witness last said it was
}

// New returns a Collector that continues where the last one stopped.
func New(o Options) (*Collector, error) {
	kept, err := o.Store.State(stateSpace)
	if err != nil {
		return nil, fmt.Errorf("reading what the witnesses have cosigned: %w", err)
	}
	var before progress
	_ = json.Unmarshal(kept[o.Log.Name()], &before) // without it, the witnesses are asked at once
	c := &Collector{o: o, progress: progress{Asked: before.Asked}}
	for _, w := range c.asked() {
		s := standing{KeyHash: w.Verifier.KeyHash(), WitnessStatus: client.WitnessStatus{Name: w.Verifier.Name()}}
		same := func(old standing) bool { return old.Name == s.Name && old.KeyHash == s.KeyHash }
		if i := slices.IndexFunc(before.Witnesses, same); i >= 0 && before.Witnesses[i].URL == w.URL {
			s = before.Witnesses[i]
		} else {
			c.progress.Asked = time.Time{} // the operator has changed the policy, and wants to see the result
		}
		s.URL = w.URL
		c.progress.Witnesses = append(c.progress.Witnesses, s)
	}
	return c, nil
}

// asked returns the witnesses that can be asked.
func (c *Collector) asked() []translog.Witness {
	return slices.DeleteFunc(slices.Clone(c.o.Policy.Witnesses), func(w translog.Witness) bool { return w.URL == "" })
}

// Job returns the job that calls Step regularly, once confirmed is closed. Until then, the peers may
// still return the end of the log.
func (c *Collector) Job(confirmed <-chan struct{}) view.Job {
	every := min(tick, c.o.Every)
	return view.Job{
		Failure: "the witnesses' cosignatures could not be stored",
		Step:    view.Every(every, c.Step), After: confirmed, Delay: every,
	}
}

// Step runs a round if one is due. It returns errors of the store. Those of witnesses are in Status.
func (c *Collector) Step(ctx context.Context) error {
	log, held := c.o.Store.LogStatus(c.o.Log.Name())
	if !held || log.Frozen || log.Checkpoint.Size == 0 || len(c.progress.Witnesses) == 0 || !c.due(&log) {
		return nil
	}
	checkpoint, ready := c.choose(&log)
	if !ready {
		return nil
	}
	next := progress{Asked: c.o.Now(), Witnesses: slices.Clone(c.progress.Witnesses)}
	lines := make([][]byte, len(next.Witnesses))
	var requests sync.WaitGroup
	for i, w := range c.asked() {
		requests.Go(func() { lines[i] = c.ask(ctx, w, &next.Witnesses[i], checkpoint) })
	}
	requests.Wait()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	c.mu.Lock()
	c.progress, c.deferred = next, time.Time{}
	c.mu.Unlock()

	// After a crash between these writes, the witnesses' first answers give their sizes again.
	if err := c.keep(ctx, checkpoint, lines); err != nil {
		return err
	}
	value, err := json.Marshal(next)
	if err != nil {
		return err
	}
	return c.o.Store.PutState(ctx, stateSpace, log.Origin, value)
}

// due reports whether it is time for a round.
func (c *Collector) due(log *store.LogStatus) bool {
	pause := max(c.o.Every, idleEvery)
	behind := func(s standing) bool { return s.CosignedSize != log.Checkpoint.Size || s.Error != "" }
	if log.Witnessed.Size != log.Checkpoint.Size || slices.ContainsFunc(c.progress.Witnesses, behind) {
		pause = c.o.Every
	}
	since := c.o.Now().Sub(c.progress.Asked)
	return since >= pause || since < 0 // the clock was set back
}

// choose returns the checkpoint for a round. It prefers one that peers have cosigned, so that
// receipts carry both kinds of cosignature, and briefly waits for that if the log has peers.
func (c *Collector) choose(log *store.LogStatus) (_ translog.Checkpoint, ready bool) {
	if log.Cosigned.Note == nil {
		return log.Checkpoint, true
	}
	tooOld := log.Cosigned.Size <= log.Witnessed.Size && log.Cosigned.Size != log.Checkpoint.Size
	passed := func(s standing) bool { return s.Known > log.Cosigned.Size && s.Known <= log.Size }
	if !tooOld && !slices.ContainsFunc(c.progress.Witnesses, passed) {
		if cosigned, err := translog.ParseCheckpoint(log.Cosigned.Note, c.o.Log); err == nil {
			return cosigned, true
		}
	}
	if c.deferred.IsZero() {
		c.deferred = c.o.Now()
	}
	return log.Checkpoint, c.o.Now().Sub(c.deferred).Abs() >= peerPatience
}

// keep stores the checkpoint with the cosignatures of a round.
func (c *Collector) keep(ctx context.Context, checkpoint translog.Checkpoint, lines [][]byte) error {
	cosignatures := slices.Concat(lines...)
	if len(cosignatures) == 0 {
		return nil
	}
	signed, err := translog.AddSignatures(checkpoint, cosignatures)
	if err != nil { // the peers' cosignatures leave no room
		if signed, err = translog.KeepSignatures(checkpoint, []note.Verifier{c.o.Log}); err == nil {
			signed, err = translog.AddSignatures(signed, cosignatures)
		}
	}
	if err != nil {
		return err
	}
	return c.o.Store.SetWitnessed(ctx, signed, c.o.Policy)
}

// Status returns the result of the last request to each witness, in the order of the policy.
func (c *Collector) Status() []client.WitnessStatus {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := make([]client.WitnessStatus, len(c.progress.Witnesses))
	for i, s := range c.progress.Witnesses {
		list[i] = s.WitnessStatus
	}
	return list
}

// Alarm describes the first witness that contradicts the local log. It returns "" if none does.
func (c *Collector) Alarm() string {
	for _, w := range c.Status() {
		if w.Alarm != "" {
			return w.Alarm
		}
	}
	return ""
}
