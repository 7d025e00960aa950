package domain

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// keyTimes checks the keys' validity periods.
func (c *domainCheck) keyTimes(report *discovery.Report) (list []remark) {
	now := c.now()
	for _, key := range report.Keys {
		add := func(level discovery.Level, fix, format string, args ...any) {
			list = append(list, remark{key.Fingerprint, level, fmt.Sprintf(format, args...), fix})
		}
		if key.Created.After(now.Add(protocol.ClockSkew)) {
			add(discovery.Warn, "", "says that it was created in the future, %s: claims before that are flagged",
				cli.FormatDate(key.Created))
		}
		switch expires := cli.FormatDate(key.Expires); {
		case key.Expires.IsZero():
		case key.Expires.After(now.Add(expiresSoon)):
			add(discovery.Pass, "", "is valid until %s", expires)
		case key.Expires.After(now):
			add(discovery.Warn, "publish its successor now: mir key new", "expires soon, on %s", expires)
		case key.Expires.Add(keptAfterEnd).After(now):
			add(discovery.Pass, "", "was retired on %s: older claims still verify, so keep it until %s", expires,
				cli.FormatDate(key.Expires.Add(keptAfterEnd)))
		default:
			add(discovery.Warn, "", "was retired on %s, over a year ago: remove it, unless its claims must still verify",
				expires)
		}
	}
	return list
}

// allExpired fails a domain that has keys, but none that can still sign.
func (c *domainCheck) allExpired(report *discovery.Report) []finding {
	isUsable := func(key protocol.DomainKey) bool { return key.Expires.IsZero() || key.Expires.After(c.now()) }
	if len(report.Keys) == 0 || slices.ContainsFunc(report.Keys, isUsable) {
		return nil
	}
	return []finding{{Finding: discovery.Finding{
		Level: discovery.Fail, Fix: c.newKey(),
		Message: "every key has expired: new claims are rejected with " + string(protocol.KeyExpired),
	}}}
}

// lifetimes checks how long the answers may be cached. zoneTTL is the TTL at the domain's own name
// servers, or 0 if only the resolver's is known, which may be capped and counts down.
func (c *domainCheck) lifetimes(report *discovery.Report, zoneTTL time.Duration) []finding {
	var list []finding
	record := "set it to 300, which is 5 minutes" // for an alias, whose records are in another domain
	if len(report.DNS.Chain) == 0 {
		public := make([]ed25519.PublicKey, len(report.DNS.Keys))
		for i, key := range report.DNS.Keys {
			public[i] = key.Public
		}
		record = c.records(public...)
	}
	for _, one := range []struct {
		channel protocol.Channel
		what    string
		report  discovery.ChannelReport
		fix     string
	}{
		{protocol.DNS, "TTL of the TXT records", report.DNS, record},
		{protocol.WellKnown, "max-age of the document", report.WellKnown, "Cache-Control: max-age=300"},
	} {
		ttl := one.report.TTL
		if one.channel == protocol.DNS {
			ttl = cmp.Or(zoneTTL, ttl)
		}
		if len(one.report.Keys) == 0 || ttl == 0 {
			continue
		}
		f := discovery.Finding{Channel: one.channel, Level: discovery.Warn, Fix: one.fix}
		switch {
		case one.channel == protocol.DNS && zoneTTL == 0 && ttl <= longLife:
			f = discovery.Finding{Channel: one.channel, Level: discovery.Pass,
				Message: fmt.Sprintf("the resolver keeps the TXT records for %v; their own TTL may be longer", ttl)}
		case ttl < shortLife:
			f.Message = fmt.Sprintf("the %s is %v: caches expire at once, so verification depends on your servers "+
				"being up", one.what, ttl)
		case ttl > longLife:
			f.Message = fmt.Sprintf(
				"the %s is %v: a new key is seen late, and a withdrawn one stays trusted for a long time",
				one.what, ttl)
		default:
			f.Level, f.Fix, f.Message = discovery.Pass, "", fmt.Sprintf("the %s is %v", one.what, ttl)
		}
		list = append(list, finding{Finding: f})
	}
	if chain := report.DNS.Chain; len(chain) > 0 {
		list = append(list, finding{Finding: discovery.Finding{Channel: protocol.DNS, Level: discovery.Warn,
			Message: fmt.Sprintf(
				"the TXT records are an alias (CNAME) of %s: the owner of that name decides which keys are yours",
				displayValue(chain[len(chain)-1]))}})
	}
	return list
}

