package sharing

import (
	"context"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// Person is whom a shop asks about.
type Person struct {
	// Subjects has the subject that the shop has named. If Derived is set, the shop has named its own user
	// instead, and these are the user's subjects at all of its domains, the present one first.
	Subjects []events.Subject
	Derived  bool
}

// History answers a shop's question. The shop's own customer has the shop's events and those that the
// customer shares. Any other subject has its public claims.
//
// It waits at most four seconds for other nodes, and then lists them as unanswered. Unless due is zero, it
// also stops waiting shortly before that time. loggedAt is the person's node if that is another node and
// has logged the question.
func (e *Exchange) History(
	ctx context.Context, caller *hosted.Caller, p Person, due time.Time,
) (_ *client.History, loggedAt string, err error) {
	subject := p.Subjects[0].Hash
	links, err := e.LinksOf(ctx, caller, p.Subjects)
	if err != nil {
		return nil, "", err
	}
	if !p.Derived && len(links) == 0 {
		owned, err := e.owns(ctx, caller.Domain, subject)
		if err != nil {
			return nil, "", err
		}
		if !owned {
			h, err := e.publicHistory(ctx, subject)
			return h, "", err
		}
	}
	g := &gathering{Exchange: e, domain: caller.Domain, due: due}
	own := make([]*accounts.Subject, len(p.Subjects))
	for i, s := range p.Subjects {
		own[i] = &accounts.Subject{Issuer: caller.Issuer, Domain: s.Domain, Subject: s.Hash}
	}
	if err := g.gather(ctx, own, links); err != nil {
		return nil, "", err
	}
	h, err := g.total(ctx, subject)
	if err == nil && h.Linked && len(links) > 1 && links[0].Node == "" {
		e.logForPerson(caller, &links[0])
	}
	return h, g.loggedAt, err
}

// logForPerson logs that a shop has received other shops' counts from an account at this node. Unlike the shop's
// own row, which is written next, this one names no subject. So the shop cannot hide it by erasing the person.
func (e *Exchange) logForPerson(caller *hosted.Caller, own *accounts.Subject) {
	e.Queries.Log.Add(audit.Row{
		Category: audit.API, Method: http.MethodPost, Route: Path, Status: http.StatusOK,
		Target: caller.Issuer, Name: caller.Name, Domain: own.Domain, // with an Issuer, the shop would see two rows
		Subject: Reference(own.ID), Answer: audit.AnswerLinkedHistory,
	})
}

// owns reports whether a subject is a domain's own. If the logs disagree about the first claim, which
// a stranger can bring about, any claim of the domain will do.
func (e *Exchange) owns(ctx context.Context, domain, subject string) (bool, error) {
	if domain == "" {
		return false, nil
	}
	all, err := e.Counter.Counts(ctx, subject)
	signed := slices.ContainsFunc(all.Counts, func(c store.Count) bool { return c.Domain == domain })
	return all.Owner == domain || all.Owner == "" && signed, err
}

func (e *Exchange) publicHistory(ctx context.Context, subject string) (*client.History, error) {
	h, err := history.Summarise(ctx, e.Public, subject, nil)
	if err == nil {
		h.Blocked, err = e.Blocks.OfSubject(ctx, subject, "")
	}
	return h, err
}

// LinksOf returns the link of a shop's customer, followed by the links that are shared with it, or
// nothing. The subjects are those of [Person]. A link from an earlier domain counts only if the shop has
// signed every change of domain since.
func (e *Exchange) LinksOf(
	ctx context.Context, caller *hosted.Caller, subjects []events.Subject,
) ([]accounts.Subject, error) {
	if e.Accounts == nil || e.Queries == nil {
		return nil, nil
	}
	for _, domain := range append([]string{caller.Domain}, e.continuedDomains(ctx, caller)...) {
		i := slices.IndexFunc(subjects, func(s events.Subject) bool { return s.Domain == domain })
		if i < 0 {
			continue
		}
		if links, err := e.Accounts.LinkedSubjects(caller.Issuer, subjects[i].Hash); err != nil || len(links) > 0 {
			return links, err
		}
	}
	return nil, nil
}

// continuedDomains returns the domains that a shop has left with its own signature, the latest first.
func (e *Exchange) continuedDomains(ctx context.Context, caller *hosted.Caller) (domains []string) {
	shop, err := e.Issuers.Issuer(ctx, caller.Issuer)
	if err != nil || !shop.Anchors().HasChanges() {
		return nil
	}
	for _, domain := range slices.Backward(shop.DomainsBefore(caller.Domain)) {
		if continues(shop, domain) {
			domains = append(domains, domain)
		}
	}
	return domains
}
