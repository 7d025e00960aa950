package mirror

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// collectedSpace is the state that holds the size of the local log that each peer cosigned last.
const collectedSpace = "cosigned-by"

// maxSizeAnswer bounds a witness's answer with status 409, which is a size.
const maxSizeAnswer = 32

// maxCollectWait bounds the pause before a peer that did not cosign is asked again.
const maxCollectWait = 10 * time.Minute

// maxCollectTries bounds the requests to one peer in one round. A peer answers with the size that
// it knows, which may grow meanwhile, since it pulls the log too.
const maxCollectTries = 4

// collectState is the state of CollectCosignatures, and of Confirm, which depends on it. The zero
// value is ready.
type collectState struct {
	mu    sync.Mutex
	last  time.Time             // owned by mu: of the last round
	size  uint64                // owned by mu: of our log in that round
	lines map[string][]byte     // owned by mu: cosignatures of that size, by peer
	old   map[string]uint64     // owned by mu: by peer, the size that it cosigned last
	tries map[string]collectTry // owned by mu: of peers that did not cosign when last asked

	confirming time.Time // owned by the local log's lock: when Confirm was first called
}

// collectTry says when a peer is asked again.
type collectTry struct {
	failed int
	next   time.Time
	origin protocol.Origin // of the peer's own log when it was asked
}

// asking is a request for a cosignature.
type asking struct {
	peer peers.Peer
	old  uint64 // the size that the peer is thought to know, and in the end knows
	line []byte
}

// CollectCosignatures asks the admitted peers to cosign the local log's checkpoint, and stores
// their cosignatures with it. It does nothing while all have cosigned the present checkpoint, nor
// within CollectEvery of the last round. Peers that refuse are asked again with growing pauses,
// and those that are away as soon as they are back. It returns how many cosigned in this round.
func (m *Mirror) CollectCosignatures(ctx context.Context) (int, error) {
	logStatus, ok := m.store.LogStatus(m.own.Origin.String())
	c := &m.collect
	c.mu.Lock()
	defer c.mu.Unlock()
	now := m.now()
	if !ok || logStatus.Frozen || logStatus.Size == 0 || logStatus.Checkpoint.Note == nil ||
		now.Sub(c.last) < m.limits.CollectEvery {
		return 0, nil
	}
	if err := m.loadCollected(); err != nil {
		return 0, err
	}
	if c.size != logStatus.Checkpoint.Size {
		c.size, c.lines = logStatus.Checkpoint.Size, make(map[string][]byte)
	}
	var round []*asking
	for _, p := range m.registry.Admitted() {
		if c.tries[p.Domain].origin != p.Origin {
			delete(c.tries, p.Domain) // a peer that has begun its next log deserves a new try
		}
		if c.lines[p.Domain] == nil && !now.Before(c.tries[p.Domain].next) && !m.registry.Away(p.Domain) {
			round = append(round, &asking{peer: p, old: c.old[p.Domain]})
		}
	}
	if len(round) == 0 {
		return 0, nil
	}
	c.last = now
	var wait sync.WaitGroup
	slots := make(chan struct{}, 8) // bounds the peers that are asked in parallel
	for _, a := range round {
		wait.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			err := contain.Call(m.log, func() error { return m.askCosignature(ctx, a, logStatus.Checkpoint) })
			if err != nil {
				m.log.Debug("a peer did not cosign the local log's checkpoint", "peer", a.peer.Domain, "size",
					logStatus.Checkpoint.Size, "error", err)
			}
		})
	}
	wait.Wait()
	return m.keepCosignatures(ctx, logStatus.Checkpoint, round)
}

// keepCosignatures stores the cosignatures of a round. The caller holds collect.mu.
func (m *Mirror) keepCosignatures(
	ctx context.Context, checkpoint translog.Checkpoint, round []*asking,
) (count int, err error) {
	c := &m.collect
	now, _ := m.store.LogStatus(checkpoint.Origin)
	for _, a := range round {
		domain := a.peer.Domain
		if c.old[domain] != a.old {
			c.old[domain] = a.old
		}
		if a.line != nil { // without a cosignature the size is not proven
			if err := m.store.PutState(ctx, collectedSpace, domain,
				fmt.Appendf(nil, "%d %s", a.old, checkpoint.Origin)); err != nil {
				return count, storeFailure("storing a witness's size", err)
			}
		}
		if a.line == nil && checkpoint.Size < a.old && a.old <= now.Size {
			// the log grew meanwhile, and the peer is ahead of the checkpoint that it was asked to
			// cosign
			delete(c.tries, domain)
			continue
		}
		if a.line == nil && m.registry.Away(domain) {
			// The registry spaces the requests to this peer. A pause of our own would outlast its return.
			delete(c.tries, domain)
			continue
		}
		if a.line == nil {
			failed := c.tries[domain].failed
			pause := backoff(m.limits.CollectEvery, 2, failed, maxCollectWait)
			c.tries[domain] = collectTry{failed: failed + 1, next: c.last.Add(pause), origin: a.peer.Origin}
			continue
		}
		delete(c.tries, domain)
		c.lines[domain] = a.line
		count++
	}
	if count == 0 {
		return 0, nil
	}
	signed := checkpoint
	for _, domain := range slices.Sorted(maps.Keys(c.lines)) {
		// else there is no room for more
		if more, err := translog.AddSignatures(signed, c.lines[domain]); err == nil {
			signed = more
		}
	}
	return count, storeFailure("keeping cosignatures", m.store.SetCosignatures(ctx, checkpoint.Origin, checkpoint.Size,
		signed.Note))
}

