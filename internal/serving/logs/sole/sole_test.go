package sole_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/logs/sole"
	"mirnode/store"
)

const someNonce = "0123456789abcdef"

func keyOf(seed byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
}

// memory is a store with an empty log, and one space of state.
type memory struct {
	sole.Store
	mu     sync.Mutex
	values map[string][]byte
}

func (*memory) LogStatus(string) (store.LogStatus, bool) { return store.LogStatus{}, true }

func (m *memory) State(string) (map[string][]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.values), nil
}

func (m *memory) PutState(_ context.Context, _, key string, value []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.values == nil {
		m.values = make(map[string][]byte)
	}
	m.values[key] = value
	if value == nil {
		delete(m.values, key)
	}
	return nil
}

type fetch = func(ctx context.Context, url string) ([]byte, error)

func answeredBy(g *sole.Guard) fetch {
	return func(_ context.Context, url string) ([]byte, error) {
		_, query, _ := strings.Cut(url, "nonce=")
		nonce, report, _ := strings.Cut(query, "&report=")
		answer, err := g.Answer(nonce, report)
		if err != nil {
			return nil, err
		}
		return json.Marshal(answer)
	}
}

func silence(ctx context.Context, _ string) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// start opens and runs a guard, which has the node's key unless the options name another.
func start(t *testing.T, g *sole.Guard, o sole.Options) *sole.Guard {
	t.Helper()
	if o.Key == nil {
		o.Key = keyOf(1)
	}
	o.Now = time.Now
	o.Logger = slog.New(slog.DiscardHandler)
	if err := g.Open(o); err != nil {
		t.Fatal(err)
	}
	go g.Run(t.Context())
	return g
}

func expect(t *testing.T, g *sole.Guard, when string, wantActive bool) {
	t.Helper()
	active := false
	select {
	case <-g.Active():
		active = true
	case <-time.After(2 * time.Minute):
	}
	synctest.Wait()
	held, contact := g.Held(), g.MayContact(t.Context())
	if active != wantActive || (held == nil) != wantActive || (contact == nil) != wantActive {
		t.Errorf("%s: active = %t, Held = %v, MayContact = %v, want active = %t",
			when, active, held, contact, wantActive)
	}
}

func TestOnlyAFreshAnswerByAnotherProcessHoldsANode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		original := answeredBy(start(t, sole.New(), sole.Options{}))
		for name, answer := range map[string]fetch{
			"silence":               silence,
			"a stranger":            answeredBy(start(t, sole.New(), sole.Options{Key: keyOf(2)})),
			"a copy for inspection": answeredBy(start(t, sole.New(), sole.Options{Inspect: true})),
			"a web page":            func(context.Context, string) ([]byte, error) { return []byte("<html>"), nil },
			"a cache": func(ctx context.Context, _ string) ([]byte, error) {
				return original(ctx, "nonce="+someNonce)
			},
		} {
			expect(t, start(t, sole.New(), sole.Options{Store: new(memory), Fetch: answer}), name, true)
		}
		self := sole.New()
		expect(t, start(t, self, sole.Options{Store: new(memory), Fetch: answeredBy(self)}), "itself", true)

		relayed := sole.New()
		start(t, relayed, sole.Options{Store: new(memory), Fetch: func(ctx context.Context, url string) ([]byte, error) {
			body, err := answeredBy(relayed)(ctx, url)
			return bytes.Replace(body, []byte(`"process":"`), []byte(`"process":"x`), 1), err
		}})
		expect(t, relayed, "its own answer with another ID", true)
		expect(t, start(t, sole.New(), sole.Options{Store: new(memory), Fetch: original}), "the original", false)
	})
}

func TestACopyWaitsUntilOnlyItAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		original := answeredBy(start(t, sole.New(), sole.Options{}))
		g := sole.New()
		var backends atomic.Value
		backends.Store([]fetch{answeredBy(g), original})
		turn := -1
		start(t, g, sole.Options{Store: new(memory), Restored: true,
			Fetch: func(ctx context.Context, url string) ([]byte, error) {
				turn++
				all := backends.Load().([]fetch)
				return all[turn%len(all)](ctx, url)
			}})
		expect(t, g, "while a load balancer alternates", false)
		backends.Store([]fetch{silence})
		expect(t, g, "while the original restarts", false)
		backends.Store([]fetch{answeredBy(g)})
		expect(t, g, "once the address leads to the copy", true)
	})
}

func TestTheWaitSurvivesRestartsUntilATakeover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := new(memory)
		original := answeredBy(start(t, sole.New(), sole.Options{}))
		expect(t, start(t, sole.New(), sole.Options{Store: state, Fetch: original}), "at first", false)
		g := start(t, sole.New(), sole.Options{Store: state, Fetch: silence, Continues: true})
		expect(t, g, "after a restart", false)
		for _, want := range []bool{true, false} {
			if waited, err := g.TakeOver(t.Context()); waited != want || err != nil {
				t.Errorf("TakeOver = %t, %v, want %t", waited, err, want)
			}
		}
		expect(t, g, "after the takeover", true)
		expect(t, start(t, sole.New(), sole.Options{Store: state, Fetch: silence}), "at the next start", true)
	})
}

func TestTheSignedText(t *testing.T) {
	g := start(t, sole.New(), sole.Options{})
	answer, err := g.Answer(someNonce, "")
	text := "mirnode process challenge v1\n" + someNonce + "\n" + answer.Process + "\n"
	if err != nil || !bytes.Equal(answer.Signature, ed25519.Sign(keyOf(1), []byte(text))) {
		t.Errorf("Answer = %v, %v, want a signature of %q", answer, err, text)
	}
	for _, nonce := range []string{"", "short", someNonce + "\n", strings.Repeat("a", 65)} {
		if _, err := g.Answer(nonce, ""); !errors.Is(err, sole.ErrNonce) {
			t.Errorf("Answer(%q) fails with %v, want ErrNonce", nonce, err)
		}
	}
}
