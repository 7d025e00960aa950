package hosted

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"mirnode/internal/base/dnswait"
	"mirnode/internal/base/refusal"
	"mirnode/internal/format/misplaced"
	"mirnode/protocol"
)

const (
	// maxFound bounds the TXT records that a check shows, and maxFoundBytes the length of each.
	maxFound      = 10
	maxFoundBytes = 200
	// maxTokenText bounds the bytes of a record that a message repeats.
	maxTokenText = 80
)

// printable returns outside records in a form that can be shown: few, short and printable.
func printable(values []string) []string {
	var found []string
	for _, v := range values[:min(len(values), maxFound)] {
		if len(v) > maxFoundBytes {
			v = v[:maxFoundBytes] + "..."
		}
		quoted := fmt.Sprintf("%+q", v)
		found = append(found, strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`))
	}
	return found
}

// explain describes what a domain has instead of the token, and what to do.
func (h *Issuers) explain(ctx context.Context, c *DomainCheck) {
	record := fmt.Sprintf("set the TXT record %s to %s", c.Name, c.Value)
	c.Hint = record
	near := slices.IndexFunc(c.Found, func(v string) bool { return strings.Contains(strings.ToLower(v), c.Value) })
	other := slices.IndexFunc(c.Found, isToken)
	switch {
	case near >= 0:
		c.Detail = fmt.Sprintf("%s holds %s: the token is there, but has extra characters around it or is "+
			"in upper case",
			c.Name, tokenText(c.Found[near]))
		c.Hint = "write exactly " + c.Value + ", without quotation marks"
	case other >= 0:
		c.Detail = fmt.Sprintf("%s holds a different token, %s, which is from an earlier attempt or belongs to "+
			"another issuer",
			c.Name, tokenText(c.Found[other]))
		c.Hint = record + "; a name can hold several TXT records, so you can keep another issuer's token"
	case len(c.Found) > 0 && h.foundWildcard(ctx, c):
		c.Detail = fmt.Sprintf("%s has no TXT record of its own, so the zone's wildcard answers with %s",
			c.Name, tokenText(c.Found[0]))
		h.findMisplaced(ctx, c)
	case len(c.Found) > 0:
		c.Detail = fmt.Sprintf("%s holds TXT records, but none of them is the token; the first is %s",
			c.Name, tokenText(c.Found[0]))
		h.findMisplaced(ctx, c)
	default:
		c.Detail = fmt.Sprintf("there is no TXT record at %s", c.Name)
		h.findMisplaced(ctx, c)
	}
	c.Hint += "; " + dnswait.Advice(c.cachedFor)
}

// foundWildcard reports whether the records that a check has found come from a wildcard.
func (h *Issuers) foundWildcard(ctx context.Context, c *DomainCheck) bool {
	values, err := h.options.DNS.TXT(ctx, dnswait.UnusedSibling(c.Name))
	return err == nil && dnswait.SameRecords(printable(values), c.Found)
}

// tokenText quotes a record that printable returned.
func tokenText(found string) string {
	if len(found) > maxTokenText {
		found = found[:maxTokenText] + "..."
	}
	return `"` + found + `"`
}

func isToken(v string) bool {
	return strings.HasPrefix(strings.TrimLeft(v, "\" \t"), protocol.VerifyPrefix)
}

// findMisplaced looks up all the usual wrong names at once, and reports the first that has a token. Names
// that do not answer in time are ignored.
func (h *Issuers) findMisplaced(ctx context.Context, c *DomainCheck) {
	places := misplaced.Places(misplaced.VerifyLabel, c.Domain)
	there := make([]bool, len(places))
	var looking sync.WaitGroup
	for i, place := range places {
		looking.Go(func() {
			values, err := h.options.DNS.TXT(ctx, place.Name)
			there[i] = err == nil && slices.ContainsFunc(values, isToken)
		})
	}
	looking.Wait()
	if at := slices.Index(there, true); at >= 0 {
		c.Detail += fmt.Sprintf("; there is a token at %s (%s)", places[at].Name, places[at].Why)
	}
}

// take uses up one token of an issuer's limit, or returns a refusal.
func take(limiter *rate.Limiter, now time.Time, what string) error {
	r := limiter.ReserveN(now, 1)
	wait := r.DelayFrom(now)
	if wait == 0 {
		return nil
	}
	r.CancelAt(now)
	return refusal.Wait(wait, "too many "+what+" of this issuer")
}

// formatDays formats whole days as people write them.
func formatDays(d time.Duration) string {
	const day = 24 * time.Hour
	if d == day {
		return "day"
	}
	if d >= day && d%day == 0 {
		return fmt.Sprintf("%d days", d/day)
	}
	return d.String()
}
