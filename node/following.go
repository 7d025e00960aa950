package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"sync"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/gossip/planner"
	"mirnode/internal/base/wait"
	"mirnode/internal/logs/logindex"
	"mirnode/internal/moderation/decision"
	"mirnode/internal/trust/anchors"
	"mirnode/issuers"
	"mirnode/node/internal/bulletin"
	"mirnode/store"
)

// A follower answers readers with the same services as the leader. Records reach those services
// through the store's hook, as they do at the leader. Whatever else the leader finds out, it saves in
// the store's state (leading.go), and this file passes those values on.

// ageEvery is how often a follower checks whether the leader's coverage has turned stale.
const ageEvery = time.Second

var (
	errNoBulletin = errors.New("no leader has written what this process needs in order to answer readers")
	errDiffers    = errors.New("this process differs from the leader in peers.quorum or in the content of " +
		"blocklist, so it leaves all readers to the leader")
	errOnlyLeader = errors.New("only the leader talks to peers")
)

// followed reports whether followers need to know when a value of the store's state changes.
func followed(space, key string) bool {
	return issuers.Follows(space) || anchors.Follows(space) || decision.Follows(space, key) ||
		logindex.Follows(space) || bulletin.Follows(space)
}

// inbox has the values that the store has reported and that the services have yet to get. The zero
// value is empty. It is safe for concurrent use.
type inbox struct {
	mu     sync.Mutex
	values []store.StateValue
}

func (i *inbox) add(values []store.StateValue) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.values = append(i.values, values...)
}

func (i *inbox) take() (values []store.StateValue) {
	i.mu.Lock()
	defer i.mu.Unlock()
	values, i.values = i.values, nil
	return values
}

// openReading opens the services with which a follower answers readers.
func (p *parts) openReading(ctx context.Context) (err error) {
	p.board, err = bulletin.OpenBoard(p.store, p.config.LogOrigin(), p.key.Public().(ed25519.PublicKey), p.now)
	if err != nil {
		return err
	}
	p.followTrust()
	if err := p.openIssuing(ctx); err != nil {
		return err
	}
	return p.openIndex()
}

// follow brings a follower's services to the state that its store shows. Calls must not overlap.
func (p *parts) follow(ctx context.Context) error {
	values := p.inbox.take()
	for _, v := range values {
		p.decisions.Follow(v.Space, v.Key, v.Value)
		p.issuing.anchors.Follow(v.Space, v.Key, v.Value)
		p.issuing.directory.Follow(v.Space, v.Key, v.Value)
		p.index.Follow(v.Space, v.Key, v.Value)
	}
	p.board.Take(values)
	p.followTrust()
	return errors.Join(p.decisions.Refresh(ctx), p.keyStatus.Settle(ctx))
}

func (p *parts) followTrust() {
	if trust := p.board.Trust(); trust != nil {
		p.observers.set(trust.Observers)
	}
}

// answersLikeLeader returns why a follower's answers could differ from the leader's, or nil.
func (p *parts) answersLikeLeader() error {
	switch trust := p.board.Trust(); {
	case trust == nil:
		return errNoBulletin
	case trust.Settings != p.readerSettings():
		return errDiffers
	}
	return nil
}

// readerSettings returns the settings that decide what readers are shown.
func (p *parts) readerSettings() bulletin.Settings {
	return bulletin.Settings{Quorum: p.config.Peers.Quorum, Blocklist: p.blocks.FileDigest()}
}

// readerDoubt is for /readyz. A process that forwards its readers is still ready.
func (p *parts) readerDoubt() string {
	if err := p.answersLikeLeader(); errors.Is(err, errDiffers) {
		return err.Error()
	}
	return ""
}

// keepFollowing does a follower's work until ctx ends.
func (p *parts) keepFollowing(ctx context.Context) {
	if p.board == nil {
		return
	}
	var passing sync.WaitGroup
	defer passing.Wait()
	passing.Go(func() { p.issuing.anchors.PassInquiries(ctx, p.sharing.askLeader) })
	for wait.For(ctx, ageEvery) {
		p.board.Age()
	}
}

// followedFederation is the federation as a follower's API sees it. The routes that need more than
// the bulletin are served by the leader.
type followedFederation struct{ *bulletin.Board }

// Hint implements [api.Federation].
func (followedFederation) Hint(string, []planner.Hint) {}

// Fresh implements [api.Federation].
func (followedFederation) Fresh(context.Context, string) (mirror.Fresh, error) {
	return mirror.Fresh{}, errOnlyLeader
}

// AddCheckpoint implements [api.Federation].
func (followedFederation) AddCheckpoint(context.Context, []byte) (answer []byte, status int, _ error) {
	return nil, 0, errOnlyLeader
}

// Retry implements [api.Federation].
func (followedFederation) Retry(string) error { return errOnlyLeader }

// Block implements [api.Federation].
func (followedFederation) Block(context.Context, string) error { return errOnlyLeader }

// Unblock implements [api.Federation].
func (followedFederation) Unblock(context.Context, string) error { return errOnlyLeader }
