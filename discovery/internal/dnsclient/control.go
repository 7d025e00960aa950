package dnsclient

import (
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"

	"mirnode/internal/base/contain"
)

// This file decides whether to believe a resolver that says "nothing". A hotel's log-in page or a broken
// forwarder says that about every name, without an SOA, and may give one private address for all hosts.
// Some sound resolvers also omit the SOA. Such a reply is called unproven, and it counts only if its
// resolver passes a control: it has an SOA for a name that cannot exist, or it finds a key.

const (
	keyLabel  = "_mir-key."
	keyPrefix = "mir-key="
	// controlLasts is how long the result of a control question is remembered. A resolver that breaks
	// just after it has passed is believed for that long.
	controlLasts = 5 * time.Second
	// maxControls bounds the results that are remembered.
	maxControls = 256
	// maxKnownKeys bounds the configured domains whose keys a control asks for, and also the learned ones.
	maxKnownKeys = 3
)

var errUnsound = errors.New("this resolver seems to be broken or behind a log-in page " +
	"(it gives no SOA for a missing name, and finds no known key)")

// probe is a control question for one resolver.
type probe struct {
	address string // of the resolver
	name    string // a name with keys, or else a top-level domain
}

// outcome is the result of a probe, which concurrent look-ups share.
type outcome struct {
	began  time.Time
	done   chan struct{} // closed when passed is set
	passed bool
}

// controls is what a client remembers for its controls.
type controls struct {
	domains []string // see Options.KeyDomains

	mu       sync.Mutex
	found    []probe // where resolvers last found keys; no other resolver is told those names
	outcomes map[probe]*outcome
}

// believe runs a look-up, and repeats it under control if its answer is unproven. A host with a usable
// address needs no control, whatever was said about the other address family.
func (c *Client) believe(
	ctx context.Context, lookUp func(ctx context.Context, controlled bool) (Answer, error),
) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	answer, err := lookUp(ctx, false)
	if err != nil || !answer.Unproven || slices.ContainsFunc(answer.Addresses, c.usable) {
		return answer, err
	}
	return lookUp(ctx, true)
}

// isUnproven reports whether a finished look-up has neither usable records nor its zone's SOA.
func (c *Client) isUnproven(w *resolution) bool {
	if addresses := w.answer.Addresses; len(addresses) > 0 {
		return !slices.ContainsFunc(addresses, c.usable)
	}
	return !w.found && !w.denied
}

// passesControl reports whether a resolver's unproven replies about a canonical name count.
func (c *Client) passesControl(ctx context.Context, r resolver, name string) bool {
	start, _ := dns.PrevLabel(name, 1)
	return c.passesAny(ctx, r, []string{name[start:]}) || c.passesAny(ctx, r, c.controls.keyNames(r, name))
}

// passesAny asks the control questions for some names at once, unless their results are remembered.
func (c *Client) passesAny(ctx context.Context, r resolver, names []string) bool {
	var outcomes []*outcome
	for _, name := range names {
		o, isNew := c.controls.outcomeOf(probe{address: r.address, name: name})
		if isNew {
			go func() {
				defer close(o.done)
				o.passed, _ = contain.Value(c.logger, func() (bool, error) {
					return c.askControl(context.WithoutCancel(ctx), r, name), nil // other look-ups may wait for it
				})
			}()
		}
		outcomes = append(outcomes, o)
	}
	return slices.ContainsFunc(outcomes, func(o *outcome) bool {
		select {
		case <-o.done:
			return o.passed
		case <-ctx.Done():
			return false
		}
	})
}

// askControl reports whether a resolver finds a key at a name. For a top-level domain, it reports whether
// the resolver gives an SOA for a random name there, which no cache can have.
func (c *Client) askControl(ctx context.Context, r resolver, name string) bool {
	ctx, cancel := context.WithTimeout(ctx, c.tryTimeout)
	defer cancel()
	wantsKey := strings.HasPrefix(name, keyLabel)
	if !wantsKey {
		name = keyLabel + strings.ToLower(rand.Text()) + "." + name
	}
	reply, err := r.ask(ctx, question(name, dns.TypeTXT))
	if err != nil || !answered(reply) {
		return false
	}
	w := newResolution(name)
	if _, err := w.read(reply, dns.TypeTXT); err != nil {
		return false
	}
	if wantsKey {
		return hasKey(w.answer)
	}
	return w.denied
}

func hasKey(a Answer) bool {
	return slices.ContainsFunc(a.TXT, func(text string) bool { return strings.HasPrefix(text, keyPrefix) })
}

// outcomeOf returns the recent outcome of a probe, or a new one that the caller must complete.
func (c *controls) outcomeOf(p probe) (_ *outcome, isNew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.outcomes, func(_ probe, o *outcome) bool { return time.Since(o.began) >= controlLasts })
	if recent := c.outcomes[p]; recent != nil {
		return recent, false
	}
	if c.outcomes == nil || len(c.outcomes) == maxControls {
		c.outcomes = make(map[probe]*outcome)
	}
	c.outcomes[p] = &outcome{began: time.Now(), done: make(chan struct{})}
	return c.outcomes[p], true
}

// noteKeys remembers a name for later controls, if a resolver's answer shows keys there.
func (c *controls) noteKeys(r resolver, name string, a Answer) {
	if !strings.HasPrefix(name, keyLabel) || !hasKey(a) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := (probe{address: r.address, name: name}); !slices.Contains(c.found, p) {
		c.found = append(c.found[max(0, len(c.found)+1-maxKnownKeys):], p)
	}
}

// keyNames returns the names at which a resolver should find keys. They include that of the domain in
// question, because a command that has just started knows no other.
func (c *controls) keyNames(r resolver, asked string) []string {
	for strings.HasPrefix(asked, "_") {
		_, asked, _ = strings.Cut(asked, ".")
	}
	names := []string{keyLabel + asked}
	for _, domain := range c.domains {
		names = append(names, dns.CanonicalName(keyLabel+domain))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.found {
		if p.address == r.address {
			names = append(names, p.name)
		}
	}
	return names
}
