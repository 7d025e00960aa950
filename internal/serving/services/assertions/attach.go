package assertions

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"mirnode/internal/media/attachment"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/footage"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/sound"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
)

// parseAttached reads the payload of a detail code or an attachment. It returns nil if the payload is
// not meant as either.
func parseAttached(payload []byte) (*attached, error) {
	var members map[string]json.RawMessage
	_ = json.Unmarshal(payload, &members) // the parser of content codes reports malformed JSON
	switch {
	case members["detail"] != nil:
		p, err := protocol.ParseDetailCodePayload(payload)
		if err != nil {
			return nil, err
		}
		return new(ofDetailPayload(p)), nil
	case members["attachment"] != nil:
		p, err := protocol.ParseAttachmentPayload(payload)
		if err != nil {
			return nil, err
		}
		return new(ofAttachmentPayload(p)), nil
	}
	return nil, nil
}

// checkData tells a signer about malformed data under a name that this version knows. Mirrors do not
// check it, so that all versions accept the same records.
func (a *attached) checkData() error {
	const hint = "`mir assertion match FILE --detail-code` makes and publishes one"
	var err error
	member := "data"
	switch {
	case a.slot == detailSlot:
		member = "detail"
		_, err = detail.Parse(a.data)
	case a.slot == keypointSlot:
		_, err = keypoint.Parse(a.data)
	case attachment.Family(a.name) == footage.Family:
		_, err = footage.Parse(a.data)
	case attachment.Family(a.name) == sound.Attachment:
		err = sound.CheckPart(a.name, a.data)
	}
	if err != nil {
		return invalid(hint, "%s: %v", member, err)
	}
	return nil
}

// misnamesType reports whether an attachment states another type than its assertion has.
func (a *attached) misnamesType(state *store.AssertionState) bool {
	return a.kind == protocol.KindAttachment && string(a.assertionType) != string(state.Type)
}

func (a *attached) newRecord(signed []byte, key string, signature []byte) (protocol.Record, error) {
	if a.kind == protocol.KindDetailCode {
		return protocol.NewDetailCode(signed, key, signature)
	}
	return protocol.NewAttachment(signed, key, signature)
}

// attach is AddCode for the payload of a detail code or an attachment.
func (s *Service) attach(
	ctx context.Context, caller hosted.Caller, id [32]byte, a *attached, in Signed,
) (*Written, error) {
	if a.assertion != id {
		return nil, invalid("name the same assertion in both", "assertionId is not the assertion in the path")
	}
	if err := a.checkData(); err != nil {
		return nil, err
	}
	release, err := s.locks.acquire(ctx, id) // so that mostAttached holds
	if err != nil {
		return nil, err
	}
	defer release()
	state, issuer, err := s.authorizeCode(ctx, caller, id, a.issuerID)
	if err != nil {
		return nil, err
	}
	if err := s.checkNotWithheld(state, "only the operator can lift this"); err != nil {
		return nil, err
	}
	if a.misnamesType(state) {
		return nil, invalid("repeat the type of the assertion", "assertionType is not %s", state.Type)
	}
	proven, err := s.verifyCurrent(in, issuer, "payload", a.time.Format(timeFormat), a.time)
	if err != nil {
		return nil, err
	}
	record, err := a.newRecord(proven.signed, proven.key.Fingerprint, proven.signature)
	if err != nil {
		return nil, err
	}
	held, err := s.attachedTo(ctx, a.kind, id)
	if err != nil {
		return nil, err
	}
	last := slices.IndexFunc(held, func(other attached) bool { return other.slot == a.slot })
	if last >= 0 && held[last].key == proven.key.Fingerprint && bytes.Equal(held[last].data, a.data) {
		return s.alreadyLogged(ctx, state, held[last].record.RecordHash())
	}
	if len(held) == mostAttached[a.kind] {
		return nil, invalid("supersede the assertion, and add the code to its successor",
			"the assertion already has %d %ss", len(held), a.noun())
	}
	return s.append(ctx, issuer.ID, id, sentPrivately{}, record)
}

// DetailRule returns the rule for the detail codes and the attachments in other nodes' logs. Only the
// issuer's home may log one, and only for an assertion of that issuer.
func (s *Service) DetailRule() declaration.Rule { return declaration.Rule{Check: s.checkAttached} }

func (s *Service) checkAttached(ctx context.Context, c declaration.Candidate) error {
	refuse := func(format string, args ...any) error {
		return &protocol.Error{Code: protocol.InvalidSchema, Message: fmt.Sprintf(format, args...)}
	}
	a := attachedOf(c.Record)
	if a.record == nil {
		return refuse("the record is neither a detail code nor an attachment")
	}
	issuer, _, err := s.store.Issuer(ctx, a.issuerID)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return &declaration.Wait{For: a.issuerID, Reason: "this node does not know the issuer " + a.issuerID}
	case err != nil:
		return err
	case issuer.Home != c.Node:
		return refuse("the %s is by an issuer of %s, but in the log of %s", a.noun(), issuer.Home, c.Node)
	}
	if _, listed := issuer.Key(a.key); !listed {
		return &declaration.Wait{For: a.issuerID, Reason: "the issuer's record does not list the key"}
	}
	if refusal := verifySigned(a.record, issuer, c.Position.IngestedAt); refusal != nil {
		return refusal
	}
	switch state, err := s.assertionFor(ctx, a.assertion, c.Unstored); {
	case err != nil:
		return err
	case state == nil:
		id := protocol.AssertionID(a.assertion)
		return &declaration.Wait{For: id, Reason: "this node does not have " + id}
	case string(state.Issuer) != a.issuerID:
		return refuse("the %s is by %s, but its assertion is by %s", a.noun(), a.issuerID, state.Issuer)
	case a.misnamesType(state):
		return refuse("the attachment names the type %s, but its assertion has %s", a.assertionType, state.Type)
	}
	held, err := s.attachedTo(ctx, a.kind, a.assertion)
	for _, earlier := range c.Unstored {
		if earlier.Kind() == a.kind {
			held = append(held, attachedOf(earlier))
		}
	}
	if err == nil && len(held) == mostAttached[a.kind] {
		return refuse("the assertion already has %d %ss", len(held), a.noun())
	}
	return err
}

// assertionFor finds an assertion among the records that are about to be stored, or else in the store.
// Only the result's issuer and type may be used. It returns nil if the assertion is unknown.
func (s *Service) assertionFor(
	ctx context.Context, id [32]byte, unstored []protocol.Record,
) (*store.AssertionState, error) {
	for _, record := range unstored {
		if assertion, ok := record.(*protocol.Assertion); ok {
			var state store.AssertionState
			state.Issuer = []byte(assertion.Payload.IssuerID)
			state.Type = []byte(assertion.Payload.Type)
			return &state, nil
		}
	}
	return s.held(ctx, id)
}
