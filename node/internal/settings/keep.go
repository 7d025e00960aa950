package settings

import (
	"errors"
	"fmt"

	"mirnode/internal/serving/logs/partial"
	"mirnode/protocol"
)

// Keep chooses which claims of other nodes' logs the node keeps.
type Keep struct {
	Kinds   string // "all" or "assertions"
	Domains []string
	Days    int // 0: for ever
	CacheMB int
}

const (
	keepAll        = "all"
	keepAssertions = "assertions"

	maxKeepDays    = 36_500
	maxKeepDomains = 200 // the selection is stored as one value of at most 64 KiB
	maxKeepCacheMB = 1_024
)

func (c *Config) keepSettings() []Setting {
	return []Setting{
		text("keep.kinds", "all|assertions", "what the node keeps of other nodes' logs: all, or assertions, which "+
			"leaves out their claims", &c.Keep.Kinds),
		list("keep.domains", "DOMAIN,…", "keep other nodes' claims only if they are from these domains or their "+
			"subdomains; by default, claims from all domains are kept", &c.Keep.Domains),
		number("keep.days", "how many days other nodes' claims are kept after they were logged; 0 for no limit",
			&c.Keep.Days),
		number("keep.cache_mb", "megabytes of memory for claims that a partial node fetches for its readers",
			&c.Keep.CacheMB),
	}
}

func (c *Config) checkKeep() error {
	k := &c.Keep
	for i, name := range k.Domains {
		domain, err := protocol.ParseDomain(name)
		if err != nil {
			return fmt.Errorf("keep.domains: %w", err)
		}
		k.Domains[i] = domain
	}
	switch {
	case k.Kinds != "" && k.Kinds != keepAll && k.Kinds != keepAssertions:
		return fmt.Errorf("keep.kinds: write %s or %s", keepAll, keepAssertions)
	case k.Kinds == keepAssertions && (len(k.Domains) > 0 || k.Days != 0):
		return errors.New("keep.kinds: assertions leaves out all claims of other nodes, so remove keep.domains and keep.days")
	case k.Days < 0 || k.Days > maxKeepDays:
		return fmt.Errorf("keep.days: write a number from 1 to %d, or 0 for no limit", maxKeepDays)
	case len(k.Domains) > maxKeepDomains:
		return fmt.Errorf("keep.domains: name at most %d domains", maxKeepDomains)
	case k.CacheMB > maxKeepCacheMB:
		return fmt.Errorf("keep.cache_mb: write a number from 1 to %d", maxKeepCacheMB)
	case c.Domain == "" && !c.effective().IsMirror() && (k.Kinds == keepAssertions || len(k.Domains) > 0 || k.Days != 0):
		return errors.New("keep: a node without a domain or peers keeps all claims, so set domain or remove keep")
	}
	return nil
}

// Selection returns the claims that the node keeps.
func (c Effective) Selection() partial.Selection {
	s := partial.Selection{AssertionsOnly: c.Keep.Kinds == keepAssertions, Days: c.Keep.Days}
	for _, name := range c.Keep.Domains {
		if domain, err := protocol.ParseDomain(name); err == nil { // Validate has refused any other
			s.Domains = append(s.Domains, domain)
		}
	}
	return s
}
