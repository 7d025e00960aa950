package sharing

import (
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// History answers a shop's question about a subject. user is the shop's own ID from which the
// subject was derived, or "". The shop's own customer has the shop's events and those that the
// customer shares. Any other subject has its public claims.
//
// It waits at most four seconds for other nodes, and then lists them as unanswered. loggedAt is the
// person's node if that is another node and has logged the question.
func (e *Exchange) History(
	ctx context.Context, caller *hosted.Caller, subject, user string,
) (_ *client.History, loggedAt string, err error) {
	links, err := e.LinksOf(ctx, caller, subject, user)
	if err != nil {
		return nil, "", err
	}
	if user == "" && len(links) == 0 {
		owned, err := e.owns(ctx, caller.Domain, subject)
		if err != nil {
			return nil, "", err
		}
		if !owned {
			h, err := e.publicHistory(ctx, subject)
			return h, "", err
		}
	}
	g := &gathering{Exchange: e}
	own := &accounts.Subject{Issuer: caller.Issuer, Domain: caller.Domain, Subject: subject}
	if err := g.gather(ctx, own, links); err != nil {
		return nil, "", err
	}
	h, err := g.total(ctx, subject)
	return h, g.loggedAt, err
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
// nothing. With the shop's own ID of the user, it also finds a link from before a change of domain.
func (e *Exchange) LinksOf(
	ctx context.Context, caller *hosted.Caller, subject, user string,
) ([]accounts.Subject, error) {
	if e.Accounts == nil || e.Queries == nil {
		return nil, nil
	}
	for _, name := range append([]string{subject}, e.formerSubjects(ctx, caller, user)...) {
		if links, err := e.Accounts.LinkedSubjects(caller.Issuer, name); err != nil || len(links) > 0 {
			return links, err
		}
	}
	return nil, nil
}

// formerSubjects returns a user's subjects at the domains that a shop has left with its own
// signature, the latest first.
func (e *Exchange) formerSubjects(ctx context.Context, caller *hosted.Caller, user string) (subjects []string) {
	shop, err := e.Issuers.Issuer(ctx, caller.Issuer)
	if err != nil || user == "" || !shop.Anchors().HasChanges() {
		return nil
	}
	for _, domain := range slices.Backward(shop.DomainsBefore(caller.Domain)) {
		if signer := e.signer(caller.Issuer, domain); signer != nil && continues(shop, domain) {
			subject, _ := signer.Subject(user) // the ID was checked for the present domain
			subjects = append(subjects, subject)
		}
	}
	return subjects
}
