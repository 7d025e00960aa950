package verify

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/reading/ownmirror"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// Domains finds the keys that domains publish. It is safe for concurrent use, unless it comes from [AtMirror].
type Domains struct {
	// keys returns an error unless the domain has answered.
	keys  func(ctx context.Context, domain string) ([]protocol.DomainKey, error)
	local bool // keys is quick, and uses the connection to the node
	// lacksTokens reports whether DNS has answered without any issuer's token. It is nil if local is set.
	lacksTokens func(ctx context.Context, domain string) bool
}

var errNoAnswer = errors.New("the domain has not answered")

// NewDomains returns a source that asks domains, and caches their answers as a node does. It sends nothing
// yet. If the settings give no resolver, every domain counts as unreachable.
func NewDomains(settings discovery.Config) *Domains {
	discoverer := sync.OnceValues(func() (*discovery.Discoverer, error) { return discovery.New(settings) })
	lacksTokens := func(ctx context.Context, domain string) bool {
		live, err := discoverer()
		if err != nil {
			return false
		}
		answer, err := live.TXT(ctx, protocol.VerifyLabel+domain)
		isToken := func(value string) bool { return strings.Contains(value, protocol.VerifyPrefix) }
		return err == nil && !slices.ContainsFunc(answer.Values, isToken)
	}
	keys := func(ctx context.Context, domain string) ([]protocol.DomainKey, error) {
		live, err := discoverer()
		if err != nil {
			return nil, err
		}
		report, err := live.Keys(ctx, domain)
		if err != nil {
			return nil, err
		}
		if len(report.Keys) == 0 && report.Agreement == discovery.Uncertain {
			return nil, errNoAnswer
		}
		return report.Keys, nil
	}
	return &Domains{keys: keys, lacksTokens: lacksTokens}
}

// AtMirror returns a source that asks only the reader's own mirror.
func AtMirror(mirror Node) *Domains {
	return &Domains{keys: ownmirror.Keys{Mirror: mirror}.Of, local: true}
}

// publishedKeys is a domain's answer.
type publishedKeys struct {
	fingerprints []string               // of the keys that can sign now
	ended        map[string]keyend.Ends // of the others, by fingerprint
	answered     bool
}

// start begins a look-up, so that slow domains do not add up. Its result waits for the answer.
func (d *Domains) start(ctx context.Context, domain string) func() publishedKeys {
	if d != nil && d.local {
		return sync.OnceValue(func() publishedKeys { return d.keysOf(ctx, domain) })
	}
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
	keys, err := d.keys(ctx, domain)
	if err != nil {
		return published
	}
	published.answered = true
	published.ended = map[string]keyend.Ends{}
	for _, key := range keys {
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
