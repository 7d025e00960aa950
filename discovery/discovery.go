// Package discovery finds the keys that a domain publishes: in TXT records at _mir-key.{domain} and
// in https://{domain}/.well-known/mir.json (docs/spec/protocol.md, Keys).
//
// # Records and documents
//
//	_mir-key.shop.example.com. 300 IN TXT "mir-key=<43 base64url characters>"
//	{"keys":[{"pub":"<43 characters>","fingerprint":"<64 hex>","alg":"Ed25519","created":"…","expires":null}]}
//
// Both channels are read concurrently. A key is found if either of them has it, and the report
// lists the differences. The package strictly distinguishes a domain that answered without the key
// (a verdict, KEY_NOT_FOUND) from one that did not answer (no verdict,
// [protocol.UnreachableError]). [Report.Gone] decides between the two.
//
// # Limits
//
// Anybody can make a node look up a domain. Requests therefore go only to public addresses, and
// only over HTTPS (see [NewHTTPClient]). Responses are limited in size and time. There is one
// look-up at a time for each domain, and a limited number in total. Results are cached, including
// negative ones. A fingerprint that is not in the cache causes a new look-up only within the
// domain's rate limit. If a limit is reached, the result is an UnreachableError, never
// KEY_NOT_FOUND.
//
// # API
//
// [New] returns a [Discoverer]. [Discoverer.FindKey] returns one key, for verification;
// [Discoverer.Keys] returns the whole report with its findings, for the domain's owner.
package discovery

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/time/rate"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/dnswait"
	"mirnode/protocol"
)

// Discoverer finds and caches domains' keys. It is safe for concurrent use.
type Discoverer struct {
	cfg     Config
	dns     *dnsclient.Client
	http    *http.Client
	cache   *cache
	budgets budgets
	calls   callGroup
	stats   counters

	ctx  context.Context // of all look-ups, which outlive their callers' contexts; ends with Close
	stop context.CancelFunc
}

// New checks the configuration and returns a Discoverer, which must be closed.
func New(cfg Config) (*Discoverer, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	d := &Discoverer{cfg: cfg}
	if d.dns, err = newDNSClient(cfg); err != nil {
		return nil, err
	}
	d.http = newHTTPClient(cfg, d.dns)
	if d.cache, err = newCache(cfg.CacheDomains); err != nil {
		return nil, fmt.Errorf("discovery: creating the cache: %w", err)
	}
	d.budgets = budgets{every: cfg.RefetchEvery, burst: cfg.RefetchBurst}
	if d.budgets.domains, err = lru.New[string, *rate.Limiter](cfg.CacheDomains); err != nil {
		return nil, fmt.Errorf("discovery: creating the rate limits: %w", err)
	}
	d.calls.slots = make(chan struct{}, cfg.MaxLookups)
	d.calls.limit = cfg.MaxLookups + cfg.MaxWaiting
	if d.calls.domains, err = newDomainLimits(cfg.MaxLookups, d.calls.limit); err != nil {
		return nil, fmt.Errorf("discovery: creating the limits of domains: %w", err)
	}
	d.calls.byName = make(map[string]*call)
	d.ctx, d.stop = context.WithCancel(context.Background())
	return d, nil
}

// Close cancels running look-ups and waits for them. Later calls use only the cache, or return a
// *protocol.UnreachableError.
func (d *Discoverer) Close() error {
	d.calls.mu.Lock()
	d.calls.closed = true
	d.calls.mu.Unlock()
	d.stop()
	d.calls.running.Wait()
	d.http.CloseIdleConnections()
	return nil
}

// FindKey returns the domain's key with the fingerprint (64 lower-case hex digits). The error is a
// *protocol.Error with INVALID_SCHEMA (the domain is malformed) or KEY_NOT_FOUND (the domain
// answered and has no such key); a *protocol.UnreachableError (no answer, or a limit is reached);
// or that of ctx. The look-up continues, within its own limits, after ctx has ended.
func (d *Discoverer) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	if e, ok := d.cache.positive.Get(domain); ok && e.fresh(d.cfg.Now()) {
		if key, ok := e.keys[fingerprint]; ok {
			d.stats.hits.Add(1)
			return key, nil
		}
	}
	return d.findKey(ctx, domain, fingerprint)
}

// maxRounds bounds findKey: the cache, a running look-up, a new look-up.
const maxRounds = 3

// findKey is the part of FindKey for keys that are not in the cache.
func (d *Discoverer) findKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return protocol.FoundKey{}, err
	}
	began := d.cfg.Now()
	e, fetched := d.cache.get(domain), false // fetched: e is of a look-up that this call waited for
	for range maxRounds {
		now := d.cfg.Now()
		why := needed
		if e != nil && (fetched || e.fresh(now)) {
			if key, ok := e.keys[fingerprint]; ok {
				key.Cached = !fetched
				return key, nil
			}
			if e.final(began, now, d.cfg.RefetchAge) {
				return protocol.FoundKey{}, d.missing(ctx, e, fingerprint, now, !fetched)
			}
			why = refetch
		}
		if e, err = d.fetch(ctx, domain, why, e); err != nil {
			return protocol.FoundKey{}, err
		}
		fetched = true
	}
	// Not reached unless the clock goes back: the last look-up was started here.
	return protocol.FoundKey{}, &protocol.UnreachableError{Domain: domain, RetryAfter: busyRetry, Err: errBusy}
}

