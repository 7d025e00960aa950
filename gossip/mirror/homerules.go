package mirror

import (
	"context"

	"mirnode/protocol"
	"mirnode/store"
)

// issuerRecord verifies an issuer record whose signature is verified. It must follow the issuer's
// last record before it, and that one must be decided.
func (h *homeRecords) issuerRecord(ctx context.Context, p *pendingRecord, r *protocol.Issuer) error {
	defer func() { h.noteWaiting(p, r.ID) }()
	if p.repeated {
		return h.repeatedIssuer(ctx, p, r)
	}
	if !p.open {
		return nil
	}
	position, here := p.positionIn(r.Home)
	switch {
	case !here || r.Home != h.home:
		p.refuse("a record of an issuer of %s in the log of %s", r.Home, h.home)
		return nil
	case r.IssuedAt().Sub(position.IngestedAt) > protocol.AssertionSkew+protocol.AssertionSlack:
		p.refuse("an issuer's record that is dated %v after the log received it", r.IssuedAt().Sub(position.IngestedAt))
		return nil
	}
	blocker, err := h.blockerOf(ctx, position, r.ID)
	if err != nil {
		return err
	}
	if blocker != "" {
		p.wait(blocker, "a record before it")
		return nil
	}
	before, err := h.inForce(ctx, r.ID, position)
	if err != nil {
		return err
	}
	if before != nil {
		if err := r.Follows(before); err != nil {
			p.refuse("the issuer's record of sequence %d, after that of sequence %d: %v",
				r.Sequence, before.Sequence, err)
			return nil
		}
	}
	issuer := h.issuers[r.ID]
	// the newest is in a log of a later epoch, or in another branch
	if issuer.newest != nil && inLogOrder(position, issuer.position) <= 0 {
		if err := issuer.newest.Follows(r); err != nil {
			p.refuse("the issuer's record of sequence %d, before that of sequence %d: %v",
				r.Sequence, issuer.newest.Sequence, err)
			return nil
		}
	} else {
		issuer.newest, issuer.position = r, position
	}
	issuer.fromBatch = r
	h.unblocked = append(h.unblocked, issuerBlocker(r.ID))
	return nil
}

// repeatedIssuer puts a record that is held from a later log into force for the rest of the batch.
// The store learns its position in this log only when the batch is written.
func (h *homeRecords) repeatedIssuer(ctx context.Context, p *pendingRecord, r *protocol.Issuer) error {
	before, err := h.inForce(ctx, r.ID, p.firstPosition(h.home))
	if err == nil && (before == nil || r.Follows(before) == nil) {
		h.issuers[r.ID].fromBatch = r
		h.unblocked = append(h.unblocked, issuerBlocker(r.ID))
	}
	return err
}

// checkIssuer does the checks that assertions and revocations share: the issuer's home, the key and
// the signature. It returns false if the outcome is decided.
func (h *homeRecords) checkIssuer(p *pendingRecord, issuerID, fingerprint string) (bool, error) {
	if p.blocker != "" {
		p.wait(p.blocker, "a record of the issuer")
		return false, nil
	}
	// Only a peer's word says that the missing record is another issuer's, which is no ground to refuse.
	if !listsKey(p.issuer, fingerprint) && h.lacksIssuerRecord(p) {
		p.wait(homeBlocker(h.home), "a record of the issuer")
		return false, nil
	}
	if p.issuer == nil {
		early, err := p.mayBeInEarlierLog(h.home)
		switch {
		case err != nil:
			return false, err
		case early:
			p.wait(issuerBlocker(issuerID), "the issuer's record")
		default:
			p.refuse("the issuer's record, on which it depends, is not in the log before it, or was refused")
		}
		return false, nil
	}
	if !h.checkHome(p) {
		return false, nil
	}
	if !listsKey(p.issuer, fingerprint) {
		p.refuse("the issuer's record that is in force there does not list its key")
		p.outcome.Code = protocol.KeyNotFound
		return false, nil
	}
	good := p.fault == nil
	if !good {
		p.outcome.State, p.outcome.Code, p.outcome.Reason = store.Refused, p.fault.Code, p.fault.Message
	}
	return good, nil
}

// listsKey reports whether an issuer record, which may be nil, has a key.
func listsKey(r *protocol.Issuer, fingerprint string) (listed bool) {
	if r != nil {
		_, listed = r.Key(fingerprint)
	}
	return listed
}

// checkHome checks that the record's issuer belongs to this home, whose log must name the record.
// It returns false if the outcome is decided.
func (h *homeRecords) checkHome(p *pendingRecord) bool {
	_, here := p.positionIn(p.issuer.Home)
	switch {
	case !here:
		p.refuse("a record of an issuer of %s in the log of %s", p.issuer.Home, h.home)
	case p.issuer.Home != h.home: // another log named it first; its home decides
		p.outcome.State, p.outcome.Reason = store.Quarantined, "its home's log decides about it"
	default:
		return true
	}
	return false
}

