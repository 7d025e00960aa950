package verify

import (
	"context"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/trust/keyend"
	"mirnode/internal/trust/position"
)

// Domains looks up the keys that domains publish, and caches them as a node does. It is safe for
// concurrent use.
type Domains struct {
	discoverer func() (*discovery.Discoverer, error)
}

// NewDomains sends nothing. If the settings give no resolver, every domain counts as unreachable.
func NewDomains(settings discovery.Config) *Domains {
	return &Domains{sync.OnceValues(func() (*discovery.Discoverer, error) { return discovery.New(settings) })}
}

// publishedKeys is a domain's answer.
type publishedKeys struct {
	fingerprints []string               // of the keys that can sign now
	ended        map[string]keyend.Ends // of the others, by fingerprint
	answered     bool
}

// start begins a look-up, so that slow domains do not add up. Its result waits for the answer.
func (d *Domains) start(ctx context.Context, domain string) func() publishedKeys {
	var published publishedKeys
	done := make(chan struct{})
	go func() {
		defer close(done)
		published = d.keysOf(ctx, domain)
	}()
	return func() publishedKeys {
		<-done
		return published
	}
}

func (d *Domains) keysOf(ctx context.Context, domain string) (published publishedKeys) {
	if d == nil {
		return published
	}
	live, err := d.discoverer()
	if err != nil {
		return published
	}
	report, err := live.Keys(ctx, domain)
	if err != nil {
		return published
	}
	published.answered = len(report.Keys) > 0 || report.Agreement != discovery.Uncertain
	published.ended = map[string]keyend.Ends{}
	for _, key := range report.Keys {
		if ends := keyend.Published(key); ends.At(time.Now()) == "" {
			published.fingerprints = append(published.fingerprints, key.Fingerprint)
		} else {
			published.ended[key.Fingerprint] = ends
		}
	}
	return published
}

// vouchers returns the domains that a statement's sentence may name, which all have to vouch for its keys.
// There are none if the node itself doubts the keys, so that no domain is asked in vain.
func vouchers(said *position.Said) []string {
	finding := position.FindingOf(said.Assertion, said.Found)
	switch {
	case !said.OwnWord || finding.Anchor == client.AnchorHome:
		return nil
	case finding.MovedTo != "":
		return []string{said.Domain, finding.MovedTo}
	}
	return []string{said.Domain}
}
