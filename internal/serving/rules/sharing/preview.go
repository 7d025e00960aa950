package sharing

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/trust/peercall"
)

// Preview returns the history that a shop would get now if a person accepted its code and shared,
// either a summary or exact counts. It links nothing, and the shop's home gets no counts. The errors
// are those of [Exchange.Offer].
func (e *Exchange) Preview(
	ctx context.Context, s *accounts.Session, code string, summary bool,
) (*client.History, error) {
	offer, err := e.Offer(ctx, code)
	if err != nil {
		return nil, err
	}
	offer.Summary = summary
	links, err := e.Accounts.Subjects(s)
	if err != nil {
		return nil, err
	}
	shared := slices.DeleteFunc(links, func(link accounts.Subject) bool { return !link.Shared })

	here := e.Queries.Node
	g := &gathering{Exchange: e, question: question{Nonce: rand.Text(), Asker: here, Node: here}}
	own, err := e.countOffered(ctx, offer, code)
	if err != nil {
		own = &shopCounts{Issuer: offer.Issuer, Domain: offer.Domain, Incomplete: causeOf(err)}
	}
	own.Source = peercall.Source{Home: cmp.Or(offer.Home, here)}
	g.own = []*shopCounts{own}
	brief, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	if err := g.addShared(brief, offer, shared); err != nil {
		return nil, err
	}
	return g.total(ctx, offer.Subject)
}

// countOffered returns what the inviting shop has recorded itself.
func (e *Exchange) countOffered(ctx context.Context, offer *accounts.Subject, code string) (*shopCounts, error) {
	code, _ = splitCode(code)
	if offer.Home == "" {
		return e.count(ctx, offer)
	}
	a, err := e.call(ctx, offer.Home, request{Action: actionPreview, Code: code})
	if err != nil {
		return nil, err
	}
	if a.Own == nil || !a.Own.wellFormed() || a.Own.Issuer != offer.Issuer || a.Own.Domain != offer.Domain {
		return nil, CauseInvalid
	}
	return a.Own, nil
}

// answerPreview runs at the shop's home. Whoever has the code could also accept it, and ask for counts.
func (e *Exchange) answerPreview(ctx context.Context, r *request) (answer, error) {
	offer, err := e.offerHere(r.Code)
	if err != nil {
		return answer{}, err
	}
	own, err := e.count(ctx, offer)
	if err != nil {
		return answer{}, err
	}
	own.dropRareTypes()
	return answer{State: stateOK, Own: own}, nil
}
