// Package history answers two questions about subjects: a partner's, how much a person did
// ([Summarise]); and a person's, who asked about them, here and at other nodes ([Queries]).
package history

import (
	"cmp"
	"context"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/trust/peercall"
	"mirnode/store"
)

const day = 24 * time.Hour

// Counter has the counts of subjects. A node passes one that leaves out the claims which were
// logged after their key had ended; a *store.Store counts all.
type Counter interface {
	Counts(ctx context.Context, subject string) (store.Counts, error)
}

// Link is a subject that a person linked.
type Link struct {
	Domain, Subject string
	Signed          string // the domain's protocol.Link
	// LeastDays is a span that the subject's events are known to have, although their rounded times
	// may show less. Only [Summarise] reads it.
	LeastDays int

	// The remaining fields tell [Queries.About] where to look.

	// Grant lets this node use a link that was signed for the shop's home; nil if that is this node.
	Grant *peercall.Statement
	// OnlyAt is the only node that may be asked about the subject; "" if all may be.
	OnlyAt string
	// SharedOnly selects only this node's rows in which Domain received a shared history.
	SharedOnly bool
	// After and Before bound the times of this node's rows, unless they are zero.
	After, Before time.Time
}

// Summarise returns a history. shared has the asker's own subject and those that the person shares
// with it. Each counts only with the claims of its own domain, because any domain can sign claims
// about a public subject. If shared is empty, the history has every domain's claims about the subject.
func Summarise(ctx context.Context, counter Counter, subject string, shared []Link) (*client.History, error) {
	h := &client.History{Subject: subject, Linked: len(shared) > 1}
	everyDomain := len(shared) == 0
	if everyDomain {
		shared = []Link{{Subject: subject}}
	}
	var all []store.Count
	for i, link := range shared {
		if slices.ContainsFunc(shared[:i], func(l Link) bool { return l.Domain == link.Domain && l.Subject == link.Subject }) {
			continue // two issuers of one domain
		}
		h.Days = max(h.Days, link.LeastDays)
		counts, err := counter.Counts(ctx, link.Subject)
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(counts.Counts, func(c store.Count) bool {
			return !everyDomain && c.Domain != link.Domain
		})...)
		for _, signer := range counts.Signers {
			if everyDomain || signer.Domain == link.Domain {
				addLogged(h, signer)
			}
		}
	}
	measure(h, all)
	if h.Linked { // an exact time would lead to the public claim, and so to the other subject
		h.FirstSeen, h.LastSeen = h.FirstSeen.Truncate(day), h.LastSeen.Truncate(day)
		h.FirstLogged, h.LastLogged = h.FirstLogged.Truncate(day), h.LastLogged.Truncate(day)
	}
	return h, nil
}

// measure fills in the counts and the tier of a history, and extends its span to that of the counts.
func measure(h *client.History, all []store.Count) {
	sum(h, all)
	// A summary gives the latest possible start and the earliest possible end, which can cross.
	if h.LastSeen.Before(h.FirstSeen) {
		h.LastSeen = h.FirstSeen
	}
	if h.LastLogged.Before(h.FirstLogged) {
		h.LastLogged = h.FirstLogged
	}
	days := (h.LastSeen.Unix() - h.FirstSeen.Unix()) / int64(day.Seconds()) // a Duration ends at 292 years
	h.Days = max(h.Days, int(days))
	h.Tier = tier(h)
}

// addLogged adds the times at which a signer's claims were logged to a history.
func addLogged(h *client.History, s store.Signer) {
	h.Excluded += s.Excluded
	if first := s.First.IngestedAt; !first.IsZero() && (h.FirstLogged.IsZero() || first.Before(h.FirstLogged)) {
		h.FirstLogged = first
	}
	if s.Last.IngestedAt.After(h.LastLogged) {
		h.LastLogged = s.Last.IngestedAt
	}
}

// sum adds counts to a history.
func sum(h *client.History, counts []store.Count) {
	slices.SortFunc(counts, func(a, b store.Count) int {
		return cmp.Or(cmp.Compare(a.Domain, b.Domain), cmp.Compare(a.Type, b.Type))
	})
	for i, c := range counts {
		newDomain := i == 0 || c.Domain != counts[i-1].Domain
		if newDomain || c.Type != counts[i-1].Type {
			h.Counts = append(h.Counts, client.HistoryCount{Domain: c.Domain, Type: c.Type})
		}
		h.Counts[len(h.Counts)-1].Events += c.Claims
		h.Events += c.Claims
		if i == 0 || c.First.Before(h.FirstSeen) {
			h.FirstSeen = c.First
		}
		if i == 0 || c.Last.After(h.LastSeen) {
			h.LastSeen = c.Last
		}
	}
}

// registrableDomains returns how many a history has. Subdomains cost nothing, so they count once.
func registrableDomains(h *client.History) int {
	found := map[string]bool{}
	for _, c := range h.Counts {
		if c.Domain != store.Other {
			found[lookalike.Registrable(c.Domain)] = true
		}
	}
	return len(found)
}

// tier depends on volume alone: a chargeback counts like a purchase.
func tier(h *client.History) int {
	switch {
	case h.Events >= 200 && h.Days >= 90 && registrableDomains(h) >= 3:
		return 3
	case h.Events >= 50 && h.Days >= 30:
		return 2
	case h.Events >= 10 && h.Days >= 14:
		return 1
	}
	return 0
}
