// Package publication finds out whether another node has the records in this node's own log.
//
// Nodes pull logs, so a node that nobody can reach accepts records that never leave it. A [Watcher]
// therefore asks a few peers whenever the log has grown: at once if a signer or the operator wants to
// know, and otherwise every few seconds. One peer's word is enough, because that peer passes the
// records on. If no peer confirms them, the Watcher keeps the reason that each peer gives.
//
// A peer also mirrors the entries of records that it refuses, so it must return the records themselves. A
// refused record keeps the log unpublished until a signer has been told. After that, only later records count.
//
// An idle node sends nothing. inquiry.go and records.go have the requests.
package publication

import (
	"cmp"
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// checkEvery is the pause between inquiries that nobody has asked for.
	checkEvery = 15 * time.Second
	// The pauses after an inquiry bound the requests that strangers can cause.
	successPause = 100 * time.Millisecond
	failurePause = time.Second
	// maxWait bounds Await.
	maxWait = 8 * time.Second
)

// Store has the local log.
type Store interface {
	LogStatus(origin string) (store.LogStatus, bool)
	Entries(ctx context.Context, origin string, start, end uint64) ([]protocol.Entry, error)
}

// Registry lists the peers, as [peers.Registry] does.
type Registry interface {
	Named() []string
	Admitted() []peers.Peer
	Peer(domain string) (peers.Peer, bool)
	Status() []peers.Status
}

// Client sends requests to peers, with the errors of [peers.Client].
type Client interface {
	Get(ctx context.Context, p peers.Peer, path string, limit int64) ([]byte, error)
	Post(ctx context.Context, p peers.Peer, path, contentType string, body []byte, limit int64) ([]byte, error)
	// Software returns what a peer last said that it runs, or "".
	Software(domain string) string
}

// Options configure a Watcher. All fields are required.
type Options struct {
	Origin   protocol.Origin // of the local log
	Key      note.Verifier   // checks its checkpoints
	Store    Store
	Registry Registry
	Client   Client
	Logger   *slog.Logger
}

// Watcher knows how much of the local log is published. It is safe for concurrent use.
type Watcher struct {
	o      Options
	wanted chan struct{} // capacity 1: somebody is waiting for an inquiry

	mu        sync.Mutex
	published uint64        // owned by mu: the most entries that a peer has confirmed
	holder    string        // owned by mu: that peer's domain
	cosigned  uint64        // owned by mu: entries that peers cosigned in earlier runs, until the first inquiry ends
	refusal   refusal       // owned by mu: the last one that a peer has shown
	reported  uint64        // owned by mu: the size of the log when a signer was last told of a refusal
	reasons   []string      // owned by mu: why the last inquiry failed; nil if it did not
	since     time.Time     // owned by mu: when the oldest entry that it left unconfirmed was logged
	ended     chan struct{} // owned by mu; closed and replaced at the end of each inquiry
}

// New returns a Watcher, which sends nothing before Run. What peers have cosigned in earlier runs counts
// as published, unless the first inquiry shows that the last of those records was refused.
func New(o Options) *Watcher {
	log, _ := o.Store.LogStatus(o.Origin.String())
	return &Watcher{
		o: o, cosigned: log.Cosigned.Size, published: max(log.Cosigned.Size, 1) - 1,
		wanted: make(chan struct{}, 1), ended: make(chan struct{}),
	}
}

// Run asks the peers until ctx ends, and then returns nil. It must be called once.
func (w *Watcher) Run(ctx context.Context) error {
	if !w.hasPeers() {
		w.o.Logger.Info("this node has no peers, so it cannot publish its records to other nodes",
			"hint", "To add one, run: mir admin peer add DOMAIN")
	}
	for pause := time.Duration(0); wait.For(ctx, pause); {
		select {
		case <-w.wanted:
		case <-time.After(checkEvery):
		case <-ctx.Done():
			return nil
		}
		var reasons []string
		if state, _ := w.describe(w.size()); isOpen(state) {
			reasons = w.inquire(ctx, state.Size)
			if w.trustCosignatures() >= state.Size {
				reasons = nil
			}
		}
		if ctx.Err() == nil {
			w.conclude(ctx, reasons)
		}
		pause = successPause
		if reasons != nil {
			pause = failurePause
		}
	}
	return nil
}

