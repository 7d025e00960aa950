// Package partial lets a node keep only some of the claims in other nodes' logs.
//
// A partial node still mirrors and cosigns every log. It keeps all records of its own logs, and all
// records that are not claims, because those are few and decide what can be trusted. The
// [Selection] chooses among the other claims.
//
// The [Keeper] makes the store match the selection: it drops claims that fall outside, and fetches
// those that a wider selection adds. [Claims] answers readers. It uses the store if that is certain
// to have the whole answer. Otherwise it fetches the answer from a peer and verifies every claim in
// it, or refuses with refusal.NotHeld. It never takes the absence of a claim here for its absence
// everywhere.
package partial

import (
	"slices"
	"strings"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// Selection says which claims of other nodes' logs are kept. The zero value keeps all. Its JSON is a
// stored format.
type Selection struct {
	// AssertionsOnly keeps none of them.
	AssertionsOnly bool `json:"assertionsOnly,omitempty"`
	// Domains, in lower case, keeps only claims of these domains and of their subdomains. Empty: all.
	Domains []string `json:"domains,omitempty"`
	// Days keeps a claim for so many days after it was last logged. Zero: for ever.
	Days int `json:"days,omitempty"`
}

// Whole reports whether the selection keeps everything.
func (s Selection) Whole() bool { return !s.AssertionsOnly && len(s.Domains) == 0 && s.Days == 0 }

func (s Selection) keepsDomain(domain string) bool {
	return !s.AssertionsOnly && (len(s.Domains) == 0 || slices.ContainsFunc(s.Domains, func(kept string) bool {
		rest, ends := strings.CutSuffix(domain, kept)
		return ends && (rest == "" || strings.HasSuffix(rest, "."))
	}))
}

func (s Selection) keepsLogged(at, now time.Time) bool {
	return !s.AssertionsOnly && (s.Days == 0 || at.After(now.Add(-time.Duration(s.Days)*24*time.Hour)))
}

// covers reports whether the selection keeps every claim that a query can find. No log accepts a
// claim long before its timestamp, so a lower bound on timestamps is also one on the entries' times.
func (s Selection) covers(q store.Query, now time.Time) bool {
	return s.keepsDomain(strings.ToLower(q.Domain)) && s.keepsLogged(q.After.Add(-protocol.ClockSkew), now)
}

// includes reports whether the selection keeps every claim that another one keeps.
func (s Selection) includes(other Selection) bool {
	switch {
	case other.AssertionsOnly:
		return true
	case s.AssertionsOnly,
		s.Days != 0 && (other.Days == 0 || other.Days > s.Days),
		len(s.Domains) > 0 && len(other.Domains) == 0:
		return false
	}
	return !slices.ContainsFunc(other.Domains, func(domain string) bool { return !s.keepsDomain(domain) })
}
