package assertions

import (
	"context"
	"strings"

	"mirnode/internal/format/dateline"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// Revoke accepts an issuer's revocation of its own assertion. If the assertion is already revoked,
// the first revocation is the answer, and no second one is written. If a successor is active, the
// revocation is refused, since the issuer would believe that nothing is active any more. A revocation
// by an unanchored key is logged, but leaves an anchored assertion active; each key can sign one.
// A present key can also repeat a direct revocation whose key has ended. Errors are those of Create.
func (s *Service) Revoke(ctx context.Context, caller hosted.Caller, id [32]byte, in Signed) (*Written, error) {
	payload, err := readRevocation(id, in, protocol.ActionRevoke)
	if err != nil {
		return nil, err
	}
	issuer, state, err := s.authorizeEnding(ctx, caller, id, payload.IssuerID, hosted.ActionRevoke)
	if err != nil {
		return nil, err
	}
	revocation, err := s.verifyRevocation(issuer, payload, in)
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
	confirms, err := s.confirms(ctx, state, revocation)
	if err != nil {
		return nil, err
	}
	if state.Revocation != nil && !confirms {
		return s.revokedBefore(ctx, state, revocation)
	}
	if earlier := state.RevocationBy(revocation.KeyFingerprint); earlier != nil && string(state.Issuer) == issuer.ID {
		return s.alreadyLogged(ctx, state, earlier.RecordHash)
	}
	if err := s.checkReason(revocation, state); err != nil {
		return nil, err
	}
	ending, err := s.endingOf(ctx, revocation, state)
	if err != nil {
		return nil, err
	}
	return s.append(ctx, issuer.ID, id, sentPrivately{}, ending)
}

// readRevocation parses a revocation, and checks that it is for this assertion and this call.
func readRevocation(id [32]byte, in Signed, action protocol.RevocationAction) (*protocol.RevocationPayload, error) {
	p, err := protocol.ParseRevocationPayload(in.Payload)
	if err != nil {
		return nil, err
	}
	if p.Action != action {
		hint := "sign a payload with the action " + string(action)
		if p.Action == protocol.ActionSupersede {
			hint += ", or send this one together with the successor to POST /assertions/" + protocol.AssertionID(id) +
				"/supersede"
		}
		return nil, invalid(hint, "the action is %s, but this call requires %s", p.Action, action)
	}
	if p.AssertionHash() != id {
		return nil, invalid("sign the ID of the assertion that the path names",
			"the payload revokes %s, but the path names %s", p.AssertionID, protocol.AssertionID(id))
	}
	if in.Signature == "" {
		return nil, invalid("sign the payload with one of the issuer's keys, and send the signature in base64",
			"the revocation has no signature")
	}
	return p, checkPublic(p.Reason)
}

// authorizeFor is authorize for a request about an assertion, which must be the issuer's own.
func (s *Service) authorizeFor(
	ctx context.Context, caller hosted.Caller, id [32]byte, issuerID string, action hosted.Action,
) (*protocol.Issuer, *store.AssertionState, error) {
	if err := s.CheckAssertion(ctx, id); err != nil {
		return nil, nil, err
	}
	issuer, refused := s.authorize(ctx, caller, issuerID, action)
	if issuer == nil {
		return nil, nil, refused
	}
	state, err := s.held(ctx, id)
	switch {
	case err != nil:
		return nil, nil, err
	case state == nil:
		return nil, nil, unknownAssertion(id)
	case string(state.Issuer) != issuerID:
		return nil, nil, forbidden("only the issuer of an assertion can do this; to contradict it, create a DISPUTE",
			"the assertion is from the issuer %s, not from %s", state.Issuer, issuerID)
	}
	return issuer, state, refused
}

// verifyRevocation returns the revocation, if its timestamp is current and the issuer signed it.
func (s *Service) verifyRevocation(
	issuer *protocol.Issuer, payload *protocol.RevocationPayload, in Signed,
) (*protocol.Revocation, error) {
	p, err := s.verifyCurrent(in, issuer, "revocation", payload.Timestamp, payload.Time)
	if err != nil {
		return nil, err
	}
	return protocol.NewRevocation(p.signed, p.key.Fingerprint, p.signature)
}

// revokedBefore answers a further revocation with the first one, unless a successor is active. An
// identical revocation is a retry, and always gets the first answer.
func (s *Service) revokedBefore(
	ctx context.Context, state *store.AssertionState, again *protocol.Revocation,
) (*Written, error) {
	if again.RecordHash() != state.Revocation.RecordHash {
		inForce, err := s.activeSuccessor(ctx, state)
		if err != nil {
			return nil, err
		}
		if inForce != "" {
			return nil, invalid("sign a revocation of the active assertion, and send it to POST /assertions/"+
				inForce+"/revoke",
				"%s was superseded, and %s is active in its place", protocol.AssertionID(state.IDHash), inForce)
		}
	}
	return s.alreadyLogged(ctx, state, state.Revocation.RecordHash)
}

// activeSuccessor returns the ID of the active assertion that replaced an inactive one, directly or
// through other successors, or "".
func (s *Service) activeSuccessor(ctx context.Context, state *store.AssertionState) (string, error) {
	for range MaxOfIssuer {
		if state.SupersededBy == nil {
			break
		}
		next, err := s.held(ctx, *state.SupersededBy)
		if err != nil || next == nil {
			return "", err
		}
		if next.Revocation == nil {
			return protocol.AssertionID(next.IDHash), nil
		}
		state = next
	}
	return "", nil
}

// Supersede accepts a revocation with the action SUPERSEDE together with the assertion that
// replaces the old one. Its payload names the old one in supersedes. Both are checked and written
// in one transaction, or neither. The same successor again gets the first answer. Errors are those
// of Create.
func (s *Service) Supersede(
	ctx context.Context, caller hosted.Caller, id [32]byte, old Signed, successor Submission,
) (*Written, error) {
	payload, err := readRevocation(id, old, protocol.ActionSupersede)
	if err != nil {
		return nil, err
	}
	if payload.Reason == dateline.Reason { // the successor stays a part of the old assertion's run
		successor.Run = nil
	}
	d, err := readSubmission(successor)
	if err != nil {
		return nil, err
	}
	if err := checkSuccessor(id, payload, d.payload); err != nil {
		return nil, err
	}
	issuer, state, err := s.authorizeEnding(ctx, caller, id, payload.IssuerID, hosted.CreateAction(d.payload.Type))
	if err != nil {
		return nil, err
	}
	if state.Artifact != d.payload.Artifact {
		return nil, invalid("a successor must be about the same file; for another file, create a separate assertion",
			"the successor is not about the same artifact as %s, which is about %x",
			protocol.AssertionID(id), state.Artifact)
	}
	revocation, err := s.verifyRevocation(issuer, payload, old)
	if err != nil {
		return nil, err
	}
	if err := s.checkTime("successor", d.payload.Timestamp, d.payload.Time); err != nil {
		return nil, err
	}
	record, err := d.record(issuer, s.now())
	if err != nil {
		return nil, err
	}
	return s.replace(ctx, id, revocation, d, record)
}

// checkSuccessor checks that the successor replaces the assertion that is revoked with it.
func checkSuccessor(id [32]byte, revocation *protocol.RevocationPayload, successor *protocol.AssertionPayload) error {
	switch {
	case successor.Supersedes == "":
		return invalid(`add "supersedes":"`+protocol.AssertionID(id)+
			`" to the successor's payload, and sign it again`,
			"the successor's payload does not name what it supersedes")
	case successor.Supersedes != protocol.AssertionID(id):
		return invalid("sign the ID of the assertion that the path names",
			"the successor supersedes %s, but the path names %s", successor.Supersedes, protocol.AssertionID(id))
	case successor.IssuerID != revocation.IssuerID:
		return invalid("both payloads must come from the same issuer",
			"the revocation is in the name of %s, but the successor is in the name of %s",
			revocation.IssuerID, successor.IssuerID)
	}
	return nil
}

// replace is the part of Supersede that needs the artifact's lock.
func (s *Service) replace(
	ctx context.Context, id [32]byte, revocation *protocol.Revocation, d *draft, record *protocol.Assertion,
) (*Written, error) {
	release, err := s.locks.acquire(ctx, d.payload.Artifact)
	if err != nil {
		return nil, err
	}
	defer release()
	if held, err := s.held(ctx, record.IDHash()); err != nil || held != nil {
		return s.duplicate(ctx, held, err)
	}
	old, err := s.held(ctx, id)
	if err != nil {
		return nil, err
	}
	if old.Revocation != nil {
		by := ""
		if old.SupersededBy != nil {
			by = " by " + protocol.AssertionID(*old.SupersededBy)
		}
		inForce, err := s.activeSuccessor(ctx, old)
		if err != nil {
			return nil, err
		}
		hint := "create a new assertion with POST /assertions"
		if inForce != "" {
			hint = "supersede the active assertion instead: " + inForce
		}
		return nil, invalid(hint,
			"%s is no longer active: it was %s%s at %s", protocol.AssertionID(id),
			strings.ToLower(revocationKind(old)), by, old.Revocation.At.UTC().Format(timeFormat))
	}
	if old.RevocationBy(revocation.KeyFingerprint) != nil && string(old.Issuer) == revocation.IssuerID {
		return nil, invalid("sign with a key that your domain publishes, or have such a key endorse this one",
			"this key has already revoked %s, but the assertion is still active because the key is not anchored",
			protocol.AssertionID(id))
	}
	if d.payload.Disputes != "" {
		if _, err := s.reference(ctx, d.payload, "disputes", d.payload.Disputes); err != nil {
			return nil, err
		}
	}
	if err := s.checkActiveAndLimits(ctx, d.payload, &id); err != nil {
		return nil, err
	}
	if err := s.checkReason(revocation, old); err != nil {
		return nil, err
	}
	ending, err := s.endingOf(ctx, revocation, old)
	if err != nil {
		return nil, err
	}
	return s.append(ctx, d.payload.IssuerID, record.IDHash(), d.private, ending, record)
}
