package sharing

import (
	"context"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

// hostedShop returns an issuer if this node has confirmed that the home hosts it, and that it holds
// the domain or has signed its change from there to its present one. The error is a [Cause].
func (e *Exchange) hostedShop(ctx context.Context, home, issuer, domain string) (*issuers.State, error) {
	shop, err := e.Issuers.Issuer(ctx, issuer)
	switch {
	case err != nil:
		return nil, CauseNoDomain
	case shop.Record.Home != home:
		return nil, CauseInvalid
	case shop.Left() != nil:
		return nil, CauseMoved
	case !continues(shop, domain):
		return nil, CauseNoDomain
	}
	return shop, nil
}

// checkBlock returns CauseBlocked if this node has blocked the shop of a link or an offer.
func (e *Exchange) checkBlock(s *accounts.Subject) error {
	if e.Blocks.Blocked(s.Issuer, s.Domain) != "" {
		return CauseBlocked
	}
	return nil
}

// linkedShop returns the shop of a link whose home is this node or a peer, if the link can be in force.
// Both ends of a link ask it. The error is a [Cause].
func (e *Exchange) linkedShop(ctx context.Context, home string, s *accounts.Subject) (*issuers.State, error) {
	if err := e.checkBlock(s); err != nil {
		return nil, err
	}
	return e.hostedShop(ctx, home, s.Issuer, s.Domain)
}

// continues reports whether a shop holds a domain, or has signed every change since it did.
func continues(shop *issuers.State, domain string) bool {
	if shop.Domain == domain {
		return domain != ""
	}
	return slices.Contains(shop.Anchors().Successors(domain, time.Time{}), shop.Domain)
}

// verifyLink returns a [Cause] unless a shop's signature of a link is valid now. After a change of
// domain, the present domain may sign for the earlier one.
func (e *Exchange) verifyLink(ctx context.Context, shop *issuers.State, s *accounts.Subject, signed string) error {
	link, err := protocol.ParseLink([]byte(signed))
	if err != nil || link.Subject != s.Subject || link.Domain != s.Domain && link.Domain != shop.Domain {
		return CauseLapsed
	}
	err = e.Queries.VerifyLink(ctx, link, shop.Record.Home)
	if refusal.Is(err, refusal.Invalid) {
		return CauseLapsed
	}
	if err != nil {
		return CauseKeys
	}
	return nil
}

// Activate makes sure that a link of one of this node's shops is in force. It renews the link if
// that is necessary and the node holds a key for it. The error is a [Cause], or that of the store.
func (e *Exchange) Activate(ctx context.Context, s *accounts.Subject) error {
	shop, err := e.linkedShop(ctx, e.Queries.Node, s)
	if err != nil {
		return err
	}
	invalid := e.verifyLink(ctx, shop, s, s.Signed)
	if invalid == nil {
		return nil
	}
	link := e.signLink(ctx, shop, s.Subject)
	if link == nil {
		return invalid
	}
	return e.Accounts.AmendSubject(s, func(held *accounts.Subject) {
		held.Signed, held.Expires = string(link.Raw()), link.Expires
	})
}

// signLink signs a link with the newest valid key that this node holds for a shop, or returns nil.
func (e *Exchange) signLink(ctx context.Context, shop *issuers.State, subject string) *protocol.Link {
	signer := e.signer(shop.Record.ID, shop.Domain)
	if signer == nil {
		return nil
	}
	now := e.Queries.Now()
	draft := protocol.LinkDraft{
		Domain: shop.Domain, Subject: subject, Node: e.Queries.Node, Network: e.Queries.Network,
		Issued: now, Expires: now.Add(protocol.MaxLinkLife),
	}
	for key := range slices.Backward(signer.Keys) {
		link, err := signer.SignLink(draft, key)
		if err == nil && e.Queries.VerifyLink(ctx, link, e.Queries.Node) == nil {
			return link
		}
	}
	return nil
}

// signer returns the keys and the secret that this node holds for a shop's domain, or nil.
func (e *Exchange) signer(issuer, domain string) *events.Signer {
	if e.Events == nil {
		return nil
	}
	signer, _ := e.Events.Signer(issuer, domain) // the error only says why there is none
	return signer
}
