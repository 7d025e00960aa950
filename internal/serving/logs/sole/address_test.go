package sole_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/logs/sole"
)

const someAddress = "https://node.test"

func failsWith(err error) fetch {
	return func(context.Context, string) ([]byte, error) { return nil, err }
}

func website(context.Context, string) ([]byte, error) { return []byte("<html>"), nil }

func TestAnActiveProcessWatchesItsAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := sole.New()
		var server atomic.Value
		down, limited := failsWith(errors.New("no connection")), failsWith(sole.ErrLimited)
		server.Store(down)
		start(t, g, sole.Options{Store: new(memory), Address: someAddress,
			Fetch: func(ctx context.Context, url string) ([]byte, error) { return server.Load().(fetch)(ctx, url) }})
		otherNode := answeredBy(start(t, sole.New(), sole.Options{Key: keyOf(2)}))
		sameKey := answeredBy(start(t, sole.New(), sole.Options{}))
		for _, step := range []struct {
			name    string
			server  fetch
			lasts   time.Duration
			reached bool
			fault   string // a part of the error, or "" for none
		}{
			{"no answer from the start", down, time.Hour, false, "no connection"},
			{"only a rate limit", limited, time.Hour, false, "no connection"},
			{"its own answer", answeredBy(g), 21 * time.Second, true, ""},
			{"a short outage", down, 21 * time.Second, true, "no connection"},
			{"a rate limit after a short outage", limited, time.Hour, true, ""},
			{"a website", website, 21 * time.Second, true, "not this node"},
			{"a rate limit after a long outage", limited, time.Hour, true, "not this node"},
			{"its own answer again", answeredBy(g), 21 * time.Second, true, ""},
			{"another node", otherNode, 21 * time.Second, true, "not this node"},
			{"a copy", sameKey, 21 * time.Second, true, "another process"},
			{"silence", silence, 21 * time.Second, true, "deadline"},
		} {
			server.Store(step.server)
			time.Sleep(step.lasts)
			_, _ = g.Answer(someNonce, "") // an incoming request proves nothing
			got := g.Address()
			if got.Reached != step.reached || (got.Error == "") != (step.fault == "") || !strings.Contains(got.Error, step.fault) {
				t.Errorf("after %s, Address = %+v, want Reached = %t and the error %q", step.name, got, step.reached, step.fault)
			}
		}
	})
}

func TestAProcessRemembersThatItsAddressHasLedToIt(t *testing.T) {
	for name, c := range map[string]struct {
		starts []sole.Options // after one at which the address led to the node
		want   bool
	}{
		"two restarts":            {[]sole.Options{{Address: someAddress}, {Address: someAddress}}, true},
		"a change of the leader":  {[]sole.Options{{Address: someAddress, Continues: true}}, true},
		"a new address":           {[]sole.Options{{Address: "https://new.test"}}, false},
		"a restore and a restart": {[]sole.Options{{Address: someAddress, Restored: true}, {Address: someAddress}}, false},
	} {
		state := new(memory)
		var reached bool
		for i, options := range append([]sole.Options{{Address: someAddress}}, c.starts...) {
			synctest.Test(t, func(t *testing.T) {
				g := sole.New()
				options.Store, options.Fetch = state, silence
				if i == 0 {
					options.Fetch = answeredBy(g)
				}
				start(t, g, options)
				time.Sleep(time.Minute)
				reached = g.Address().Reached
			})
		}
		if reached != c.want {
			t.Errorf("after %s, Reached = %t, want %t", name, reached, c.want)
		}
	}
}

func TestReachWantsThatVeryProcess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := start(t, sole.New(), sole.Options{Store: new(memory), Fetch: silence})
		for name, server := range map[string]fetch{
			"the process":  answeredBy(g),
			"a website":    website,
			"another node": answeredBy(start(t, sole.New(), sole.Options{Key: keyOf(2)})),
			"a copy":       answeredBy(start(t, sole.New(), sole.Options{})),
			"a cache":      func(ctx context.Context, _ string) ([]byte, error) { return answeredBy(g)(ctx, "nonce="+someNonce) },
		} {
			err := sole.Reach(t.Context(), server, someAddress, keyOf(1).Public().(ed25519.PublicKey), g.Address().Process)
			if (err == nil) != (name == "the process") {
				t.Errorf("if %s answers, Reach = %v, want nil only for the process", name, err)
			}
		}
	})
}
