package discovery_test

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"net/url"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"mirnode/discovery"
	"mirnode/protocol"
)

func TestAChannelThatSetsOffABugDoesNotAnswer(t *testing.T) {
	for name, plant := range map[string]func(*discovery.Config){
		"while connecting": func(c *discovery.Config) {
			c.Proxy = func(*http.Request) (*url.URL, error) { panic("a bug") }
		},
		"while reading": func(c *discovery.Config) {
			c.Now = func() time.Time {
				if bytes.Contains(debug.Stack(), []byte("readWellKnown")) {
					panic("a bug")
				}
				return newClock().Now()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			inDNS, inDocument := newKey(t), newKey(t)
			w.publishDNS("shop.test", inDNS)
			w.publishDocument("shop.test", inDocument)
			d := w.discoverer(t, plant)
			if _, err := d.FindKey(t.Context(), "shop.test", protocol.Fingerprint(inDNS)); err != nil {
				t.Errorf("the key in DNS: got %v, want it to be found", err)
			}
			_, err := d.FindKey(t.Context(), "shop.test", protocol.Fingerprint(inDocument))
			if _, unanswered := errors.AsType[*protocol.UnreachableError](err); !unanswered {
				t.Errorf("the key in the document: got %v, want no verdict", err)
			}
		})
	}
}

type buggyMemory struct{}

func (buggyMemory) Seen(context.Context, string) ([]protocol.FoundKey, error) { panic("a bug") }

func (buggyMemory) SeenByOthers(context.Context, string) ([]protocol.FoundKey, []string, error) {
	panic("a bug")
}

func TestALookUpThatSetsOffABugEnds(t *testing.T) {
	w := newFixture(t)
	d := w.hiddenWith(t, buggyMemory{})
	for range 2 {
		_, err := d.FindKey(t.Context(), "shop.example", protocol.Fingerprint(newKey(t)))
		if _, unanswered := errors.AsType[*protocol.UnreachableError](err); !unanswered || !strings.Contains(err.Error(), "a bug") {
			t.Errorf("FindKey = %v, want no verdict because of a bug", err)
		}
	}
}
