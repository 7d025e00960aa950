package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/base/dnswait"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

// This file connects the node's parts to its DNS resolver. Whether an answer can be believed is decided in
// discovery. The node only finds out whether it is a domain or the resolver that gives none.

const (
	// watchResolverEvery is how often a mirror that is in trouble tests its resolver.
	watchResolverEvery = 20 * time.Second
	// askOthersAfter is when a resolver that is silent about the node's domain is asked about others too. That
	// silence can use up all the time that the checks of /readyz have.
	askOthersAfter = time.Second
	// maxOtherNames bounds the peers that it is then asked about.
	maxOtherNames = 3
)

// resolverState has what the last tests of the resolver found.
type resolverState struct {
	fault       atomic.Pointer[string] // nil if testResolver passed
	domainFault atomic.Pointer[string] // nil unless checkResolver failed for the node's own domain alone
}

func (r *resolverState) doubt() string {
	if fault := r.fault.Load(); fault != nil {
		return *fault
	}
	return ""
}

// check reports the last test without repeating it, and leaves the node ready. It is for a mirror.
func (r *resolverState) check() api.Check {
	return api.Check{Name: "resolver", Ready: func(context.Context) error { return nil }, Doubt: r.doubt}
}

// testResolver asks for the node's own keys, past discovery's cache. The error names the resolvers.
func (p *parts) testResolver(ctx context.Context) error {
	_, err := p.discoverer.TXT(ctx, "_mir-key."+p.probeDomain())
	if err == nil {
		p.resolver.fault.Store(nil)
		return nil
	}
	err = resolverFault(err)
	if ctx.Err() == nil && p.resolver.fault.Swap(new(err.Error())) == nil {
		p.logger.Warn("until the DNS resolver answers for this name, no domain is blamed for its silence",
			"name", p.probeDomain(), "error", errors.Unwrap(err))
	}
	return err
}

func resolverFault(lookUp error) error {
	return fmt.Errorf("the DNS resolver does not work: %w", errors.Unwrap(lookUp))
}

// checkResolver is the check of /readyz. Unlike testResolver, whose caution protects other domains, it blames the
// resolver only if that also fails for other names. A node whose own domain is broken still accepts claims.
func (p *parts) checkResolver(ctx context.Context) error {
	answersForOthers := make(chan bool, 1)
	askOthers := func() { answersForOthers <- p.config.Domain != "" && p.resolvesOthers(ctx) }
	timer := time.AfterFunc(askOthersAfter, askOthers)
	_, err := p.discoverer.TXT(ctx, "_mir-key."+p.probeDomain())
	if notAsked := timer.Stop(); notAsked && err != nil {
		askOthers()
	}
	switch {
	case err == nil:
		p.resolver.fault.Store(nil) // so that testResolver logs the next fault
		p.resolver.domainFault.Store(nil)
		return nil
	case <-answersForOthers:
		p.resolver.domainFault.Store(new(errors.Unwrap(err).Error()))
		return nil
	}
	p.resolver.domainFault.Store(nil)
	return resolverFault(err)
}

// resolvesOthers reports whether the resolver answers for a named peer, or for the parent zone if the node names
// none. It asks for random names, because a resolver that has lost its network still answers from its cache.
func (p *parts) resolvesOthers(ctx context.Context) bool {
	own := peers.RegistrableDomain(p.config.Domain)
	zones := slices.DeleteFunc(p.namedPeers(), func(peer string) bool { return peers.RegistrableDomain(peer) == own })
	if len(zones) == 0 {
		_, parent, _ := strings.Cut(own, ".")
		zones = []string{parent}
	}
	zones = zones[:min(len(zones), maxOtherNames)]
	results := make(chan error, len(zones))
	for _, zone := range zones {
		go func() {
			_, err := p.discoverer.TXT(ctx, "_mir-key."+strings.ToLower(rand.Text())+"."+zone)
			results <- err
		}()
	}
	for range zones {
		if <-results == nil {
			return true
		}
	}
	return false
}

// resolverWorks reports whether the resolver answers for the node's own domain, or for that of a peer in contact.
// A mirror needs the latter if its first peer is the one that has failed.
func (p *parts) resolverWorks(ctx context.Context) bool {
	living := p.namedInSync()
	domains := append([]string{p.probeDomain()}, living[:min(len(living), 1)]...)
	return slices.ContainsFunc(domains, func(domain string) bool {
		_, err := p.discoverer.TXT(ctx, "_mir-key."+domain)
		return err == nil
	})
}