// assertion verifies an assertion. Of several with one payload the first in the log counts.
func (h *homeRecords) assertion(ctx context.Context, p *pendingRecord, a *protocol.Assertion) error {
	if good, err := h.checkIssuer(p, a.Payload.IssuerID, a.KeyFingerprint); !good || err != nil {
		return err
	}
	position, _ := p.positionIn(h.home)
	held, err := h.heldAssertion(ctx, a.IDHash())
	switch {
	case err != nil:
		return err
	case held == nil:
		if slots, err := h.hasSlot(ctx, p, a, position); !slots || err != nil {
			return err
		}
		h.assertions[a.IDHash()] = &heldAssertion{record: p.hash, issuer: a.Payload.IssuerID, position: position}
	case inLogOrder(held.position, position) < 0:
		p.refuse("the log already has this payload, under another signature")
		return nil
	default:
		h.replace(p, held.record)
		held.record, held.position = p.hash, position
	}
	h.unblocked = append(h.unblocked, a.ID())
	return nil
}

// hasSlot keeps the assertions of the home about an artifact to the first in the log. The limit is
// the same for all issuers, because the log has only the home's word about their domains. It is the
// home that keeps room for those that have verified one. hasSlot returns false if the outcome is
// decided.
func (h *homeRecords) hasSlot(
	ctx context.Context, p *pendingRecord, a *protocol.Assertion, position store.LogPosition,
) (bool, error) {
	artifact := a.Payload.Artifact
	count, err := h.count(ctx, artifact)
	if err != nil {
		return false, err
	}
	if count < h.m.limits.AssertionsOfHome {
		h.counts[artifact] = count + 1
		return true, nil
	}
	slots, err := h.slotsOf(ctx, artifact)
	if err != nil {
		return false, err
	}
	if len(slots) == 0 || inLogOrder(slots[len(slots)-1].position, position) < 0 {
		p.refuse("the issuers of %s have %d assertions about this artifact, and no more are kept", h.home, count)
		return false, nil
	}
	last := slots[len(slots)-1]
	h.slots[artifact] = slots[:len(slots)-1] // the new one is not added: later records of the batch cannot replace it
	h.assertions[last.id] = nil
	h.replace(p, last.record)
	return true, nil
}

// revocation verifies a revocation. The first by each key is kept, even if its body arrives late. One
// by an unanchored key may not end the assertion, and must not stand in the way of one that does.
func (h *homeRecords) revocation(ctx context.Context, p *pendingRecord, r *protocol.Revocation) error {
	if good, err := h.checkIssuer(p, r.IssuerID, r.KeyFingerprint); !good || err != nil {
		return err
	}
	held, err := h.target(ctx, p, r.AssertionHash(), r.IssuerID)
	if held == nil || err != nil {
		return err
	}
	position, _ := p.positionIn(h.home)
	var later []string
	for key, other := range held.revocations {
		if key != r.KeyFingerprint && other.id != r.IDHash() { // the store keeps one record of a payload
			continue
		}
		if other.position, err = h.positionOf(ctx, other.record, other.position); err != nil {
			return err
		}
		if inLogOrder(*other.position, position) < 0 {
			p.refuse("the assertion is already revoked")
			return nil
		}
		later = append(later, key)
	}
	for _, key := range later {
		h.replace(p, held.revocations[key].record)
		delete(held.revocations, key)
	}
	held.setRevocation(r.KeyFingerprint, heldRevocation{record: p.hash, id: r.IDHash(), position: &position})
	return nil
}

// edit verifies a metadata edit, whose signature by the home is verified. Of several with one
// sequence number the first in the log counts.
func (h *homeRecords) edit(ctx context.Context, p *pendingRecord, e *protocol.MetadataEdit) error {
	held, err := h.target(ctx, p, e.AssertionHash(), e.IssuerID)
	if held == nil || err != nil {
		return err
	}
	if p.issuer == nil { // the issuer of a held assertion is held
		return storeFailure("reading an issuer", store.ErrNotFound)
	}
	if !h.checkHome(p) {
		return nil
	}
	position, _ := p.positionIn(h.home)
	switch {
	case e.Sequence < held.sequence:
		return nil
	case e.Sequence == held.sequence:
		if held.edited, err = h.positionOf(ctx, held.edit, held.edited); err != nil {
			return err
		}
		if inLogOrder(*held.edited, position) < 0 {
			p.refuse("the log already has an edit with the sequence %d", e.Sequence)
			return nil
		}
		h.replace(p, held.edit)
	}
	held.sequence, held.edit, held.edited = e.Sequence, p.hash, &position
	return nil
}

// target returns the assertion that a record is about, which must come before it in the log. It
// returns nil if the outcome is decided.
func (h *homeRecords) target(
	ctx context.Context, p *pendingRecord, hash [32]byte, issuer string,
) (*heldAssertion, error) {
	position, here := p.positionIn(h.home)
	if !here {
		p.refuse("a record of an issuer of another node in the log of %s", domainOf(p.positions[0].Origin))
		return nil, nil
	}
	held, err := h.heldAssertion(ctx, hash)
	switch {
	case err != nil:
		return nil, err
	case held == nil || inLogOrder(held.position, position) > 0:
		may, err := h.mayArrive(ctx, p, position, protocol.KindAssertion, protocol.AssertionID(hash))
		switch {
		case err != nil:
			return nil, err
		case may:
			p.wait(protocol.AssertionID(hash), "the assertion")
		default:
			p.refuse("the assertion, on which it depends, is not in the log before it, or was refused")
		}
		return nil, nil
	case held.issuer != issuer:
		p.refuse("the assertion belongs to another issuer")
		return nil, nil
	}
	return held, nil
}
