package sharing

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/history"
	"mirnode/store"
)

// total adds the parts up to the answer for a shop.
func (g *gathering) total(ctx context.Context, subject string) (*client.History, error) {
	parts := slices.Concat(g.own, g.shared)
	counts := storedParts{}
	var links []history.Link
	for i, c := range parts {
		if len(g.shared) > 0 { // shared parts have whole days, and every shop should get the same span
			c.changeTimes(startOfDay)
		}
		if c.Incomplete != "" {
			g.miss(gap{c.Home, c.Domain, c.Incomplete.known()})
		}
		name := strconv.Itoa(i)
		counts[name] = g.asStored(c)
		links = append(links, history.Link{Domain: c.Domain, Subject: name, LeastDays: c.Days})
	}
	h, err := history.Summarise(ctx, counts, subject, links)
	if err != nil {
		return nil, err
	}
	if h.Linked = len(g.shared) > 0; h.Linked {
		g.attribute(h)
		if err := g.describePlatforms(ctx, h, parts); err != nil {
			return nil, err
		}
	}
	h.Blocked = g.blocked
	h.SameAccount = g.sameAccount
	for _, missing := range g.gaps {
		h.Unanswered = append(h.Unanswered, client.Unanswered{
			Node: missing.Node, About: missing.About, Why: missing.Cause.Error(), Cause: string(missing.Cause),
		})
	}
	return h, nil
}

// storedParts presents the parts of a history as a [history.Counter].
type storedParts map[string]store.Counts

func (p storedParts) Counts(_ context.Context, name string) (store.Counts, error) {
	return p[name], nil
}

// asStored returns counts in the form in which the store has them. A summary starts as late and ends
// as early as its years allow, so that these times never make a history look longer than it is.
func (g *gathering) asStored(c *shopCounts) store.Counts {
	firstSeen, firstLogged := c.FirstSeen, c.FirstLogged
	if c.Summary {
		now := g.Queries.Now()
		firstSeen, firstLogged = latestDay(firstSeen, now), latestDay(firstLogged, now)
	}
	signer := store.Signer{Domain: c.Domain, Excluded: c.Excluded}
	signer.First.IngestedAt, signer.Last.IngestedAt = firstLogged, c.LastLogged
	stored := store.Counts{Signers: []store.Signer{signer}}
	for typ, events := range c.Events {
		stored.Counts = append(stored.Counts,
			store.Count{Domain: c.Domain, Type: typ, Claims: events, First: firstSeen, Last: c.LastSeen})
	}
	return stored
}

// attribute says on whose word each part of a linked history rests.
func (g *gathering) attribute(h *client.History) {
	h.VouchedBy = g.question.Node
	for _, c := range g.shared {
		source := client.HistorySource{Domain: c.Domain, Home: c.Home, VouchedOnly: c.Home == h.VouchedBy}
		if c.Home != g.own[0].Home && len(c.Events) > 0 && !slices.Contains(h.Sources, source) {
			h.Sources = append(h.Sources, source)
		}
	}
	slices.SortFunc(h.Sources, func(a, b client.HistorySource) int {
		return cmp.Or(cmp.Compare(a.Domain, b.Domain), cmp.Compare(a.Home, b.Home))
	})
}

// describePlatforms lists the domains of a linked history, and notes where a shop now records its
// events under a domain that the history lacks.
func (g *gathering) describePlatforms(ctx context.Context, h *client.History, parts []*shopCounts) error {
	byDomain := map[string][]*shopCounts{}
	for _, c := range parts {
		byDomain[c.Domain] = append(byDomain[c.Domain], c)
	}
	for _, domain := range slices.Sorted(maps.Keys(byDomain)) {
		first := byDomain[domain][0]
		shop, err := g.Issuers.Issuer(ctx, first.Issuer)
		if err != nil {
			return err
		}
		if byDomain[shop.Domain] == nil {
			g.miss(gap{first.Home, domain, CauseNewDomain})
		}
		platform := describePlatform(byDomain[domain])
		platform.Status = shop.Status
		h.Platforms = append(h.Platforms, platform)
		h.Summary = h.Summary || platform.Summary
	}
	return nil
}

// describePlatform joins the parts of one domain.
func describePlatform(parts []*shopCounts) client.HistoryPlatform {
	var all shopCounts
	for _, c := range parts {
		widen(&all.FirstSeen, &all.LastSeen, c.FirstSeen, c.LastSeen)
		widen(&all.FirstLogged, &all.LastLogged, c.FirstLogged)
		all.Summary = all.Summary || c.Summary && c.total()+c.Excluded > 0
	}
	return client.HistoryPlatform{
		Domain: parts[0].Domain, Summary: all.Summary,
		FirstYear: yearOf(all.FirstSeen), LastYear: yearOf(all.LastSeen), FirstLoggedYear: yearOf(all.FirstLogged),
	}
}

func yearOf(t time.Time) int {
	if t.IsZero() {
		return 0
	}
	return t.Year()
}
