// Package dnsclient queries the configured resolvers for TXT, SRV and address records. It
// distinguishes a negative answer from no answer.
//
// # Resolvers
//
// A resolver is given by its IP address:
//
//	udp://127.0.0.1:53             plain DNS, with TCP if the answer does not fit (the default)
//	tcp://127.0.0.1:53             plain DNS over TCP only (RFC 7766)
//	tls://192.0.2.1:853#dns.name   DNS over TLS (RFC 7858), strict: the certificate must be valid for dns.name
//
// They are queried in order, the next one only if one fails or is slow. A slow resolver can still
// answer while the next one is queried. If DNSSEC validation fails at a
// resolver, that result is final: otherwise a resolver that does not validate would overrule one
// that does. Few resolvers report the reason for SERVFAIL, so the client repeats the query without
// validation (CD, RFC 4035 section 3.2.2). If that succeeds, validation has failed.
//
// A query over UDP without an answer is repeated until the resolver's time-out.
//
// Without configured resolvers the usable nameservers of resolv.conf are queried, or on Windows
// those of the network adapters. The client notices a change of those within five seconds. While there
// are none, look-ups fail.
//
// # Answers
//
// An answer must match the question. CNAME chains are followed inside an answer and with further
// queries, up to 8 links. The client requests the AD bit (RFC 6840 section 5.7), but trusts it only
// from a configured resolver that is on loopback or reached over TLS. For a nameserver of
// resolv.conf, it must be on loopback and the file must have the option trust-ad. Docker's resolver
// is never trusted.
//
// A referral is no answer. A negative answer without its zone's SOA, and an address that is not public,
// count only from a resolver that passes a control, which control.go describes.
//
// [Client.TXT], [Client.Services] and [Client.Addresses] return an [Answer] if a resolver answered,
// including a negative answer, and an [*Error] otherwise. A Client is safe for concurrent use.
package dnsclient

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"time"

	"github.com/miekg/dns"

	"mirnode/internal/base/dnswait"
)

// Limits of a look-up.
const (
	// MaxChain is the maximal number of CNAME links.
	MaxChain = 8
	// DefaultTryTimeout is how long one resolver has before the next is queried too. Its answer
	// counts for as long again, including the fallback to TCP.
	DefaultTryTimeout = 2 * time.Second
	// DefaultTimeout bounds a look-up over all resolvers and CNAME links.
	DefaultTimeout = 5 * time.Second
	// ResolutionDelay is how long the client waits for an address family once the other has an
	// acceptable address (RFC 8305 section 3).
	ResolutionDelay = 50 * time.Millisecond
	// maxResolvers bounds the configured resolvers.
	maxResolvers = 8
)

// Options has the resolvers of a Client and its time-outs.
type Options struct {
	Resolvers  []string       // in order of preference; empty: the nameservers of ResolvConf
	ResolvConf string         // "": the system's resolvers
	Roots      *x509.CertPool // authorities for tls:// resolvers; nil: the system's
	TryTimeout time.Duration  // 0: DefaultTryTimeout
	Timeout    time.Duration  // 0: DefaultTimeout
	Logger     *slog.Logger   // for warnings about unusable nameservers, and for bugs; nil: no logging
	// Usable reports whether an address is public, or expected in this network. nil accepts all.
	Usable func(netip.Addr) bool
	// KeyDomains probably have keys in DNS. The control asks for those of the first few.
	KeyDomains []string
}

// Client queries resolvers. It keeps no connections between look-ups.
type Client struct {
	resolvers  func() ([]resolver, error) // at least one, or an error
	usable     func(netip.Addr) bool
	controls   controls
	tryTimeout time.Duration
	timeout    time.Duration
	logger     *slog.Logger // may be nil
}

// Answer is the result of a look-up. Without records, the name or its records of that type do not
// exist.
type Answer struct {
	TXT       []string     // each record's strings joined
	Addresses []netip.Addr // IPv4 first; mapped addresses are unchanged
	// in the answer's order; a Host of "" means that there is no such service (RFC 2782)
	Services      []Service
	Chain         []string      // the CNAME targets, in order
	TTL           time.Duration // the minimum over the chain and the records, or the negative TTL (RFC 2308)
	AliasTTL      time.Duration // of the name's own CNAME, which a resolver may keep for longer than TTL
	HasTTL        bool          // false for a negative answer without SOA, which has no TTL
	Authenticated bool          // each answer had the AD bit, from a resolver that is trusted
	TrustsAD      bool          // each queried resolver is trusted to set the AD bit
	Missing       bool          // NXDOMAIN: the name itself, or the one that its chain ends at, does not exist
	// each answer had the AA bit and no offer of recursion: it came from the name's own servers, which do
	// not validate
	Authoritative bool
	Partial       bool     // one address family is missing, because it was slow
	Notes         []string // extended DNS errors (RFC 8914)
	// Unproven means that the answer counts only because its resolver has passed the control.
	Unproven bool
}

// Bare reports whether the answer has no records, no SOA and no authority. A working resolver gives such
// an answer when it has asked a lame name server.
func (a Answer) Bare() bool { return a.Unproven && !a.Authoritative && len(a.Addresses) == 0 }

// Service is an SRV record (RFC 2782).
type Service struct {
	Host             string // in lower case, without trailing dot
	Port             uint16
	Priority, Weight uint16
}

