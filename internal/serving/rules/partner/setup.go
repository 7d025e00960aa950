package partner

import (
	"context"
	"net/netip"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// Verifications knows which domains an issuer has begun to verify: a *hosted.Issuers.
type Verifications interface {
	Issuer(ctx context.Context, id string) (hosted.Issuer, error)
}

// Setup creates the key for a domain's events before that domain is verified, so that a shop can add
// both of its DNS records at once. It is safe for concurrent use.
//
// Any issuer can begin to verify any domain, so such a key proves nothing. It signs nothing, and the node
// does not even look it up, until the domain is verified.
type Setup struct {
	Events *Events
	Hosted Verifications
}

// Begin is [Events.Begin] for a domain that the issuer has verified or is verifying. "" stands for the
// verified one.
func (s *Setup) Begin(
	ctx context.Context, asker netip.Addr, issuer, domain string, chosen Beginning,
) (*client.EventKeys, error) {
	if err := s.Events.refuseMoved(ctx, issuer, refusal.Conflict, "nothing was set up"); err != nil {
		return nil, err
	}
	if domain == "" || s.Events.Service == nil {
		return s.Events.Begin(ctx, asker, issuer, chosen)
	}
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return nil, err
	}
	if verified, err := s.Events.Domain(ctx, issuer); err == nil && verified == domain {
		return s.Events.Begin(ctx, asker, issuer, chosen)
	}
	if err := s.checkPending(ctx, issuer, domain); err != nil {
		return nil, err
	}
	if chosen.Visibility != events.Unchosen { // a choice of private events also applies to the issuer's other domains
		return nil, refusal.New(refusal.Invalid, "leave visibility out, and choose it once the domain is verified",
			"%s is not verified yet, so you cannot choose who sees its events", domain)
	}
	if err := s.Events.begin(ctx, issuer, domain, chosen); err != nil {
		return nil, err
	}
	answer, err := s.Events.KnownKeys(ctx, issuer, domain)
	if err != nil {
		return nil, err
	}
	answer.Next = "publish the key beside the record that proves the domain, and then have the node look for " +
		"that record: POST /issuers/" + issuer + "/domain/check"
	return answer, nil
}

func (s *Setup) checkPending(ctx context.Context, issuer, domain string) error {
	found, err := s.Hosted.Issuer(ctx, issuer)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(found.Pending, func(task hosted.DomainTask) bool { return task.Domain == domain }) {
		return nil
	}
	return refusal.New(refusal.Forbidden, "begin to prove that it is yours: POST /issuers/"+issuer+"/domain",
		"the issuer has neither verified %s nor begun to verify it", domain)
}
