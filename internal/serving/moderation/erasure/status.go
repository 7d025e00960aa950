package erasure

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/internal/base/contain"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
)

const (
	// applyPatience is how long an answer waits for a request that is being applied.
	applyPatience = 2 * time.Second
	// peerPatience bounds the wait for the answers of all peers.
	peerPatience = 5 * time.Second
	// maxPeers bounds the peers that are asked, and maxAnswer the bytes of each answer.
	maxPeers  = 64
	maxAnswer = 64 << 10
	// surveyEvery is the least time between two rounds of questions, so that strangers cannot make
	// the node flood its peers.
	surveyEvery = 200 * time.Millisecond
)

// Peers are the other nodes. Its methods are safe for concurrent use.
type Peers interface {
	Admitted() []peers.Peer
	// Named returns the domains of those that the operator named, or the address of one not found yet.
	Named() []string
	Get(ctx context.Context, p peers.Peer, path string, limit int64) ([]byte, error)
}

// Reporter says what has become of requests. It is safe for concurrent use.
type Reporter struct {
	Requests *Requests
	Node     string // this node's domain
	Peers    Peers  // nil at a node without peers

	mu         sync.Mutex
	nextSurvey time.Time
}

// Status returns the state of a request here and, with askPeers, what the peers say. A request that
// the node does not hold is no error, because 404 means that a node lacks the route. Errors: a
// *protocol.Error for an invalid ID, and a refusal while too many are asking.
func (p *Reporter) Status(ctx context.Context, id string, askPeers bool) (*client.ErasureStatus, error) {
	hash, err := protocol.ParseErasureID(id)
	if err != nil {
		return nil, err
	}
	q := p.Requests
	q.mu.RLock()
	r := q.byHash[hash]
	q.mu.RUnlock()
	status := &client.ErasureStatus{ID: strings.ToLower(id)}
	status.Node, status.State = p.Node, client.ErasureUnknown
	if r == nil {
		return status, nil
	}
	if q.inForce(r) {
		select {
		case <-r.applied:
		case <-ctx.Done():
		case <-time.After(applyPatience):
		}
	}
	done := q.progressOf(r)
	status.Domain, status.DueAt, status.AppliedAt = r.Domain, q.dueAt(r), done.AppliedAt
	status.Erased, status.Kept = done.Erased, done.Kept
	switch {
	case !done.AppliedAt.IsZero():
		status.State = client.ErasureApplied
	case q.cancelled(r):
		status.State = client.ErasureCancelled
	default:
		status.State = client.ErasureWaiting
	}
	if askPeers && p.Peers != nil {
		err = p.survey(ctx, r, status)
	}
	return status, err
}

// survey asks the peers, those that the operator named first.
func (p *Reporter) survey(ctx context.Context, r *request, status *client.ErasureStatus) error {
	if !p.takeTurn(ctx) {
		return &refusal.Error{
			Kind: refusal.Unavailable, RetryAfter: peerPatience, Hint: "try again in a few seconds",
			Message: "the node is busy asking its peers about other requests",
		}
	}
	ctx, cancel := context.WithTimeout(ctx, peerPatience)
	defer cancel()
	var named, others []peers.Peer
	admitted := make(map[string]bool)
	for _, peer := range p.Peers.Admitted() {
		if admitted[peer.Domain] = true; peer.Configured {
			named = append(named, peer)
		} else {
			others = append(others, peer)
		}
	}
	asked := slices.Concat(named, others)[:min(len(admitted), maxPeers)]
	status.Peers, status.MorePeers = make([]client.ErasureProgress, len(asked)), len(admitted)-len(asked)
	var asking sync.WaitGroup
	for i, peer := range asked {
		asking.Go(func() {
			status.Peers[i] = p.ask(ctx, peer, r)
			status.Peers[i].Node = peer.Domain
		})
	}
	asking.Wait()
	for _, name := range p.Peers.Named() {
		if !admitted[name] {
			status.Peers = append(status.Peers, client.ErasureProgress{Node: name, State: client.ErasureUnreachable})
		}
	}
	slices.SortFunc(status.Peers, func(a, b client.ErasureProgress) int { return cmp.Compare(a.Node, b.Node) })
	return nil
}

// takeTurn waits until the peers may be asked, and reports false if that would take too long.
func (p *Reporter) takeTurn(ctx context.Context) bool {
	p.mu.Lock()
	pause := max(0, time.Until(p.nextSurvey))
	if pause > applyPatience {
		p.mu.Unlock()
		return false
	}
	p.nextSurvey = time.Now().Add(pause + surveyEvery)
	p.mu.Unlock()
	return wait.For(ctx, pause)
}

// ownStates are the states that a node can report about itself.
var ownStates = []string{client.ErasureUnknown, client.ErasureWaiting, client.ErasureApplied, client.ErasureCancelled}

func (p *Reporter) ask(ctx context.Context, peer peers.Peer, r *request) client.ErasureProgress {
	body, err := p.Peers.Get(ctx, peer, "/erasures/"+r.id(), maxAnswer)
	if statusOf(err) == http.StatusNotFound {
		return client.ErasureProgress{State: p.askOlder(ctx, peer, r)}
	}
	var answer client.ErasureStatus
	if err == nil {
		err = contain.Call(p.Requests.o.Logger, func() error { return client.Decode(body, &answer) })
	}
	if err != nil || answer.ID != r.id() ||
		!slices.Contains(ownStates, answer.State) || min(answer.Erased, answer.Kept) < 0 {
		return client.ErasureProgress{State: client.ErasureUnreachable}
	}
	return answer.ErasureProgress
}

// askOlder finds out whether a node that knows no requests has honoured a notice instead.
func (p *Reporter) askOlder(ctx context.Context, peer peers.Peer, r *request) (state string) {
	if len(r.Claims) > 0 {
		if _, err := p.Peers.Get(ctx, peer, "/claims/"+r.unsigned().ClaimIDs()[0], maxAnswer); statusOf(err) == http.StatusGone {
			return client.ErasureByNotice
		}
	}
	return client.ErasureUnsupported
}

// statusOf returns the HTTP status of a peer's refusal, or 0.
func statusOf(err error) int {
	if refused, ok := errors.AsType[*peers.StatusError](err); ok {
		return refused.Code
	}
	return 0
}
