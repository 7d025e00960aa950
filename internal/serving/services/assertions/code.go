package assertions

import (
	"context"
	"slices"
	"time"

	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// AddCode accepts the content code of an active assertion's artifact, or its further codes. They
// count for all that the issuer asserts about the artifact, and replace an earlier record of the same
// kind. The same codes by the same key are a duplicate. It also accepts the assertion's detail code
// and its attachments. Errors are those of Create.
func (s *Service) AddCode(ctx context.Context, caller hosted.Caller, id [32]byte, in Signed) (*Written, error) {
	switch a, err := parseAttached(in.Payload); {
	case err != nil:
		return nil, err
	case a != nil:
		return s.attach(ctx, caller, id, a, in)
	}
	p, err := protocol.ParseContentCodePayload(in.Payload)
	if err != nil {
		return nil, err
	}
	release, err := s.locks.acquire(ctx, p.Artifact)
	if err != nil {
		return nil, err
	}
	defer release()
	state, issuer, err := s.authorizeCode(ctx, caller, id, p.IssuerID)
	if err != nil {
		return nil, err
	}
	if state.Artifact != p.Artifact {
		return nil, errNotActive
	}
	proven, err := s.verifyCurrent(in, issuer, "payload", p.Timestamp, p.Time)
	if err != nil {
		return nil, err
	}
	record, err := protocol.NewContentCode(proven.signed, proven.key.Fingerprint, proven.signature)
	if err != nil {
		return nil, err
	}
	switch before, err := s.store.LatestCodes(ctx, p); {
	case err != nil:
		return nil, err
	case before == nil:
	case sameCodes(&before.ContentCodePayload, p) && before.KeyFingerprint == record.KeyFingerprint:
		return s.alreadyLogged(ctx, state, before.RecordHash())
	case !p.Time.After(before.Time):
		return nil, invalid("sign it again with a later timestamp",
			"the issuer's existing code of %s is not older, so it stays in force",
			before.Time.Format(time.RFC3339Nano))
	}
	return s.append(ctx, issuer.ID, id, sentPrivately{}, record)
}

var errNotActive = invalid("name an active assertion about the file that the code was made of",
	"the assertion is revoked, or about another file")

// authorizeCode returns an active assertion and its issuer, if the caller may add a code to it in the
// name of an issuer.
func (s *Service) authorizeCode(
	ctx context.Context, caller hosted.Caller, id [32]byte, issuerID string,
) (*store.AssertionState, *protocol.Issuer, error) {
	state, err := s.held(ctx, id)
	switch {
	case err != nil:
		return nil, nil, err
	case state == nil:
		return nil, nil, unknownAssertion(id)
	case string(state.Issuer) != issuerID:
		return nil, nil, forbidden("make an assertion of your own about the file first",
			"the assertion belongs to another issuer")
	case state.Revocation != nil:
		return nil, nil, errNotActive
	}
	issuer, err := s.authorize(ctx, caller, issuerID, hosted.CreateAction(protocol.AssertionType(state.Type)))
	return state, issuer, err
}

// sameCodes compares two payloads of one kind.
func sameCodes(a, b *protocol.ContentCodePayload) bool {
	if a.Further == nil || b.Further == nil {
		return a.Code == b.Code
	}
	return slices.Equal(a.Further.Crops, b.Further.Crops) && slices.Equal(a.Further.Frames, b.Further.Frames)
}
