package anchors

import (
	"slices"
	"time"
)

// Witnessed records that a quorum of other nodes saw a domain publish an issuer's key until a time,
// which this node has missed. It changes nothing about a key that this node has seen itself.
func (r *Registry) Witnessed(issuer, home, domain, key string, until time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.makeRoom(issuer, home) {
		return
	}
	r.change(issuer, func(f *facts) {
		i := slices.IndexFunc(f.Domains, func(p publisher) bool { return p.Domain == domain })
		if i < 0 {
			if len(f.Domains) == maxDomains {
				return
			}
			i, f.Domains = len(f.Domains), append(f.Domains, publisher{Domain: domain, Keys: map[string]int64{}})
		}
		p := &f.Domains[i]
		switch gone, known := p.Keys[key]; {
		case !known:
			p.Heard = append(p.Heard, key)
		case !slices.Contains(p.Heard, key) || gone >= until.UnixMilli():
			return
		}
		p.Keys[key] = until.UnixMilli()
		r.unread.Add(issuer)
		r.untimed.Add(issuer)
		r.askSoon(issuer, domain) // it may still publish the key
	})
}