// openResolverWatch keeps a mirror's status true, since no request may make a mirror test its resolver.
func (p *parts) openResolverWatch(context.Context) (view.Part, error) {
	watch := func(ctx context.Context) {
		isCutOff := !p.mirroring.catchUp.CatchingUp() && len(p.namedInSync()) == 0
		if isCutOff || p.resolver.doubt() != "" {
			_ = p.testResolver(ctx) // it keeps its result
		}
	}
	job := view.Job{Step: view.Every(watchResolverEvery, view.Infallible(watch)), Delay: watchResolverEvery}
	return view.Part{Jobs: []view.Job{job}}, nil
}

// tokenResolver returns what package issuers looks for tokens with.
func (p *parts) tokenResolver() issuers.DNS {
	if p.config.IsMirror() {
		return mirrorResolver{txtResolver{p}}
	}
	return txtResolver{p}
}

// txtResolver looks up TXT records past discovery's cache.
type txtResolver struct{ parts *parts }

// TXT returns the records at a name.
func (t txtResolver) TXT(ctx context.Context, name string) ([]string, error) {
	values, _, err := t.TXTWithTTL(ctx, name)
	return values, err
}

// TXTWithTTL returns the records at a name, and how long the resolver keeps its answer. If there is no
// answer, it tests the resolver, to tell whose fault that is.
func (t txtResolver) TXTWithTTL(ctx context.Context, name string) ([]string, time.Duration, error) {
	answer, err := t.parts.discoverer.TXT(ctx, name)
	if err != nil && ctx.Err() == nil && (t.parts.testResolver(ctx) != nil || errors.Is(err, dnswait.ErrNoResolver)) {
		err = fmt.Errorf("%w: %w", issuers.ErrResolverDown, err)
	}
	if slices.ContainsFunc(answer.Values, isToken) {
		t.parts.misses.Found(name)
	}
	if answer.Bare && t.expectsToken(name) && t.parts.misses.Excuse(name) {
		err = dnswait.ErrBare
	}
	return answer.Values, answer.TTL, err
}

func isToken(value string) bool {
	return strings.HasPrefix(strings.TrimSpace(value), protocol.VerifyPrefix)
}

// expectsToken reports whether an issuer's domain is confirmed by a token at a name.
func (t txtResolver) expectsToken(name string) bool {
	directory := t.parts.issuing.directory
	domain, isForTokens := strings.CutPrefix(name, protocol.VerifyLabel)
	return isForTokens && slices.ContainsFunc(directory.Holders(domain), func(id string) bool {
		present, isConfirmed := directory.DomainOf(id)
		return isConfirmed && present == domain
	})
}

// mirrorResolver also tells package issuers about domains that a filter hides.
type mirrorResolver struct{ txtResolver }

// Hidden reports whether the resolver may hide a domain, and returns the keys that others see there.
func (m mirrorResolver) Hidden(ctx context.Context, domain string) (isHidden bool, keys []string, _ error) {
	report, err := m.parts.discoverer.Refresh(ctx, domain)
	if err != nil { // discovery's rate limit is meant for strangers, and package issuers has limits of its own
		m.parts.discoverer.Forget(domain)
		report, err = m.parts.discoverer.Keys(ctx, domain)
	}
	if err != nil {
		return false, nil, err
	}
	for _, key := range report.Keys {
		keys = append(keys, key.Fingerprint)
	}
	return report.Hidden, keys, nil
}

// InSync returns the named nodes whose latest entries the mirror has.
func (m mirrorResolver) InSync() []string { return m.parts.namedInSync() }

// namedInSync returns the named peers that are in contact, and none of whose logs is still being fetched.
func (p *parts) namedInSync() []string {
	named := p.namedPeers()
	for _, log := range p.federation.Coverage().Now().Details(p.now()).Logs {
		if log.Health == client.HealthNoContact || log.Health == client.HealthCatchingUp {
			named = slices.DeleteFunc(named, func(domain string) bool { return domain == log.Domain })
		}
	}
	return named
}
