// Package keymemory remembers which keys domains published when a mirror last asked them.
//
// Any other node asks a domain for its keys when a reader needs them, which tells that domain that
// somebody is reading its records. A mirror must not do that, and it must work without a network. It
// has verified every record itself, so it has already asked every domain that matters. A [Memory]
// keeps those answers on disk, and readers get nothing else.
//
// Only two things make the memory ask again, and neither depends on readers: the age of an answer,
// and another node's observation that a remembered key is gone.
package keymemory

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"mirnode/discovery"
	"mirnode/internal/base/dormant"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// space names the answers in the store's state. Its keys are domains.
	space = "mirror-keys"
	// askEvery is the age at which an answer is renewed. The daily check of an issuer's domain comes first.
	askEvery = 27 * time.Hour
	// stepEvery is how often old answers are looked for, and pause is the wait after each look-up.
	stepEvery, pause = 10 * time.Minute, 50 * time.Millisecond
)

// Discovery asks domains. A *discovery.Discoverer is one.
type Discovery interface {
	Refresh(ctx context.Context, domain string) (*discovery.Report, error)
	Forget(domain string)
	Stats() discovery.Stats
}

// Memory has the latest answer of up to store.MaxStateKeys domains. It offers the methods of a
// discovery.Discoverer for reading keys, but they never send anything. It is safe for concurrent use.
type Memory struct {
	Discovery

	now     func() time.Time
	unsaved *view.Pending[string]
	doubted *view.Pending[string] // domains of which another node has missed a key
	wake    view.Signal           // of doubted

	mu      sync.RWMutex
	answers map[string]*answer // owned by mu; by domain; the values never change
}

// New returns an empty memory. Open [Memory.Part] before the first look-up.
func New(d Discovery, now func() time.Time) *Memory {
	m := &Memory{Discovery: d, now: now, answers: make(map[string]*answer)}
	m.doubted = view.NewPending[string](&m.wake)
	return m
}

// Part loads, saves and renews the answers.
func (m *Memory) Part(s view.Store) view.Part {
	tables := view.NewTables(s)
	m.unsaved = tables.Add(view.Table{Space: space, Load: m.load, Encode: m.encode})
	askDoubted := func(ctx context.Context) error { return m.doubted.Drain(ctx, m.ask) }
	return view.Part{
		Tables: tables, Learned: m.learned,
		Jobs: []view.Job{
			{Step: view.Every(stepEvery, m.renew)},
			{Step: view.Once(askDoubted), Wake: &m.wake},
		},
	}
}

func (m *Memory) load(domain string, value []byte) {
	if saved := new(answer); json.Unmarshal(value, saved) == nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.answers[domain] = saved
	}
}

func (m *Memory) encode(domain string) ([]byte, error) { return json.Marshal(m.answerOf(domain)) }

func (m *Memory) answerOf(domain string) *answer {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.answers[domain]
}

// LookedUp is discovery's hook for the result of each look-up. It does not block.
func (m *Memory) LookedUp(r *discovery.Report) {
	m.mu.Lock()
	defer m.mu.Unlock()
	earlier := m.answers[r.Domain]
	if earlier == nil && (len(r.Keys) == 0 || len(m.answers) == store.MaxStateKeys) {
		return
	}
	if next := earlier.updated(r); next != earlier {
		m.answers[r.Domain] = next
		m.unsaved.Add(r.Domain)
	}
}

func (m *Memory) learned(record protocol.Record) {
	seen, ok := record.(*protocol.Observation)
	if !ok || !seen.Gone {
		return
	}
	if _, remembered := m.answerOf(seen.Domain).key(seen.Key.Fingerprint); remembered {
		m.doubted.Add(seen.Domain)
	}
}

// renew asks the domains whose answers are old.
func (m *Memory) renew(ctx context.Context) error {
	var due []string
	now := m.now()
	m.mu.RLock()
	for domain, a := range m.answers {
		rests := dormant.Is(a.SilentSince, now) && now.Sub(a.failedAt).Abs() < dormant.AskEvery
		if now.Sub(a.At) > askEvery && !rests {
			due = append(due, domain)
		}
	}
	m.mu.RUnlock()
	slices.Sort(due)
	for _, domain := range due {
		if err := m.ask(ctx, domain); err != nil {
			return err
		}
		m.noteSilence(domain, now)
	}
	return nil
}

// noteSilence notes a failure if a domain's answer is still old after it was asked.
func (m *Memory) noteSilence(domain string, asked time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := *m.answers[domain]
	if asked.Sub(next.At) <= askEvery {
		return
	}
	next.failedAt = asked
	if next.SilentSince.IsZero() {
		next.SilentSince = asked
		m.unsaved.Add(domain)
	}
	m.answers[domain] = &next
}

// ask looks a domain up. The result arrives through LookedUp, and a failure leaves the answer as old as it was.
func (m *Memory) ask(ctx context.Context, domain string) error {
	_, _ = m.Refresh(ctx, domain)
	wait.For(ctx, pause)
	return ctx.Err()
}

// Keys returns what a domain published when it was last asked. The error is a *protocol.Error for a malformed
// domain, and a refusal for one that is not remembered.
func (m *Memory) Keys(_ context.Context, domain string) (*discovery.Report, error) {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return nil, err
	}
	a := m.answerOf(domain)
	if a == nil {
		return nil, refusal.New(refusal.NotHeld, "ask a public node, or the domain itself",
			"this mirror knows no keys of %s, and asks no domain on behalf of a reader", domain)
	}
	return a.report(domain), nil
}

// FindKey returns a key from the result of Keys, or a *protocol.Error with KEY_NOT_FOUND.
func (m *Memory) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	r, err := m.Keys(ctx, domain)
	if err != nil {
		return protocol.FoundKey{}, err
	}
	key, found := m.answerOf(r.Domain).key(fingerprint)
	if !found {
		return protocol.FoundKey{}, &protocol.Error{
			Code: protocol.KeyNotFound, Hint: "if the key is newer than that, ask a public node",
			Message: fmt.Sprintf("%s did not publish this key when the mirror last asked, at %s", r.Domain,
				r.FetchedAt.UTC().Format(time.RFC3339)),
		}
	}
	dnssec := r.DNS.DNSSEC && slices.Contains(key.Channels, protocol.DNS)
	return protocol.FoundKey{Domain: r.Domain, Key: key, FetchedAt: r.FetchedAt, Cached: true, DNSSEC: dnssec}, nil
}

// Remembered returns a domain's keys with the times of their last sights, and when the mirror last saw the
// domain itself. A nil Memory remembers nothing.
func (m *Memory) Remembered(domain string) (keys []protocol.FoundKey, visibleAt time.Time) {
	if m == nil {
		return nil, time.Time{}
	}
	a := m.answerOf(domain)
	if a == nil {
		return nil, time.Time{}
	}
	for _, k := range a.Keys {
		keys = append(keys, protocol.FoundKey{Domain: domain, Key: k.published(), FetchedAt: cmp.Or(k.LastSeen, a.At)})
	}
	return keys, a.visibleAt()
}

// Known is always true, because FindKey never needs a look-up.
func (*Memory) Known(_, _ string) bool { return true }
