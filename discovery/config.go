package discovery

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"time"

	"mirnode/internal/base/rootcerts"
	"mirnode/protocol"
)

// Defaults of Config, and fixed limits.
const (
	DefaultMinTTL       = time.Minute
	DefaultMaxTTL       = 24 * time.Hour
	DefaultTTL          = time.Hour
	DefaultNegativeTTL  = 5 * time.Minute
	DefaultFailureTTL   = 5 * time.Second
	DefaultRefetchAge   = time.Second
	DefaultRefetchEvery = 10 * time.Second
	DefaultRefetchBurst = 5
	DefaultTimeout      = 10 * time.Second
	DefaultHTTPTimeout  = 5 * time.Second
	DefaultCacheDomains = 10_000
	DefaultMaxLookups   = 256
	DefaultMaxWaiting   = 1024

	// MaxKeys bounds the keys that are used from one channel of a domain. It is several times what
	// a domain needs that changes its key every two weeks and lists old keys for a year.
	MaxKeys = 128
	// MaxBody bounds the body of any response to the guarded HTTP client, in bytes.
	MaxBody = 64 << 10
	// MaxRedirects bounds the redirects that the guarded HTTP client follows.
	MaxRedirects = 3

	// maxCachedKeys bounds the cache's memory, at about 500 bytes a key, if many domains publish
	// many keys each.
	maxCachedKeys = 100_000
	// minNegativeTTL is the minimal time for which an absence is cached.
	minNegativeTTL = 10 * time.Second
	// busyRetry is the RetryAfter of errors because this node is busy.
	busyRetry = 2 * time.Second
)

// Config has the resolvers, the permitted addresses, and the limits on time and memory. The zero
// value is suitable for the public Internet. Zero fields mean the defaults.
type Config struct {
	// Resolvers are queried in order: "udp://127.0.0.1:53", "tcp://127.0.0.1:53",
	// "tls://192.0.2.1:853#server.name". Empty: the nameservers of /etc/resolv.conf, whose changes are followed.
	Resolvers []string
	// AllowRanges are address ranges to which connections are allowed although they are not public,
	// for tests and closed networks. IPv4-mapped IPv6 addresses need a mapped prefix in addition to
	// the IPv4 one. A node that has only NAT64 needs 64:ff9b::/96, and a gateway that drops private
	// IPv4 addresses in it.
	AllowRanges []netip.Prefix
	// ExtraCAs are trusted in addition to the system's authorities, for HTTPS and DNS over TLS.
	ExtraCAs []*x509.Certificate
	// WellKnownPort is the port of all outgoing HTTPS. 0: 443.
	WellKnownPort int
	// Proxy, if set, chooses the proxy for a request, as in [http.Transport]. The proxy is only asked for
	// addresses that were resolved and checked here, and a direct connection is tried if it fails.
	Proxy func(*http.Request) (*url.URL, error)
	// OwnDomains are served by this machine. If it cannot reach one of them, the cause is probably its own
	// network, so that is never the domain's answer.
	OwnDomains []string

	// MinTTL and MaxTTL bound how long keys are cached, whatever their TTL or max-age; DefaultTTL
	// applies if there is none.
	MinTTL, MaxTTL, DefaultTTL time.Duration
	// NegativeTTL is the maximal time for which "no keys" is cached.
	NegativeTTL time.Duration
	// FailureTTL is the time for which "no answer" is cached.
	FailureTTL time.Duration
	// RefetchAge is the age up to which the cached keys decide that a fingerprint is missing. Older
	// ones are fetched again first.
	RefetchAge time.Duration
	// RefetchEvery and RefetchBurst limit the rate of such fetches for each domain.
	RefetchEvery time.Duration
	RefetchBurst int

	// DNSTryTimeout is how long one resolver has before the next is queried too (2 s), and its
	// answer counts for as long again. DNSTimeout bounds a query over all resolvers
	// (5 s), HTTPTimeout one document with its redirects (5 s), and Timeout a whole look-up
	// including the wait for a free slot (10 s).
	DNSTryTimeout, DNSTimeout, HTTPTimeout, Timeout time.Duration

	// CacheDomains bounds the cached domains with keys, and separately those without.
	CacheDomains int
	// MaxLookups bounds the concurrent look-ups, and MaxWaiting those that wait for a slot. Names
	// under one registrable domain get at most a sixteenth of MaxLookups, and a quarter of both
	// together.
	MaxLookups, MaxWaiting int

	// Observed, if set, is called with the report of each new look-up, after it is cached. The
	// look-ups' goroutines call it concurrently. It must not block, and must not change the report.
	Observed func(*Report)
	// SeenIn, if set, returns the channels in which a key was last seen, or none if that is not known.
	// FindKey asks it about a missing key while a channel gives no answer; see [Report.Gone]. It is
	// called concurrently.
	SeenIn func(ctx context.Context, domain, fingerprint string) []protocol.Channel
	// Memory, if set, is asked about a domain whose document is unusable, or which the resolver may hide.
	Memory Memory

	Logger *slog.Logger     // nil: no logging
	Now    func() time.Time // nil: time.Now
}

