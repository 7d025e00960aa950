package sharing

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/history"
)

// Recorded is what one linked shop has recorded about a person.
type Recorded struct {
	Counts      []client.HistoryCount // the commonest type first
	First, Last time.Time             // whole days; zero without events
	Inactive    bool                  // the link is not in force, so it counts nowhere
	Unanswered  bool                  // the counts cannot be shared now, for another cause
	Cause       Cause                 // why the counts are not shared, or may be too low; may be ""
	NewDomain   string                // under which the shop records its events now, or ""
}

// Recorded returns what the shop of each link has recorded, by the link's ID. It waits at most two
// seconds for other nodes.
func (e *Exchange) Recorded(ctx context.Context, links []accounts.Subject) (map[string]Recorded, error) {
	found := make([]Recorded, len(links))
	failures := make([]error, len(links))
	inParallel(len(links), func(i int) { found[i], failures[i] = e.recorded(ctx, &links[i]) })
	byID := make(map[string]Recorded)
	for i := range links {
		byID[links[i].ID] = found[i]
	}
	return byID, errors.Join(failures...)
}

func (e *Exchange) recorded(ctx context.Context, s *accounts.Subject) (Recorded, error) {
	if e.Queries == nil {
		return Recorded{Inactive: true}, nil
	}
	brief, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	q := question{Nonce: rand.Text(), Asker: e.Queries.Node, Node: e.Queries.Node}
	p := part{link: *s}
	p.err = e.fetch(brief, q, &p, false)
	if p.err == nil && p.statement != nil {
		p.counts, p.err = e.checkCounts(brief, q, *p.statement)
	}
	if p.err == nil {
		r := p.counts.recorded()
		if shop, err := e.Issuers.Issuer(ctx, p.link.Issuer); err == nil && shop.Domain != s.Domain {
			r.NewDomain = shop.Domain
		}
		return r, nil
	}
	var r Recorded
	if p.link.Home == "" { // the person may still see what is kept here
		c, err := e.count(ctx, &p.link)
		if err != nil {
			return r, err
		}
		c.round(false)
		r = c.recorded()
	}
	r.Cause = causeOf(p.err)
	if errors.Is(p.err, errEnded) {
		r.Cause = CauseUnknown
	}
	r.Inactive = r.Cause == CauseLapsed || r.Cause == CauseUnknown
	r.Unanswered = !r.Inactive
	return r, nil
}

func (c *shopCounts) recorded() Recorded {
	r := Recorded{First: c.FirstSeen, Last: c.LastSeen}
	if c.Incomplete != "" {
		r.Cause = c.Incomplete.known()
	}
	for typ, events := range c.Events {
		r.Counts = append(r.Counts, client.HistoryCount{Domain: c.Domain, Type: typ, Events: events})
	}
	slices.SortFunc(r.Counts, func(a, b client.HistoryCount) int {
		return cmp.Or(cmp.Compare(b.Events, a.Events), cmp.Compare(a.Type, b.Type))
	})
	return r
}

// WhoAsked returns a page of the questions about a person, from this node and its named peers. The
// cursor and the limit are those of [history.Queries.About].
func (e *Exchange) WhoAsked(
	ctx context.Context, s *accounts.Session, cursor string, limit int,
) (*client.Queries, error) {
	links, elsewhere, err := e.traces(ctx, s)
	if err != nil || e.Queries == nil {
		return &client.Queries{}, err
	}
	granted, unanswered := e.grants(ctx, elsewhere)
	page, err := e.Queries.About(ctx, append(links, granted...), cursor, limit)
	if err != nil {
		return nil, err
	}
	for _, missing := range unanswered {
		if !slices.Contains(page.Unanswered, client.Unanswered{Node: missing.Node, Why: missing.Why}) {
			page.Unanswered = append(page.Unanswered, missing)
		}
	}
	return page, nil
}

// AskedHere returns the latest questions about a person that this node has logged, which include all
// those about their shared history. It asks no other node.
func (e *Exchange) AskedHere(ctx context.Context, s *accounts.Session, limit int) (*client.Queries, error) {
	links, _, err := e.traces(ctx, s)
	if err != nil || e.Queries == nil {
		return &client.Queries{}, err
	}
	alone := *e.Queries
	alone.Peers = nil
	return alone.About(ctx, links, "", limit)
}

// traces returns what this node can search access logs for by itself, and the links for which it
// needs a grant from their home.
func (e *Exchange) traces(
	ctx context.Context, s *accounts.Session,
) (links []history.Link, elsewhere []accounts.Subject, _ error) {
	current, err := e.Accounts.Subjects(s)
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	for _, link := range current {
		if link.Home == "" {
			if e.Queries != nil {
				_ = e.Activate(ctx, &link) // if the link stays invalid, the nodes that are asked say why
			}
			links = append(links, history.Link{Domain: link.Domain, Subject: link.Subject, Signed: link.Signed})
			continue
		}
		elsewhere = append(elsewhere, link)
		links = append(links, history.Link{Domain: link.Domain, Subject: Reference(link.ID), SharedOnly: true})
	}
	ended, err := e.Accounts.EndedSubjects(s)
	for _, link := range ended {
		trace := history.Link{Domain: link.Domain, Subject: Reference(link.ID), SharedOnly: true}
		if link.Subject != "" {
			// Somebody else may link the subject later. A question in progress is logged a little late.
			trace.Subject = link.Subject
			trace.After, trace.Before = link.Since.Add(-time.Millisecond), link.Expires.Add(historyTime+time.Second)
		}
		links = append(links, trace)
	}
	return links, elsewhere, err
}

func (e *Exchange) grants(ctx context.Context, links []accounts.Subject) ([]history.Link, []client.Unanswered) {
	answers := make([]answer, len(links))
	failures := make([]error, len(links))
	inParallel(len(links), func(i int) {
		s := &links[i]
		answers[i], failures[i] = e.call(ctx, s.Home, request{Action: actionGrant, Issuer: s.Issuer, ID: s.ID})
	})
	var granted []history.Link
	var unanswered []client.Unanswered
	for i, s := range links {
		a := &answers[i]
		if a.Grant == nil {
			why := "the link has ended there"
			if failures[i] != nil {
				why = causeOf(failures[i]).Error()
			}
			unanswered = append(unanswered, client.Unanswered{Node: s.Home, About: s.Domain, Why: why})
			continue
		}
		link := history.Link{Domain: s.Domain, Subject: s.Subject, Signed: a.Link, Grant: a.Grant}
		if a.Private {
			link.OnlyAt = s.Home
		}
		granted = append(granted, link)
	}
	return granted, unanswered
}
