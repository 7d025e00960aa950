package sharing

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/history"
	"mirnode/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// History returns the history of a subject, together with whatever its person shares with the
// caller. It waits at most four seconds for other nodes, and then lists them as unanswered.
// loggedAt is the person's node if that is another node and has logged the question.
func (e *Exchange) History(
	ctx context.Context, caller *hosted.Caller, subject string,
) (_ *client.History, loggedAt string, err error) {
	var links []accounts.Subject
	if e.Accounts != nil && e.Queries != nil {
		if links, err = e.Accounts.LinkedSubjects(caller.Issuer, subject); err != nil {
			return nil, "", err
		}
	}
	g := &gathering{Exchange: e, remote: map[string]*shopCounts{}}
	// The person agreed to share with a domain, which the issuer may have changed since.
	if len(links) > 0 && links[0].Domain == caller.Domain && (len(links) > 1 || links[0].Node != "") {
		if err := g.gather(ctx, &links[0], links[1:]); err != nil {
			return nil, "", err
		}
	}
	h, err := g.summarise(ctx, subject)
	return h, g.loggedAt, err
}

// gathering has the parts of one history, at the asking home.
type gathering struct {
	*Exchange
	question   question
	local      []history.Link         // the links that this node counts itself
	remote     map[string]*shopCounts // by home and tag
	blocked    []client.Block
	unanswered []client.Unanswered
	loggedAt   string
}

func (g *gathering) gather(ctx context.Context, own *accounts.Subject, others []accounts.Subject) error {
	ctx, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	g.question = question{Nonce: rand.Text(), Asker: g.Queries.Node, Node: cmp.Or(own.Node, g.Queries.Node)}
	if !g.addLocal(ctx, own) {
		return nil
	}
	if own.Node != "" {
		return g.askPersonsNode(ctx, own)
	}
	var elsewhere []accounts.Subject
	for _, link := range others {
		if link.Home == "" {
			g.addLocal(ctx, &link)
		} else {
			elsewhere = append(elsewhere, link)
		}
	}
	for _, counted := range g.local {
		elsewhere = without(elsewhere, counted.Domain, counted.Subject)
	}
	g.addRemote(ctx, own, g.collect(ctx, g.question, elsewhere))
	return nil
}

// without removes the links of a subject, which a shop that has moved may have linked at two homes.
func without(links []accounts.Subject, domain, subject string) []accounts.Subject {
	return slices.DeleteFunc(links, func(s accounts.Subject) bool { return s.Domain == domain && s.Subject == subject })
}

// addLocal adds a link of one of this node's shops, and reports whether it is in force.
func (g *gathering) addLocal(ctx context.Context, s *accounts.Subject) bool {
	valid, err := g.inForce(ctx, s, s.Signed, g.Queries.Node)
	if err != nil {
		g.miss(g.Queries.Node, "it cannot look up the key that signed a link")
	}
	if valid {
		g.local = append(g.local, history.Link{Domain: s.Domain, Subject: s.Subject})
	}
	return valid
}

func (g *gathering) askPersonsNode(ctx context.Context, own *accounts.Subject) error {
	a, err := g.call(ctx, own.Node,
		request{Action: actionHistory, Issuer: own.Issuer, ID: own.ID, Link: own.Signed, Question: g.question.Nonce})
	switch {
	case err != nil:
		g.miss(own.Node, explain(err))
	case a.State == stateUnknown: // its notice is on the way, or it has lost the link in a restore
		return g.Accounts.EndSubjectFor(own.Node, own.Issuer, own.ID, false)
	case a.State == stateLapsed:
		g.miss(own.Node, "it does not accept the signature of your link")
	case len(a.Counts)+len(a.Missing) > accounts.MaxSubjects:
		g.miss(own.Node, explain(client.ErrAnswer))
	default:
		if len(a.Counts) > 0 {
			g.loggedAt = own.Node
		}
		g.addRemote(ctx, own, a)
	}
	return nil
}

// addRemote checks and adds what the person's node has collected.
func (g *gathering) addRemote(ctx context.Context, own *accounts.Subject, collected answer) {
	for _, node := range collected.Missing {
		if parsed, err := protocol.ParseDomain(node); err != nil || parsed != node {
			node = g.question.Node
		}
		g.miss(node, "it did not supply the counts of a shared platform")
	}
	checked := make([]*shopCounts, len(collected.Counts))
	inParallel(len(checked), func(i int) { checked[i] = g.checkCounts(ctx, g.question, collected.Counts[i]) })
	for _, c := range checked {
		switch {
		case c == nil:
			g.miss(g.question.Node, "some of the counts that it collected could not be verified")
		case c.Home == g.Queries.Node && c.Tag == g.tag(g.question, own): // counted already
		case g.Blocks.Blocked("", c.Domain) != "":
			g.addBlocks(g.Blocks.OfDomain(c.Domain))
		default:
			g.remote[c.Home+" "+c.Tag] = c
		}
	}
}

func (g *gathering) miss(node, why string) {
	if missing := (client.Unanswered{Node: node, Why: why}); !slices.Contains(g.unanswered, missing) {
		g.unanswered = append(g.unanswered, missing)
	}
}

func (g *gathering) addBlocks(blocks []client.Block) {
	for _, b := range blocks {
		if !slices.Contains(g.blocked, b) {
			g.blocked = append(g.blocked, b)
		}
	}
}

// Counts implements [history.Counter]. The keys of g.remote stand for the subjects at other homes.
func (g *gathering) Counts(ctx context.Context, subject string) (store.Counts, error) {
	if c := g.remote[subject]; c != nil {
		return c.asStored(), nil
	}
	counts, err := g.Counter.Counts(ctx, subject)
	if len(g.remote) > 0 { // other homes send whole days, and every shop should get the same span
		for i := range counts.Counts {
			c := &counts.Counts[i]
			c.First, c.Last = c.First.Truncate(day), c.Last.Truncate(day)
		}
	}
	return counts, err
}

func (g *gathering) summarise(ctx context.Context, subject string) (*client.History, error) {
	links := slices.Clone(g.local)
	for name, c := range g.remote {
		links = append(links, history.Link{Domain: c.Domain, Subject: name})
	}
	h, err := history.Summarise(ctx, g, subject, links)
	if err != nil {
		return nil, err
	}
	countedHere := []history.Link{{Subject: subject}}
	if h.Linked {
		countedHere = g.local
		g.attribute(h)
	}
	for _, link := range countedHere {
		blocks, err := g.Blocks.OfSubject(ctx, link.Subject, link.Domain)
		if err != nil {
			return nil, err
		}
		g.addBlocks(blocks)
	}
	h.Blocked, h.Unanswered = g.blocked, g.unanswered
	return h, nil
}

// attribute says on whose word each part of a linked history rests.
func (g *gathering) attribute(h *client.History) {
	h.VouchedBy = g.question.Node
	for _, c := range g.remote {
		source := client.HistorySource{Domain: c.Domain, Home: c.Home, VouchedOnly: c.Home == h.VouchedBy}
		if c.Home != g.Queries.Node && len(c.Events) > 0 && !slices.Contains(h.Sources, source) {
			h.Sources = append(h.Sources, source)
		}
	}
	slices.SortFunc(h.Sources, func(a, b client.HistorySource) int {
		return cmp.Or(cmp.Compare(a.Domain, b.Domain), cmp.Compare(a.Home, b.Home))
	})
}