// askCosignature asks one peer, starting from the size that it is thought to know.
func (m *Mirror) askCosignature(ctx context.Context, a *asking, c translog.Checkpoint) error {
	verifier, err := translog.NewCosignatureVerifier(a.peer.Origin.String(), a.peer.LogKey)
	if err != nil {
		return err
	}
	for range maxCollectTries {
		if a.old > c.Size {
			return m.cosignedMore(ctx, a, c)
		}
		proof, err := translog.ConsistencyProof(ctx, m.store.Tiles(c.Origin), a.old, c.Size)
		if err != nil {
			return storeFailure("proving our local log", err)
		}
		body := translog.AddCheckpoint{OldSize: a.old, Proof: proof, Note: c.Note}.Marshal()
		answer, err := m.post(ctx, a.peer, "/witness/add-checkpoint", "text/plain; charset=utf-8", body,
			translog.MaxNoteBytes)
		status, refused := errors.AsType[*peers.StatusError](err)
		if refused && status.Code == http.StatusConflict {
			text := string(status.Body[:min(len(status.Body), maxSizeAnswer)])
			size, err := strconv.ParseUint(strings.TrimSpace(text), 10, 64)
			if err != nil || size == a.old {
				return errors.New("it refused without a valid size")
			}
			a.old = size
			continue
		}
		if err != nil {
			return err
		}
		line, _, err := translog.VerifyCosignature(c, answer, verifier)
		if err != nil {
			if words := strings.SplitN(string(answer), " ", 3); len(words) == 3 && m.noteNextLog(a.peer, words[1]) {
				return errors.New("it has started its next log")
			}
			return m.invalid(a.peer.Domain, "it returned no valid cosignature of its own: %v", err)
		}
		a.old, a.line = c.Size, line
		return nil
	}
	return errors.New("it returned a different size each time")
}

// cosignedMore is called when a peer answers that it cosigned more of the local log than there is.
// Only a checkpoint with this node's signature proves it, so the peer is asked to show that.
func (m *Mirror) cosignedMore(ctx context.Context, a *asking, c translog.Checkpoint) error {
	refused := fmt.Errorf("it cosigned %d entries of this log, which has %d", a.old, c.Size)
	shown := m.ownCopy(ctx, a.peer, m.own.Origin, &confirmation{size: c.Size})
	if shown == nil || shown.checkpoint.Size == 0 {
		return refused
	}
	return errors.Join(refused, storeFailure("keeping what this node signed",
		m.store.RequireCheckpoint(ctx, shown.checkpoint, a.peer.Domain)))
}

// loadCollected reads what the peers cosigned before. The caller holds collect.mu.
func (m *Mirror) loadCollected() error {
	if m.collect.old != nil {
		return nil
	}
	logStatus, _ := m.store.LogStatus(m.own.Origin.String())
	old, err := m.cosignedBy(logStatus)
	if err != nil {
		return err
	}
	m.collect.old, m.collect.tries = old, make(map[string]collectTry)
	return nil
}

// cosignedBy returns, by domain, the size of the local log that each peer cosigned last.
func (m *Mirror) cosignedBy(logStatus store.LogStatus) (map[string]uint64, error) {
	kept, err := m.store.State(collectedSpace)
	if err != nil {
		return nil, storeFailure("reading the witnesses' sizes", err)
	}
	sizes := make(map[string]uint64, len(kept))
	for domain, value := range kept {
		text, origin, _ := strings.Cut(string(value), " ")
		// else it is of an earlier epoch
		if size, err := strconv.ParseUint(text, 10, 64); err == nil && size <= logStatus.Size &&
			origin == logStatus.Origin {
			sizes[domain] = size
		}
	}
	return sizes, nil
}
