package peers

import (
	"context"
	"strings"

	"mirnode/protocol"
)

// policy returns why the operator's settings do not allow a domain as a peer, or nil. The caller
// holds mu.
func (r *Registry) policy(domain string) error {
	e := r.entries[domain]
	switch {
	case domain == r.o.Domain:
		return refuse("it is this node itself")
	case r.blocked(domain):
		return refuse("blocked by this node's operator")
	case r.o.Admission == Open || e != nil && e.seed:
		return nil
	}
	return refuse("not on this node's allowlist")
}

// blocked reports whether the domain or one above it is blocked. The caller holds mu.
func (r *Registry) blocked(domain string) bool {
	for _, name := range r.o.Block {
		if covers(name, domain) {
			return true
		}
	}
	for name := domain; name != ""; _, name, _ = strings.Cut(name, ".") {
		if e := r.entries[name]; e != nil && e.blocked {
			return true
		}
	}
	return false
}

func covers(name, domain string) bool {
	return domain == name || strings.HasSuffix(domain, "."+name)
}

// checkQuota returns why there is no room for one more peer, or nil. Peers that the operator named
// always have room. The caller holds mu.
func (r *Registry) checkQuota(domain string) error {
	if e := r.entries[domain]; e != nil && (e.seed || e.descriptor != nil) {
		return nil
	}
	total, below, registrable := 0, 0, RegistrableDomain(domain)
	for name, e := range r.entries {
		if !e.seed && e.descriptor == nil {
			continue // only a block
		}
		total++
		if !e.seed && RegistrableDomain(name) == registrable {
			below++
		}
	}
	for _, s := range r.sources {
		if s.seed && s.domain == "" {
			total++ // a named address whose domain is not known yet
		}
	}
	switch {
	case total >= r.o.Max:
		return refuse("this node has reached its limit of peers (%d)", r.o.Max)
	case below >= r.o.PerRegistrableDomain:
		return refuse("this node has reached its limit of peers below %s (%d)", registrable, r.o.PerRegistrableDomain)
	}
	return nil
}

// Block makes a domain and all names below it no peers from now on, and stores that.
func (r *Registry) Block(ctx context.Context, domain string) error {
	return r.setBlocked(ctx, domain, true)
}

// Unblock undoes Block. It does not affect blocks by configuration. It returns ErrUnknown if the
// domain is not blocked.
func (r *Registry) Unblock(ctx context.Context, domain string) error {
	return r.setBlocked(ctx, domain, false)
}

func (r *Registry) setBlocked(ctx context.Context, domain string, blocked bool) error {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return err
	}
	r.mu.Lock()
	if e := r.entries[domain]; !blocked && (e == nil || !e.blocked) {
		r.mu.Unlock()
		return ErrUnknown
	}
	if blocked && r.entries[domain] == nil && r.blocks() >= maxBlocks {
		r.mu.Unlock()
		return refuse("this node has reached its limit of blocks (%d)", maxBlocks)
	}
	e := r.entry(domain)
	e.blocked, e.dirty = blocked, true
	r.updateAdmitted()
	r.mu.Unlock()
	r.signal()
	return r.Flush(ctx)
}

// maxBlocks bounds the blocked domains without any other data.
const maxBlocks = 4096

func (r *Registry) blocks() (n int) {
	for _, e := range r.entries {
		if e.blocked {
			n++
		}
	}
	return n
}

// Add makes a domain a peer from now on, as if Options.Domains had named it. It is not stored, so the
// next registry must get it in its options. It reopens a closed peer, whatever its key. The error says why the
// domain cannot be a peer.
func (r *Registry) Add(domain string) error {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if domain == r.o.Domain || r.blocked(domain) {
		return r.policy(domain)
	}
	named := 0
	for name, s := range r.sources {
		if s.seed && name != domain {
			named++
		}
	}
	if named >= r.o.Max {
		return refuse("this node has reached its limit of peers (%d)", r.o.Max)
	}
	r.entry(domain).seed = true
	r.silences.End(domain)
	r.sources[domain] = &source{name: domain, domain: domain, seed: true}
	r.updateAdmitted()
	r.signal()
	return nil
}

// Remove treats a domain from now on as if neither Add nor Options.Domains had named it, which may be
// so already. Under open admission it can remain a peer. The error says that the domain is malformed, or
// that Options.Addresses names it.
func (r *Registry) Remove(domain string) error {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sources {
		if s.url != "" && s.domain == domain {
			return refuse("it is named by the address %s", s.url)
		}
	}
	e := r.entries[domain]
	if e == nil || !e.seed {
		return nil
	}
	e.seed = false
	r.silences.End(domain)
	r.sources[domain] = &source{name: domain, domain: domain, next: r.o.Now().Add(r.spread())}
	r.updateAdmitted()
	return nil
}