// Status returns what is known now. If records are unconfirmed, the peers are asked in the background.
func (w *Watcher) Status() client.Publication {
	state, _ := w.describe(w.size())
	if isOpen(state) {
		w.wake()
	}
	return state
}

// Await waits until the entries that the log has now are published, or the peers have been asked in
// vain. It returns what is known after eight seconds at the latest, or when ctx ends.
func (w *Watcher) Await(ctx context.Context) client.Publication {
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	state, ended := w.describe(w.size())
	for isOpen(state) {
		w.wake()
		select {
		case <-ended:
		case <-ctx.Done():
		}
		state, ended = w.describe(state.Size)
		if state.State == client.PublicationFailed || ctx.Err() != nil {
			break
		}
	}
	if state.State == client.PublicationFailed {
		w.noteReported(state.Size)
	}
	return state
}

// trustCosignatures counts what was cosigned in earlier runs as published, unless a peer has shown a refusal. It
// returns the number of published entries.
func (w *Watcher) trustCosignatures() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.refusal.size == 0 {
		w.published = max(w.published, w.cosigned)
	}
	w.cosigned = 0
	return w.published
}

// isOpen reports whether asking the peers could change a state.
func isOpen(p client.Publication) bool {
	return p.State == client.PublicationPending || p.State == client.PublicationFailed
}

func (w *Watcher) wake() {
	select {
	case w.wanted <- struct{}{}:
	default: // an inquiry is due already
	}
}

func (w *Watcher) size() uint64 {
	log, _ := w.o.Store.LogStatus(w.o.Origin.String())
	return log.Size
}

func (w *Watcher) hasPeers() bool {
	return len(w.o.Registry.Admitted()) > 0 || len(w.o.Registry.Named()) > 0
}

// describe returns the state of the log's first entries, and a channel that is closed when the current
// or the next inquiry ends.
func (w *Watcher) describe(size uint64) (client.Publication, <-chan struct{}) {
	hasPeers := w.hasPeers()
	w.mu.Lock()
	defer w.mu.Unlock()
	p := client.Publication{Size: size, PublishedSize: min(w.published, size)}
	switch {
	case !hasPeers:
		p.State = client.PublicationNoPeers
	case p.PublishedSize == size:
		p.State = client.PublicationDone
	case w.reasons == nil:
		p.State = client.PublicationPending
	default:
		p.State = client.PublicationFailed
		p.Since, p.Reasons = w.since, w.reasons
	}
	return p, w.ended
}

// confirm notes that a peer has the log's first entries with their records.
func (w *Watcher) confirm(domain string, size uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if size > w.published {
		w.published, w.holder = size, domain
	}
}

// confirmed returns the most entries that a peer has confirmed, and that peer's domain if it is known.
func (w *Watcher) confirmed() (size uint64, holder string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.published, w.holder
}

// conclude keeps the result of an inquiry, logs it if it is a change, and wakes those who wait.
func (w *Watcher) conclude(ctx context.Context, reasons []string) {
	published, holder := w.confirmed()
	var oldest protocol.Entry
	if reasons != nil {
		oldest, _ = w.entry(ctx, published) // without it, the answer only lacks the time
	}
	hasPeers := w.hasPeers()
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case reasons != nil && w.reasons == nil:
		w.o.Logger.Warn("no peer has confirmed that it has this node's newest records",
			"why", strings.Join(reasons, " "))
	case reasons == nil && w.reasons != nil && hasPeers:
		w.o.Logger.Info("this node's records are published again", "peer", holder)
	}
	w.since, w.reasons = oldest.IngestedAt.UTC(), reasons
	close(w.ended)
	w.ended = make(chan struct{})
}

// entry reads one entry of the local log.
func (w *Watcher) entry(ctx context.Context, index uint64) (protocol.Entry, error) {
	entries, err := w.o.Store.Entries(ctx, w.o.Origin.String(), index, index+1)
	if err != nil || len(entries) == 0 {
		return protocol.Entry{}, cmp.Or(err, store.ErrNotFound)
	}
	return entries[0], nil
}
