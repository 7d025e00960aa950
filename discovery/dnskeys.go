package discovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
)

const (
	// keyLabel precedes the domain in the name of the TXT records with its keys (docs/spec/protocol.md,
	// Keys).
	keyLabel = "_mir-key."
	// maxDNSName bounds a name in text form (RFC 1035 section 2.3.4).
	maxDNSName = 253
	// maxProblems and maxText bound the text that a domain can put into a report.
	maxProblems = 16
	maxText     = 300
)

// readDNS queries the domain's TXT records and parses those that hold keys.
func (d *Discoverer) readDNS(ctx context.Context, domain string) ChannelReport {
	c := ChannelReport{Where: keyLabel + domain, FetchedAt: d.cfg.Now()}
	if len(c.Where) > maxDNSName {
		return d.finish(c, StatusAbsent, "the domain is too long to have a record at "+keyLabel)
	}
	answer, err := d.dns.TXT(ctx, c.Where)
	if err != nil {
		var fault *dnsclient.Error
		if errors.As(err, &fault) {
			c.Notes, c.filtered = fault.Notes, fault.Blocked
			c.noResolver = fault.Unsound
		}
		return d.finish(c, StatusUnreachable, clip(err.Error()))
	}
	c.TTL, c.Notes, c.Chain = answer.TTL, answer.Notes, answer.Chain
	c.DNSSEC, c.TrustsAD, c.authoritative = answer.Authenticated, answer.TrustsAD, answer.Authoritative
	c.filtered = answer.Unproven
	c.bare = answer.Bare()
	meant := 0
	seen := make(map[string]bool)
	for _, text := range answer.TXT {
		pub, ours, err := protocol.ParseKeyRecord(text)
		if !ours {
			continue // a TXT record with another purpose
		}
		meant++
		fingerprint := protocol.Fingerprint(pub)
		switch {
		case err != nil:
			c.Problems = append(c.Problems, fmt.Sprintf("the record %q is ignored: %s", clip(text), message(err)))
		case seen[fingerprint]:
			c.Problems = append(c.Problems, fmt.Sprintf("the record %q appears more than once", clip(text)))
		default:
			seen[fingerprint] = true
			c.Keys = append(c.Keys, protocol.DomainKey{Public: pub, Fingerprint: fingerprint})
		}
	}
	c.ExpiresAt = c.FetchedAt.Add(d.cfg.lifetime(c.TTL, answer.HasTTL, len(c.Keys) > 0))
	if meant == 0 {
		c.TTL = max(c.TTL, answer.AliasTTL) // a wildcard's alias hides a new record for that long
		return d.finish(c, StatusAbsent, absence(len(answer.TXT)))
	}
	c = bounded(c)
	return d.finish(c, StatusOK, amount.Count(len(c.Keys), "key"))
}

func absence(others int) string {
	if others == 0 {
		return "there is no TXT record"
	}
	if others == 1 {
		return "the only TXT record does not hold a key"
	}
	return fmt.Sprintf("none of %s holds a key", amount.Count(others, "TXT record"))
}

// bounded limits the numbers of keys and problems, and notes in Problems what it omits.
func bounded(c ChannelReport) ChannelReport {
	if len(c.Keys) > MaxKeys {
		problem := fmt.Sprintf("only %d of %d keys are used, and those with the earliest expiry are left out first",
			MaxKeys, len(c.Keys))
		c.Problems = append([]string{problem}, c.Problems...)
		slices.SortStableFunc(c.Keys, latestExpiryFirst)
		c.Keys = slices.Clone(c.Keys[:MaxKeys]) // frees the rest
	}
	if more := len(c.Problems) - maxProblems; more > 0 {
		c.Problems = append(append([]string(nil), c.Problems[:maxProblems]...), fmt.Sprintf("and %d more", more))
	}
	for i, p := range c.Problems {
		c.Problems[i] = clip(p)
	}
	return c
}

// latestExpiryFirst compares two keys. One without an expiry comes before all others.
func latestExpiryFirst(a, b protocol.DomainKey) int {
	if a.Expires.IsZero() || b.Expires.IsZero() {
		return a.Expires.Compare(b.Expires)
	}
	return b.Expires.Compare(a.Expires)
}

// clip formats an untrusted text for a report: printable and short.
func clip(s string) string { return untrusted.Printable(s, maxText) }

// TXTAnswer has the TXT records of a name.
type TXTAnswer struct {
	Values []string      // each record's strings joined; none if the name or the records do not exist
	Chain  []string      // the CNAME targets, in order
	TTL    time.Duration // of the records or the negative answer, or of the name's CNAME if that is longer
	// Bare means that the reply had no records, no SOA and no authority, which a lame name server can cause.
	Bare bool
	// Notes has the resolver's extended DNS errors (RFC 8914).
	Notes []string
}

// TXT queries the TXT records of any name, without the cache. It serves to find keys that were
// published at a wrong name. The error is a *protocol.UnreachableError if no resolver answers.
func (d *Discoverer) TXT(ctx context.Context, name string) (TXTAnswer, error) {
	answer, err := d.dns.TXT(ctx, name)
	if err != nil {
		return TXTAnswer{}, &protocol.UnreachableError{Domain: name, RetryAfter: d.cfg.FailureTTL, Err: err}
	}
	return TXTAnswer{
		Values: answer.TXT, Chain: answer.Chain, TTL: max(answer.TTL, answer.AliasTTL), Bare: answer.Bare(),
		Notes: answer.Notes,
	}, nil
}