func (c *domainCheck) isServedHere(public ed25519.PublicKey) bool {
	return slices.ContainsFunc(c.servedHere, func(k protocol.DomainKey) bool { return k.Public.Equal(public) })
}

// ownKey checks that the user's key is published.
func (c *domainCheck) ownKey(report *discovery.Report) []finding {
	if c.public == nil {
		return nil
	}
	holds := func(r discovery.ChannelReport) bool {
		return slices.ContainsFunc(r.Keys, func(k protocol.DomainKey) bool { return bytes.Equal(k.Public, c.public) })
	}
	inDNS, inDocument := holds(report.DNS), holds(report.WellKnown)
	var list []finding
	for _, one := range []struct {
		channel protocol.Channel
		where   string
		here    bool
		there   bool
		fix     string
		status  discovery.Status
	}{
		{protocol.WellKnown, "the well-known document", inDocument, inDNS, c.documentWith(report.WellKnown.Keys),
			report.WellKnown.Status},
		{protocol.DNS, "DNS", inDNS, inDocument, c.records(c.public), report.DNS.Status},
	} {
		f := discovery.Finding{
			Channel: one.channel, Level: discovery.Fail, Message: "your key is not in " + one.where, Fix: one.fix,
		}
		switch {
		case one.here:
			f = discovery.Finding{Channel: one.channel, Level: discovery.Pass, Message: "your key is in " + one.where}
		case one.status == discovery.StatusUnreachable:
			continue // unknown, and already reported
		case inDNS, inDocument && c.isServedHere(c.public):
			continue // DNS is enough, and so is this server's own document
		case inDocument && !c.served(report.WellKnown):
			f.Level, f.Fix = discovery.Warn, "" // a TXT record could not say that the key has expired
			f.Message = "your key has expired, so it belongs only in the well-known document"
		case one.there:
			f.Level = discovery.Warn
		}
		list = append(list, finding{Finding: f})
	}
	return list
}

// documentWith returns where to serve the document, and its text with the key added.
func (c *domainCheck) documentWith(keys []protocol.DomainKey) string {
	all := append(slices.Clone(keys), protocol.DomainKey{Public: c.public, Fingerprint: protocol.Fingerprint(c.public)})
	return discovery.DocumentFix(c.domain, all, c.now())
}

// served reports whether claims verify by a channel now: it has a key that has not expired, and is
// the user's if one was given.
func (c *domainCheck) served(r discovery.ChannelReport) bool {
	return slices.ContainsFunc(r.Keys, func(k protocol.DomainKey) bool {
		return keyend.Published(k).At(c.now()) == "" && (c.public == nil || bytes.Equal(k.Public, c.public))
	})
}

// reservedNames are top-level domains that exist only in closed networks (RFC 6761).
var reservedNames = []string{"test", "localhost", "invalid", "example"}

// closedNetwork suggests a cluster's settings if such a name was looked up on the internet.
func (c *domainCheck) closedNetwork(report *discovery.Report) []finding {
	top := c.domain[strings.LastIndex(c.domain, ".")+1:]
	if len(report.Keys) > 0 || len(c.settings.Resolvers) > 0 || !slices.Contains(reservedNames, top) {
		return nil
	}
	return []finding{{Finding: discovery.Finding{Level: discovery.Warn,
		Message: fmt.Sprintf(
			"names under .%s exist only in closed networks, and you did not name a resolver for one. Did you mean a "+
				"cluster?", top),
		Fix: `eval "$(mir cluster env --dir DIR)"`}}}
}
