package sharing

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/contain"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/trust/peercall"
	"mirnode/protocol"
)

// gathering has the parts of one history, at the node that adds them up.
type gathering struct {
	*Exchange
	domain      string    // the present one of the shop that asks
	due         time.Time // when that shop needs the answer; zero if it has not said so
	question    question
	own, shared []*shopCounts
	sameAccount int
	blocked     []client.Block
	gaps        []gap
	loggedAt    string
}

// gather collects the parts for the subjects of a shop's customer, and for the links of [Exchange.LinksOf].
func (g *gathering) gather(ctx context.Context, own []*accounts.Subject, links []accounts.Subject) error {
	if len(links) == 0 {
		if g.justMoved(ctx, own[0].Issuer) {
			g.miss(gap{g.Queries.Node, own[0].Domain, CauseArriving})
		}
		return g.addOwn(ctx, own)
	}
	brief, cancel := gatheringContext(ctx, g.due)
	defer cancel()
	link, others := &links[0], links[1:]
	g.question = question{Nonce: rand.Text(), Asker: g.Queries.Node, Node: cmp.Or(link.Node, g.Queries.Node)}
	if err := g.Activate(brief, link); err != nil {
		if mayShare := len(others) > 0 || link.Node != ""; mayShare {
			g.miss(gap{g.Queries.Node, link.Domain, causeOf(orLate(brief, err))})
		}
		return g.addOwn(ctx, own)
	}
	own = slices.DeleteFunc(own, func(s *accounts.Subject) bool { return sameSubject(s, link) })
	if err := g.addOwn(ctx, slices.Insert(own, 0, link)); err != nil {
		return err
	}
	if link.Node != "" {
		g.askPersonsNode(brief, link)
		return nil
	}
	return g.addShared(brief, link, others)
}

// addOwn adds the shop's own events. It leaves out the domains that it has left and that have none.
func (g *gathering) addOwn(ctx context.Context, subjects []*accounts.Subject) error {
	for i, s := range subjects {
		c, err := g.count(ctx, s)
		if err != nil {
			return err
		}
		if i > 0 && s.Domain != g.domain && c.total()+c.Excluded == 0 {
			continue
		}
		g.own = append(g.own, c)
		if err := g.addBlocksOf(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// addShared adds what a person shares whose account is at this node.
func (g *gathering) addShared(ctx context.Context, own *accounts.Subject, others []accounts.Subject) error {
	g.sameAccount = sameAccount(own, others)
	var statements []peercall.Statement
	for _, p := range g.collect(ctx, g.question, own, others, waitForHomes(ctx)) {
		switch {
		case p.err != nil:
			g.miss(p.gap(g.question))
		case p.statement != nil:
			statements = append(statements, *p.statement)
		default:
			g.shared = append(g.shared, p.counts)
			// The end of the waiting must not fail the whole history.
			if err := g.addBlocksOf(context.WithoutCancel(ctx), &p.link); err != nil {
				return err
			}
		}
	}
	g.addStatements(ctx, own, statements)
	return nil
}

// askPersonsNode adds what a person shares whose account is at another node.
func (g *gathering) askPersonsNode(ctx context.Context, own *accounts.Subject) {
	a, err := g.ask(ctx, own.Node, own, request{
		Action: actionHistory, Link: own.Signed, Question: g.question.Nonce, Ticket: g.ticket(own, g.own[0].total()),
		Wait: waitForHomes(ctx).Milliseconds(),
	})
	if len(a.Counts)+max(len(a.Missing), len(a.Gaps)) > accounts.MaxSubjects {
		err = CauseInvalid
	}
	if errors.Is(err, errEnded) {
		return
	}
	if err != nil {
		g.miss(gap{Node: own.Node, Cause: causeOf(err)})
		return
	}
	if len(a.Counts) > 0 || len(a.Gaps) > 0 {
		g.loggedAt = own.Node
	}
	if a.SameAccount > 1 {
		g.sameAccount = min(a.SameAccount, accounts.MaxSubjects)
	}
	if len(a.Gaps) == 0 {
		for _, node := range a.Missing {
			a.Gaps = append(a.Gaps, gap{Node: node, Cause: CauseSilent})
		}
	}
	for _, reported := range a.Gaps {
		g.miss(gap{cmp.Or(validDomain(reported.Node), own.Node), validDomain(reported.About), reported.Cause.known()})
	}
	g.addStatements(ctx, own, a.Counts)
}

// validDomain returns another node's text if it is a domain, and otherwise "".
func validDomain(text string) string {
	if parsed, err := protocol.ParseDomain(text); err != nil || parsed != text {
		return ""
	}
	return text
}

// addStatements checks and adds the counts that homes have signed, each subject once.
func (g *gathering) addStatements(ctx context.Context, own *accounts.Subject, statements []peercall.Statement) {
	checked := make([]*shopCounts, len(statements))
	failures := make([]error, len(statements))
	inParallel(len(checked), func(i int) {
		checked[i], failures[i] = contain.Value(g.Queries.Logger, func() (*shopCounts, error) {
			c, err := g.checkCounts(ctx, g.question, statements[i])
			return c, orLate(ctx, err)
		})
	})
	counted := map[string]bool{g.Queries.Node + " " + g.tag(g.question, own): true}
	for i, c := range checked {
		switch {
		case failures[i] != nil:
			g.miss(gap{Node: g.question.Node, Cause: causeOf(failures[i])})
		case counted[c.Home+" "+c.Tag]:
		case g.Blocks.Blocked("", c.Domain) != "":
			g.addBlocks(g.Blocks.OfDomain(c.Domain))
		case g.Blocks.Blocked(c.Issuer, "") != "":
			g.miss(gap{g.Queries.Node, c.Domain, CauseBlocked})
		default:
			counted[c.Home+" "+c.Tag] = true
			g.shared = append(g.shared, c)
		}
	}
}

func (g *gathering) miss(missing gap) {
	if !slices.Contains(g.gaps, missing) {
		g.gaps = append(g.gaps, missing)
	}
}

func (g *gathering) addBlocksOf(ctx context.Context, s *accounts.Subject) error {
	blocks, err := g.Blocks.OfSubject(ctx, s.Subject, s.Domain)
	g.addBlocks(blocks)
	return err
}

func (g *gathering) addBlocks(blocks []client.Block) {
	for _, b := range blocks {
		if !slices.Contains(g.blocked, b) {
			g.blocked = append(g.blocked, b)
		}
	}
}