// missing returns the error for a fingerprint that is not in the domain's entry, which must be
// final.
func (d *Discoverer) missing(ctx context.Context, e *entry, fingerprint string, now time.Time, cached bool) error {
	if cached {
		d.stats.negativeHits.Add(1)
	}
	r := e.report
	var seenIn []protocol.Channel
	if r.unreachable() && d.cfg.SeenIn != nil {
		seenIn = d.cfg.SeenIn(ctx, r.Domain, fingerprint)
	}
	if !r.Gone(fingerprint, seenIn) {
		wait := max(d.cfg.RefetchAge-now.Sub(e.agesFrom), time.Second)
		return &protocol.UnreachableError{Domain: r.Domain, RetryAfter: wait, Err: r.Silence()}
	}
	return &protocol.Error{
		Code: protocol.KeyNotFound,
		Message: fmt.Sprintf("%s publishes no key with the fingerprint %s (it publishes %s)", r.Domain,
			clip(fingerprint), amount.Count(len(r.Keys), "key")),
		Hint: reportText(r, now),
	}
}

// WebServerError is the cause of a [protocol.UnreachableError] if the fault is in the domain's web
// server, or on the way to one of Config.OwnDomains.
type WebServerError struct {
	Cause string // without addresses, so that it may be published
	Err   error  // all details
}

// Error returns the text of Err.
func (e *WebServerError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *WebServerError) Unwrap() error { return e.Err }

// Silence returns why the report may be incomplete, or nil if both channels answered and no key is undecided.
func (r *Report) Silence() error {
	switch {
	case r.unreachable():
	case len(r.Undecided) == 0:
		return nil
	case len(r.DNS.Excused)+len(r.WellKnown.Excused) > 0:
		return dnswait.ErrBare
	case r.Hidden:
		return errHidden
	default:
		return &WebServerError{Cause: r.WellKnown.cause, Err: errors.New(r.WellKnown.cause)}
	}
	err := silence(r)
	if r.WellKnown.Status == StatusUnreachable && r.WellKnown.cause != "" {
		return &WebServerError{Cause: r.WellKnown.cause, Err: err}
	}
	return err
}

// silence returns the errors of the channels that gave no answer, in one line.
func silence(r *Report) error {
	var faults []string
	for _, c := range []ChannelReport{r.WellKnown, r.DNS} {
		if c.Status == StatusUnreachable {
			faults = append(faults, c.Where+": "+c.Detail)
		}
	}
	return errors.New(strings.Join(faults, "; "))
}

// Keys returns what the domain publishes, from the cache until that expires. A channel that does
// not answer is not an error, but noted in the report. The error is a *protocol.Error with
// INVALID_SCHEMA, a *protocol.UnreachableError if this node is busy, or that of ctx.
func (d *Discoverer) Keys(ctx context.Context, domain string) (*Report, error) {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return nil, err
	}
	e := d.cache.get(domain)
	if e != nil && e.fresh(d.cfg.Now()) {
		return e.report, nil
	}
	return d.reportOf(d.fetch(ctx, domain, needed, e))
}

// Refresh is Keys without the cache, within the domain's rate limit. If that is reached, the error
// is a *protocol.UnreachableError with the time to retry.
func (d *Discoverer) Refresh(ctx context.Context, domain string) (*Report, error) {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return nil, err
	}
	return d.reportOf(d.fetch(ctx, domain, refetch, d.cache.get(domain)))
}

func (d *Discoverer) reportOf(e *entry, err error) (*Report, error) {
	if err != nil {
		return nil, err
	}
	return e.report, nil
}

// Known reports whether FindKey would return now without a look-up: from the cache, or because the
// domain's rate limit is reached. Callers use it to charge clients for look-ups.
func (d *Discoverer) Known(domain, fingerprint string) bool {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return true
	}
	now := d.cfg.Now()
	e := d.cache.get(domain)
	if e == nil || !e.fresh(now) {
		return false
	}
	if _, ok := e.keys[fingerprint]; ok {
		return true
	}
	return e.final(now, now, d.cfg.RefetchAge) || !d.budgets.left(domain, now)
}

// Forget removes the domain from the cache and resets its rate limit, for operators. A running
// look-up is repeated, because it may have read what the domain published before.
func (d *Discoverer) Forget(domain string) {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return
	}
	d.calls.mu.Lock()
	defer d.calls.mu.Unlock()
	d.cache.remove(domain)
	d.budgets.domains.Remove(domain)
	if running, ok := d.calls.byName[domain]; ok {
		running.outdated = true
	}
}
