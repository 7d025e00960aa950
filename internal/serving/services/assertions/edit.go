package assertions

import (
	"context"

	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// MaxEdits bounds the edits of one assertion's metadata, since every node stores each of them. A
// note can be changed without limit.
const MaxEdits = 100

// Edit changes an assertion's unsigned metadata and the values that only its team sees. The changed
// metadata become a record that this node signs; the private values are stored here only. Nothing is
// written if nothing changes. A revoked assertion can be edited too. Errors are those of Create.
func (s *Service) Edit(ctx context.Context, caller hosted.Caller, id [32]byte, patch Patch) (*Written, error) {
	if err := checkNote(patch.Note.Value); err != nil {
		return nil, err
	}
	if err := checkMetadata(patch.values()); err != nil {
		return nil, err
	}
	_, state, err := s.authorizeFor(ctx, caller, id, caller.Issuer, hosted.ActionEdit)
	if err != nil {
		return nil, err
	}
	release, err := s.locks.acquire(ctx, state.Artifact)
	if err != nil {
		return nil, err
	}
	defer release()
	if state, err = s.held(ctx, id); err != nil {
		return nil, err
	}
	edit, err := s.edited(state, caller.Issuer, &patch)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	ctx = context.WithoutCancel(ctx) // as in append, a write that has begun is finished
	if err := s.editPrivate(ctx, state, caller.Issuer, &patch); err != nil {
		return nil, err
	}
	if edit == nil {
		return &Written{State: *state}, nil
	}
	return s.append(ctx, caller.Issuer, id, sentPrivately{}, edit)
}

// checkContextUnsigned refuses an unsigned context if the payload has a signed one: readers only
// see the signed one.
func checkContextUnsigned(state *store.AssertionState) error {
	signed, err := shownPayload(state, nil)
	if err != nil {
		return err
	}
	return contextSigned(&signed)
}

// contextSigned returns the refusal of an unsigned context if the payload has a signed one, else
// nil.
func contextSigned(p *protocol.AssertionPayload) error {
	if p.Context == "" {
		return nil
	}
	return invalid("readers see only the signed context, so do not send another context beside the payload; to "+
		"change what was signed, supersede the assertion",
		"the context is signed: supersede the assertion to change it")
}

// edited returns the record of an edit, or nil if the metadata do not change.
func (s *Service) edited(state *store.AssertionState, issuerID string, patch *Patch) (*protocol.MetadataEdit, error) {
	if patch.Context.Value != "" {
		if err := checkContextUnsigned(state); err != nil {
			return nil, err
		}
	}
	before := new(protocol.AssertionMetadata)
	if state.Metadata != nil {
		var err error
		if before, err = protocol.ParseAssertionMetadata(state.Metadata); err != nil {
			return nil, err
		}
	}
	after := patch.apply(*before)
	if string(before.Canonical()) == string(after.Canonical()) {
		return nil, nil
	}
	if err := s.checkNotWithheld(state, "you can still revoke or supersede the assertion"); err != nil {
		return nil, err
	}
	if state.MetadataSequence >= MaxEdits {
		return nil, invalid("supersede the assertion to say something else",
			"the metadata was edited %d times, and at most %d edits are kept", state.MetadataSequence, MaxEdits)
	}
	return s.sign(protocol.MetadataEditDraft{
		Home: s.home, Network: s.network, AssertionID: protocol.AssertionID(state.IDHash), IssuerID: issuerID,
		Metadata: *after,
		Sequence: state.MetadataSequence + 1, Issued: s.now(),
	})
}
