package sharing

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/trust/peercall"
)

// part is what the person's node gets for one shared link.
type part struct {
	link accounts.Subject
	// counts is set if this node both hosts the shop and asks. Otherwise statement or err is.
	counts    *shopCounts
	statement *peercall.Statement
	err       error
}

// collect gets the parts that a person shares with the shop of the link own. Each link has its own
// request, so that no message names two of them. A subject that was linked twice is passed on once.
// wait is how long the asker can wait, or 0 if it has not said so.
func (e *Exchange) collect(
	ctx context.Context, q question, own *accounts.Subject, others []accounts.Subject, wait time.Duration,
) []part {
	ctx, cancel := collectingContext(ctx, wait)
	defer cancel()
	var parts []part
	for _, link := range others {
		if !sameSubject(&link, own) {
			parts = append(parts, part{link: link})
		}
	}
	inParallel(len(parts), func(i int) {
		p := &parts[i]
		p.err = orLate(ctx, e.fetch(ctx, q, p, own.Summary || p.link.Summary))
	})

	var distinct []part
	for _, p := range parts {
		switch i := slices.IndexFunc(distinct, func(other part) bool { return sameSubject(&p.link, &other.link) }); {
		case errors.Is(p.err, errEnded):
		case i < 0:
			distinct = append(distinct, p)
		case distinct[i].err != nil:
			distinct[i] = p
		}
	}
	return distinct
}

func sameSubject(a, b *accounts.Subject) bool { return a.Domain == b.Domain && a.Subject == b.Subject }

// fetch fills in the counts or the statement of a part.
func (e *Exchange) fetch(ctx context.Context, q question, p *part, summary bool) (err error) {
	if err := e.follow(ctx, &p.link); err != nil {
		return err
	}
	if err := e.checkBlock(&p.link); err != nil {
		return err
	}
	if p.link.Home != "" {
		p.statement, err = e.askHome(ctx, q, &p.link, summary)
		return err
	}
	c, err := e.countLinked(ctx, &p.link)
	if err != nil {
		return err
	}
	c.round(summary)
	if q.Asker == e.Queries.Node {
		p.counts = c
		return nil
	}
	p.statement, err = e.signCounts(ctx, q, &p.link, c)
	return err
}

// askHome returns the signed counts for a link to a shop at another node.
func (e *Exchange) askHome(
	ctx context.Context, q question, s *accounts.Subject, summary bool,
) (*peercall.Statement, error) {
	a, err := e.ask(ctx, s.Home, s, request{Action: actionCounts, Question: q.Nonce, Asker: q.Asker, Summary: summary})
	if err != nil {
		return nil, err
	}
	// A home must not slip in a shop that the person has not shared.
	var c shopCounts
	if len(a.Counts) != 1 || a.Counts[0].Decode(&c) != nil || c.Issuer != s.Issuer || c.Domain != s.Domain {
		return nil, CauseInvalid
	}
	if summary && !c.Summary {
		return nil, CauseVersion
	}
	e.keepTicket(s, a.Ticket)
	return &a.Counts[0], nil
}

func (p *part) gap(q question) gap {
	return gap{Node: cmp.Or(p.link.Home, q.Node), About: p.link.Domain, Cause: causeOf(p.err)}
}

// sameAccount returns how many of a shop's subjects share one account's history, or 0 for only one.
func sameAccount(own *accounts.Subject, others []accounts.Subject) int {
	subjects := map[string]bool{own.Subject: true}
	for _, link := range others {
		if link.Domain == own.Domain {
			subjects[link.Subject] = true
		}
	}
	if len(subjects) == 1 {
		return 0
	}
	return len(subjects)
}

// inParallel calls work with 0 to n-1, and waits for all the calls.
func inParallel(n int, work func(i int)) {
	var running sync.WaitGroup
	for i := 1; i < n; i++ {
		running.Go(func() { work(i) })
	}
	if n > 0 {
		work(0)
	}
	running.Wait()
}
