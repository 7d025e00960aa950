package assertions

import (
	"context"
	"errors"

	"mirnode/internal/base/untrusted"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// CheckPayload checks what a client without an API key may learn about the payload of a new
// assertion or a revocation. The error is the parser's, or names the other node that is the
// issuer's home. It is nil if this node might accept the payload. The API calls it before it checks
// the API key, so that a client at the wrong node learns which node to use.
func (s *Service) CheckPayload(ctx context.Context, payload []byte) error {
	p, err := s.readSigned(payload, new(Verified))
	if err != nil {
		return err
	}
	_, err = s.localIssuer(ctx, p.issuer)
	return err
}

// CheckAssertion is CheckPayload for a request about an assertion that is held. It returns nil for
// an unknown assertion, which the request itself reports.
func (s *Service) CheckAssertion(ctx context.Context, id [32]byte) error {
	state, err := s.held(ctx, id)
	if err != nil || state == nil {
		return err
	}
	_, err = s.localIssuer(ctx, string(state.Issuer))
	return err
}

// localIssuer returns an issuer, and refuses one whose home is another node or that has moved.
// An unknown issuer is nil.
func (s *Service) localIssuer(ctx context.Context, id string) (*protocol.Issuer, error) {
	issuer, _, err := s.store.Issuer(ctx, id)
	if err == nil {
		issuer, err = s.asKnown(ctx, issuer)
	}
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	case issuer.Home != s.home:
		return nil, s.wrongHome(issuer)
	}
	return issuer, nil
}

// wrongHome returns the refusal that names the issuer's home node.
func (s *Service) wrongHome(issuer *protocol.Issuer) error {
	where := issuer.Home
	if url := s.nodeURL(issuer.Home); url != "" {
		where += ", at " + url
	}
	return forbidden("send the same request to the issuer's home: "+where,
		"the issuer %s belongs to the node %s, and only that node accepts its assertions", issuer.ID, issuer.Home)
}

// authorize returns the issuer that a request is made for. It checks that the issuer's home is this
// node, that the API key is the issuer's, and that the issuer may do this.
func (s *Service) authorize(
	ctx context.Context, caller hosted.Caller, id string, action hosted.Action,
) (*protocol.Issuer, error) {
	issuer, err := s.localIssuer(ctx, id)
	if err != nil {
		return nil, err
	}
	if caller.Issuer != id {
		return nil, forbidden("use an API key of the issuer in issuerId, or write the issuer of your API key there",
			"the API key belongs to %s, but the payload is in the name of %s", caller.Issuer, id)
	}
	if issuer == nil || s.hosted == nil {
		return nil, unknownIssuer(id)
	}
	if err := caller.Need(hosted.ScopeWrite); err != nil {
		return nil, err
	}
	if err := s.hosted.May(id, action); err != nil {
		return issuer, err
	}
	return issuer, s.checkIssuerNotWithheld(id, action)
}

func unknownIssuer(id string) error {
	return notFound("check issuerId; the node's operator creates issuers, and the portal or `mir issuer` shows the ID",
		"no issuer %s is known here", untrusted.Quote(id))
}

func unknownAssertion(id [32]byte) error {
	return notFound("check the ID; a new assertion reaches other nodes within about a second",
		"no assertion with the ID %s is kept here", protocol.AssertionID(id))
}