// withDefaults sets the zero fields to their defaults and checks the others.
func (c Config) withDefaults() (Config, error) {
	err := errors.Join(
		setDefault("MinTTL", &c.MinTTL, DefaultMinTTL), setDefault("MaxTTL", &c.MaxTTL, DefaultMaxTTL),
		setDefault("DefaultTTL", &c.DefaultTTL, DefaultTTL),
		setDefault("NegativeTTL", &c.NegativeTTL, DefaultNegativeTTL),
		setDefault("FailureTTL", &c.FailureTTL, DefaultFailureTTL),
		setDefault("RefetchAge", &c.RefetchAge, DefaultRefetchAge),
		setDefault("RefetchEvery", &c.RefetchEvery, DefaultRefetchEvery),
		setDefault("RefetchBurst", &c.RefetchBurst, DefaultRefetchBurst),
		setDefault("Timeout", &c.Timeout, DefaultTimeout),
		setDefault("HTTPTimeout", &c.HTTPTimeout, DefaultHTTPTimeout),
		setDefault("CacheDomains", &c.CacheDomains, DefaultCacheDomains),
		setDefault("MaxLookups", &c.MaxLookups, DefaultMaxLookups),
		setDefault("MaxWaiting", &c.MaxWaiting, DefaultMaxWaiting),
		setDefault("WellKnownPort", &c.WellKnownPort, 443))
	if err != nil {
		return c, err
	}
	if c.MinTTL > c.MaxTTL {
		return c, errors.New("discovery: MinTTL is greater than MaxTTL")
	}
	if c.WellKnownPort > 65535 {
		return c, fmt.Errorf("discovery: WellKnownPort %d is not a port", c.WellKnownPort)
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	return c, nil
}

// setDefault sets a field that is 0.
func setDefault[T cmp.Ordered](name string, field *T, value T) error {
	var zero T
	if *field < zero {
		return fmt.Errorf("discovery: %s is negative", name)
	}
	*field = cmp.Or(*field, value)
	return nil
}

// roots returns the certificate authorities to trust, or nil for just the system's.
func (c Config) roots() *x509.CertPool { return rootcerts.With(c.ExtraCAs) }

// lifetime returns how long an answer is cached: within MinTTL and MaxTTL if it has keys, otherwise
// up to NegativeTTL. given reports whether the answer has a TTL.
func (c Config) lifetime(ttl time.Duration, given, keys bool) time.Duration {
	switch {
	case keys && given:
		return min(max(ttl, c.MinTTL), c.MaxTTL)
	case keys:
		return min(max(c.DefaultTTL, c.MinTTL), c.MaxTTL)
	case given:
		return min(max(ttl, minNegativeTTL), c.NegativeTTL)
	}
	return c.NegativeTTL
}
