package bulletin

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// Board has the latest bulletin at a follower. Its methods answer like those of a
// *gossip.Federation, from memory. It is safe for concurrent use, and results must not be changed.
type Board struct {
	store  *store.Store
	origin protocol.Origin
	key    ed25519.PublicKey
	now    func() time.Time

	view   coverage.View
	latest atomic.Pointer[content]

	mu     sync.Mutex // guards pieces, and is held while latest and view change
	pieces map[string][]byte
}

// content is a bulletin. It never changes. A section that is missing is nil or empty.
type content struct {
	trust       *Trust
	coverage    *coverage.Brief
	health      health
	descriptors [][]byte
	list        []byte
	logs        func() []loglist.Log // verifies the list when it is first needed
}

// OpenBoard reads the bulletin of the node with that log and key. The error is the store's.
func OpenBoard(from *store.Store, origin protocol.Origin, key ed25519.PublicKey, now func() time.Time) (*Board, error) {
	b := &Board{store: from, origin: origin, key: key, now: now, pieces: make(map[string][]byte)}
	b.latest.Store(&content{logs: func() []loglist.Log { return nil }})
	stored, err := from.State(space)
	var values []store.StateValue
	for key, value := range stored {
		values = append(values, store.StateValue{Space: space, Key: key, Value: value})
	}
	b.take(values)
	return b, err
}

// ageEvery is how often a follower checks whether the leader's coverage has turned stale.
const ageEvery = time.Second

// Part takes each new bulletin and then calls taken. It lets the coverage turn stale if no leader
// renews it.
func (b *Board) Part(taken func()) view.Part {
	return view.Part{
		Follows: view.InSpace(space),
		Follow: func(_ context.Context, changed []store.StateValue) error {
			b.take(changed)
			taken()
			return nil
		},
		Jobs: []view.Job{{Step: view.Every(ageEvery, view.Infallible(b.age)), Delay: ageEvery}},
	}
}

// take takes the values that the leader has written.
func (b *Board) take(values []store.StateValue) {
	b.mu.Lock()
	defer b.mu.Unlock()
	changed := make(map[string]bool)
	for _, v := range values {
		section, _, _ := strings.Cut(v.Key, "/")
		b.pieces[v.Key], changed[section] = v.Value, true
	}
	if len(changed) == 0 {
		return
	}
	c := *b.latest.Load()
	for section := range changed {
		switch section {
		case trustSection:
			c.trust = decode[*Trust](b.pieces, section)
		case coverageSection:
			c.coverage = decode[*coverage.Brief](b.pieces, section)
		case healthSection:
			c.health = decode[health](b.pieces, section)
		case descriptorsSection:
			c.descriptors = decode[[][]byte](b.pieces, section)
		case logsSection:
			list := decode[[]byte](b.pieces, section)
			c.list, c.logs = list, sync.OnceValue(func() []loglist.Log {
				logs, _ := loglist.Open(list, b.origin, b.key) // the list of an earlier epoch is about to be replaced
				return logs
			})
		}
	}
	b.latest.Store(&c)
	b.judge()
}

// decode returns the content of a section, or the zero value if it cannot be read.
func decode[T any](pieces map[string][]byte, section string) (zero T) {
	var text []byte
	for n := 0; len(pieces[keyOf(section, n)]) > 0; n++ {
		text = append(text, pieces[keyOf(section, n)]...)
	}
	var value T
	if json.Unmarshal(text, &value) != nil {
		return zero
	}
	return value
}

func (b *Board) age(context.Context) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.judge()
}

func (b *Board) judge() {
	if c := b.latest.Load(); c.coverage != nil {
		b.view.Follow(*c.coverage, c.health.Logs, b.now())
	}
}

// Trust returns whose statements count at the leader. It is nil until the bulletin has all that
// answers need.
func (b *Board) Trust() *Trust {
	if c := b.latest.Load(); c.coverage != nil && len(c.descriptors) > 0 {
		return c.trust
	}
	return nil
}

// Coverage returns the leader's judgement of how complete the node's answers are.
func (b *Board) Coverage() *coverage.View { return &b.view }

// Peers returns the status of each peer.
func (b *Board) Peers() []peers.Status { return b.latest.Load().health.Peers }

// Descriptors returns the signed descriptors of the node and its peers.
func (b *Board) Descriptors() [][]byte { return b.latest.Load().descriptors }

// Descriptor returns the node's own descriptor, or nil.
func (b *Board) Descriptor() *protocol.Descriptor {
	all := b.Descriptors()
	if len(all) == 0 {
		return nil
	}
	own, _ := protocol.ParseDescriptor(all[0]) // the leader has made it
	return own
}

// LogList returns the node's signed list of the logs that it holds, or nil.
func (b *Board) LogList(context.Context) ([]byte, error) { return b.latest.Load().list, nil }

// LogKeys returns the keys of a domain's logs that the node holds, published or not.
func (b *Board) LogKeys(_ context.Context, domain string) []ed25519.PublicKey {
	return loglist.KeysOf(b.latest.Load().logs(), domain)
}

// HoldsCheckpoint returns the key of a signed checkpoint if it is part of a log that the node holds.
func (b *Board) HoldsCheckpoint(ctx context.Context, signed []byte) (ed25519.PublicKey, bool) {
	return loglist.Holds(ctx, b.latest.Load().logs(), b.store.Tiles, signed)
}
