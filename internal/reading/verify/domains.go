package verify

import (
	"context"
	"net/url"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// maxEndorsementPages bounds the requests for one issuer's endorsements.
const maxEndorsementPages = 4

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
	fingerprints []string // of the keys that have not expired
	answered     bool
}

// start begins a look-up, so that slow domains do not add up. Its result waits for the answer.
func (d *Domains) start(ctx context.Context, domain string) func() publishedKeys {
	result := sync.OnceValue(func() publishedKeys { return d.keysOf(ctx, domain) })
	go result()
	return result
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
	for _, key := range report.Keys {
		if key.Expires.IsZero() || time.Now().Before(key.Expires) {
			published.fingerprints = append(published.fingerprints, key.Fingerprint)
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

// vouch notes a gap unless a domain publishes each signing key today, or a key that has endorsed it. A
// replaced key does not count: its successor vouches only for what was logged before a certain time, and
// here that time would be the node's word.
func (c *check) vouch(ctx context.Context, domain string, f *findings) error {
	if f.gap != "" {
		return nil
	}
	published := c.published[domain]()
	if !published.answered {
		f.lacks(position.UnverifiedNoDNS)
		return nil
	}
	vouched := slices.Clone(published.fingerprints)
	isForeign := func(s signature) bool { return !slices.Contains(vouched, s.key) }
	if !slices.ContainsFunc(f.signatures, isForeign) {
		return nil
	}
	var endorsements []*protocol.Endorsement
	for _, issuer := range f.issuers {
		found, err := c.endorsementsOf(ctx, issuer)
		if err != nil {
			return err
		}
		endorsements = append(endorsements, found...)
	}
	for i := 0; i < len(vouched); i++ { // the list grows
		key := c.keys[vouched[i]]
		for _, e := range endorsements {
			if key == nil || e.KeyFingerprint != key.Fingerprint || slices.Contains(vouched, e.Endorsed) {
				continue
			}
			if !e.SignedBy(key) {
				return altered("the signature of its key's endorsement is wrong")
			}
			vouched = append(vouched, e.Endorsed)
		}
	}
	if slices.ContainsFunc(f.signatures, isForeign) {
		f.lacks(position.UnverifiedKey)
	}
	return nil
}

// endorsementsOf returns what the node has of an issuer's endorsements, without verifying them.
func (c *check) endorsementsOf(ctx context.Context, issuer string) ([]*protocol.Endorsement, error) {
	found, asked := c.endorsements[issuer]
	if asked || len(c.endorsements) == maxFetched {
		return found, nil
	}
	request := client.Request{Path: "/declarations/" + string(protocol.KindEndorsement), Query: url.Values{}}
	request.Query.Set("term", issuer)
	for range maxEndorsementPages {
		var page client.DeclarationPage
		if err := c.get(ctx, request, &page); err != nil {
			return nil, err
		}
		for _, d := range page.Declarations {
			if e, err := protocol.ParseEndorsement([]byte(d.Body)); err == nil && e.IssuerID == issuer {
				found = append(found, e)
			}
		}
		if page.Next == "" {
			break
		}
		request.Query.Set("cursor", page.Next)
	}
	c.endorsements[issuer] = found
	return found, nil
}