// Error is returned if no resolver answered. It says nothing about the name.
type Error struct {
	Question string   // "TXT _mir-key.example.com"
	Reason   string   // the error of each resolver
	Bogus    bool     // DNSSEC validation failed at a resolver
	Blocked  bool     // a resolver's own policy has replaced the answer
	Unsound  bool     // there is no resolver, or all have failed the control
	Notes    []string // extended DNS errors (RFC 8914)
	Err      error    // the last cause; may be nil
}

func (e *Error) Error() string { return "no answer for " + e.Question + ": " + e.Reason }

// Is matches [dnswait.ErrBlocked] for a blocked name, and [dnswait.ErrNoResolver] if no resolver is sound.
func (e *Error) Is(target error) bool {
	return (e.Blocked && target == dnswait.ErrBlocked) || (e.Unsound && target == dnswait.ErrNoResolver)
}

// Unwrap returns the last resolver's error.
func (e *Error) Unwrap() error { return e.Err }

// New returns a Client. It checks the form of the resolvers and sends nothing.
func New(o Options) (*Client, error) {
	if len(o.Resolvers) > maxResolvers {
		return nil, fmt.Errorf("%d resolvers are configured, but at most %d are allowed",
			len(o.Resolvers), maxResolvers)
	}
	c := &Client{tryTimeout: o.TryTimeout, timeout: o.Timeout, usable: o.Usable, logger: o.Logger}
	c.controls.domains = o.KeyDomains[:min(len(o.KeyDomains), maxKnownKeys)]
	if c.usable == nil {
		c.usable = func(netip.Addr) bool { return true }
	}
	if c.tryTimeout <= 0 {
		c.tryTimeout = DefaultTryTimeout
	}
	if c.timeout <= 0 {
		c.timeout = DefaultTimeout
	}
	if len(o.Resolvers) == 0 {
		c.resolvers = followSystem(o.ResolvConf, o.Logger).current
		return c, nil
	}
	var configured []resolver
	sessions := tls.NewLRUClientSessionCache(maxResolvers)
	for _, name := range o.Resolvers {
		r, err := parseResolver(name)
		if err != nil {
			return nil, err
		}
		if r.tls != nil {
			r.tls.RootCAs = o.Roots
			r.tls.ClientSessionCache = sessions
		}
		configured = append(configured, r)
	}
	c.resolvers = func() ([]resolver, error) { return configured, nil }
	return c, nil
}

// TXT queries a name's TXT records.
func (c *Client) TXT(ctx context.Context, name string) (Answer, error) {
	return c.records(ctx, name, dns.TypeTXT)
}

// Services queries a name's SRV records.
func (c *Client) Services(ctx context.Context, name string) (Answer, error) {
	return c.records(ctx, name, dns.TypeSRV)
}

func (c *Client) records(ctx context.Context, name string, qtype uint16) (Answer, error) {
	return c.believe(ctx, func(ctx context.Context, controlled bool) (Answer, error) {
		return c.lookup(ctx, request{name: name, qtype: qtype, controlled: controlled})
	})
}

// half is the result of the query for one address family.
type half struct {
	qtype  uint16
	answer Answer
	err    error
}

// Addresses queries a name's A and AAAA records concurrently. If only one of the queries is
// answered, with addresses, those are the result. Once one family has addresses that the function
// will accepts, it waits only ResolutionDelay for the other; the answer is then Partial. If will is
// nil, it always waits for both.
func (c *Client) Addresses(ctx context.Context, host string, will func([]netip.Addr) (do bool)) (Answer, error) {
	return c.believe(ctx, func(ctx context.Context, controlled bool) (Answer, error) {
		return c.bothFamilies(ctx, host, will, controlled)
	})
}

func (c *Client) bothFamilies(
	ctx context.Context, host string, will func([]netip.Addr) bool, controlled bool,
) (Answer, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the query that is still running
	halves := make(chan half, 2)
	for _, qtype := range []uint16{dns.TypeA, dns.TypeAAAA} {
		go func() {
			answer, err := c.lookup(ctx, request{name: host, qtype: qtype, controlled: controlled})
			halves <- half{qtype, answer, err}
		}()
	}
	first := <-halves
	if will == nil || first.err != nil || !will(first.answer.Addresses) {
		return join(first, <-halves)
	}
	delay := time.NewTimer(ResolutionDelay)
	defer delay.Stop()
	select {
	case second := <-halves:
		return join(first, second)
	case <-delay.C:
		first.answer.Partial = true
		return first.answer, nil
	}
}

// join combines the results of both families, IPv4 first.
func join(v4, v6 half) (Answer, error) {
	if v4.qtype != dns.TypeA {
		v4, v6 = v6, v4
	}
	for _, pair := range [][2]half{{v4, v6}, {v6, v4}} {
		failed, other := pair[0], pair[1]
		switch {
		case failed.err == nil:
		case len(other.answer.Addresses) > 0:
			return other.answer, nil
		default:
			return Answer{}, failed.err
		}
	}
	return merge(v4.answer, v6.answer), nil
}

// merge combines the answers for the two address families.
func merge(a, b Answer) Answer {
	a.Addresses = append(a.Addresses, b.Addresses...)
	if !a.HasTTL || b.HasTTL && b.TTL < a.TTL {
		a.TTL, a.HasTTL = b.TTL, b.HasTTL
	}
	a.Authenticated = a.Authenticated && b.Authenticated
	a.TrustsAD = a.TrustsAD && b.TrustsAD
	a.Authoritative = a.Authoritative && b.Authoritative
	a.Missing = a.Missing && b.Missing
	a.Unproven = a.Unproven || b.Unproven
	for _, note := range b.Notes {
		if !slices.Contains(a.Notes, note) {
			a.Notes = append(a.Notes, note)
		}
	}
	return a
}
