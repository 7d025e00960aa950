// Package closure decides when another node counts as closed.
//
// A node has closed once two of its failures lie 30 days apart, with no news of its logs since the first.
// This node's own outage is no evidence, so a failure counts only if it lasts for a while, during which this
// node is awake, and if the resolver works. The first failure and the result are saved.
//
// News reopens a relayed node. A named peer has a vote, so it stays closed until the peer registry has
// recognised its key, or has the operator's consent.
package closure

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"
)

const (
	// After is the length of the silence that closes a node.
	After = 30 * 24 * time.Hour
	// AskEvery is how often a closed node is asked, unless this node has no living peer.
	AskEvery = 24 * time.Hour
	// ReviewEvery is how often [Book.Review] should be called.
	ReviewEvery = 5 * time.Second

	// lasting is how long a failure must go on. That leaves time for other peers to bring news after a start.
	lasting = 45 * time.Second
	// space is the state that has each silence, under its node's name.
	space = "silent-nodes"
)

// State stores small values durably. An empty value deletes its key.
type State interface {
	PutState(ctx context.Context, space, key string, value []byte) error
	State(space string) (map[string][]byte, error)
}

// Contact is what is known of a followed node at one moment.
type Contact struct {
	Name    string    // its domain, or its address if it was never found
	Named   bool      // the operator names it
	Key     string    // the fingerprint of a named peer's key, if it is known
	Failing bool      // the last request to it has failed
	Heard   time.Time // the latest news of its logs by any route; zero if there is none
}

// Silence is what is saved of a node that does not answer.
type Silence struct {
	Since  time.Time `json:"since"` // the first failure that counts
	Closed bool      `json:"closed,omitzero"`
	Named  bool      `json:"named,omitzero"`
	Key    string    `json:"key,omitzero"` // as in [Contact], at the last failure that counted
}

// Book has the silences. It is safe for concurrent use, except that only one goroutine may call Review.
type Book struct {
	state  State
	saving sync.Mutex // orders the writes

	// Owned by Review.
	reviewed time.Time
	failing  map[string]time.Time // when each present failure began

	mu       sync.Mutex
	silences map[string]Silence // owned by mu
	unsaved  map[string]bool    // owned by mu
}

// Open reads the saved silences. An unreadable one begins again. The error is that of the state.
func Open(state State) (*Book, error) {
	saved, err := state.State(space)
	if err != nil {
		return nil, fmt.Errorf("reading the silent nodes: %w", err)
	}
	b := &Book{state: state, silences: make(map[string]Silence), unsaved: make(map[string]bool)}
	for name, value := range saved {
		var s Silence
		if json.Unmarshal(value, &s) == nil {
			b.silences[name] = s
		}
	}
	return b, nil
}

// Review applies the rule to all followed nodes. It calls online only if a failure would change something.
// That function reports whether this node's own resolver works.
func (b *Book) Review(now time.Time, contacts []Contact, online func() bool) {
	now = now.Round(0) // the monotonic clock stands still while a machine sleeps
	before := b.failing
	if now.Sub(b.reviewed).Abs() >= lasting {
		before = nil
	}
	b.reviewed = now
	b.failing = make(map[string]time.Time)
	online = sync.OnceValue(online)
	for _, c := range contacts {
		s := b.Of(c.Name)
		awaitsKey := s.Closed && s.Named
		if !s.Since.IsZero() && c.Heard.After(s.Since) && !awaitsKey {
			b.End(c.Name)
			continue
		}
		if !c.Failing || s.Closed {
			continue
		}
		began, goesOn := before[c.Name]
		switch {
		case !goesOn || c.Heard.After(began):
			began = now
		case now.Sub(began) >= lasting:
			b.noteFailure(c, s, now, online)
			began = now
		}
		b.failing[c.Name] = began
	}
}

// noteFailure begins a silence, or closes a node whose silence is long enough.
func (b *Book) noteFailure(c Contact, s Silence, now time.Time, online func() bool) {
	next := Silence{Since: s.Since, Named: c.Named, Key: c.Key}
	switch {
	case s.Since.IsZero() || s.Since.After(now):
		next.Since = now.UTC()
	case now.Sub(s.Since) >= After:
		next.Closed = true
	default:
		return
	}
	if online() && b.Of(c.Name) == s { // the node may have answered during that test
		b.Set(c.Name, next)
	}
}

// Of returns a node's silence, which is zero if it has none.
func (b *Book) Of(name string) Silence {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.silences[name]
}

// Set replaces a node's silence.
func (b *Book) Set(name string, s Silence) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.silences[name] = s
	b.unsaved[name] = true
}

// End forgets a node's silence, if it has one, and so reopens the node.
func (b *Book) End(name string) {
	b.EndFunc(func(other string, _ Silence) bool { return other == name })
}

// EndFunc forgets the silences for which a function returns true. That function must not call the Book.
func (b *Book) EndFunc(ends func(name string, s Silence) bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for name, s := range b.silences {
		if ends(name, s) {
			delete(b.silences, name)
			b.unsaved[name] = true
		}
	}
}

// Save stores what has changed. After an error of the state, the next call tries again.
func (b *Book) Save(ctx context.Context) (err error) {
	b.saving.Lock()
	defer b.saving.Unlock()
	b.mu.Lock()
	names := b.unsaved
	b.unsaved = make(map[string]bool)
	b.mu.Unlock()
	for name := range names {
		var value []byte
		if s := b.Of(name); !s.Since.IsZero() {
			value, _ = json.Marshal(s) // it has only plain values and a time of our own clock
		}
		if failed := b.state.PutState(ctx, space, name, value); failed != nil {
			err = fmt.Errorf("storing the silence of %s: %w", name, failed)
			b.mu.Lock()
			b.unsaved[name] = true
			b.mu.Unlock()
		}
	}
	return err
}
