package moves

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/base/secret"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
)

// This file has the rules for accepting the revocation of an assertion or of a key.

// judgeRevocation decides whether to accept the revocation of an assertion. If a mirrored one stays in
// quarantine although it may be valid, answers about the assertion say so.
func (s *Service) judgeRevocation(ctx context.Context, c declaration.Candidate, r *protocol.DirectRevocation) error {
	assertion, err := s.assertionOf(ctx, r)
	if err != nil {
		return err
	}
	a, err := s.verify(ctx, c, signature{r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature(), r.Time})
	if err != nil {
		return err
	}
	allowed := func(logged time.Time) error { return s.mayRevoke(ctx, a, r, assertion, logged) }
	err = s.authorise(a, allowed)
	if !isDoubt(err) || a.submitted {
		return err
	}
	// A named peer checks the key before it logs a revocation, and may have seen more than this node.
	vouched := a.dates.By != "" && a.dates.By != a.issuer.Record.Home && r.IssuerID == r.AssertedBy
	if s.checkTime(r.Time, a.positions, false) == nil && (vouched || allowed(a.dates.Claimed) == nil) {
		s.undecided.add(r, a.dates.Claimed)
	} else {
		s.undecided.remove(r.AssertionHash(), r.RecordHash())
	}
	return err
}

// assertionOf returns the assertion that a revocation names, or waits for it.
func (s *Service) assertionOf(ctx context.Context, r *protocol.DirectRevocation) (*store.AssertionState, error) {
	assertion, err := s.o.Store.Assertion(ctx, r.AssertionHash())
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, &declaration.Wait{For: r.AssertionID, Reason: "this node does not have " + r.AssertionID}
	case err != nil:
		return nil, err
	case string(assertion.Issuer) != r.AssertedBy:
		return nil, invalid(protocol.InvalidSchema, "assertedBy is %s, but the assertion is by %s",
			r.AssertedBy, assertion.Issuer)
	}
	return &assertion, nil
}

// mayRevoke checks the revocation of an assertion as if it had been logged at a time. A theft that was declared
// later does not keep the record out, so that all nodes hold it, and the theft's date can still be corrected.
func (s *Service) mayRevoke(
	ctx context.Context, signed *act, r *protocol.DirectRevocation, a *store.AssertionState, logged time.Time,
) error {
	signer := signed.issuer
	author, err := s.issuer(ctx, r.AssertedBy)
	if err != nil {
		return err
	}
	if author.Party() != signer.Party() {
		return doubtf("only the issuer of an assertion can revoke it; to contradict it, create a DISPUTE",
			"the assertion is by the issuer %s, not by %s", r.AssertedBy, r.IssuerID)
	}
	w := withdrawalOf(r)
	anchored := author.MayRevoke(string(a.KeyFingerprint), a.HomeIngestedAt, r.KeyFingerprint, logged)
	if !anchored || s.voided(a, w, logged, logged) {
		return notAnchored(r.KeyFingerprint)
	}
	if signed.submitted {
		if err := checkSubmitted(r, a); err != nil {
			return err
		}
		if err := s.checkReason(signer, r); err != nil {
			return err
		}
	}
	held, err := s.o.Store.Declarations(ctx, r.Kind(), r.AssertionID, 0, maxRevocations)
	if err != nil {
		return err
	}
	// A thief's revocations leave room for one that counts.
	needed := a.Revocation == nil && !s.voided(a, w, logged, anchors.FromNowOn)
	if len(held) == maxRevocations && !needed {
		return doubtf("", "the assertion already has %d direct revocations", len(held))
	}
	return s.checkEarlierDomains(ctx, signer.Present(), signer.Present().Domain, r.KeyFingerprint, logged)
}

// checkReason refuses a submitted revocation with a reason if the issuer may publish no text there.
func (s *Service) checkReason(signer *issuers.State, r *protocol.DirectRevocation) error {
	refused := &protocol.Error{Code: protocol.InvalidSchema, Hint: "sign the revocation again without a reason"}
	switch {
	case r.Reason != "" && signer.Status == protocol.IssuerSuspended:
		refused.Message = "the issuer is SUSPENDED, and cannot give a reason for a revocation"
	case s.o.Withheld.Record(r.Kind(), r.Raw()) != nil:
		refused.Message = "this node withholds the assertion, so it could not pass on a revocation with a reason"
	default:
		return nil
	}
	return refused
}

// checkSubmitted applies the rules of a home to a revocation that a client has brought to this node.
func checkSubmitted(r *protocol.DirectRevocation, a *store.AssertionState) error {
	found := secret.In(r.Reason)
	switch {
	case found != "":
		return invalid(protocol.InvalidSchema, "the reason contains %s, and others can read it", found)
	case r.Action != protocol.ActionRevoke:
		return invalid(protocol.InvalidSchema, "only the issuer's current home accepts the action %s", r.Action)
	case a.Revocation != nil && a.SupersededBy != nil:
		return &protocol.Error{
			Code: protocol.InvalidSchema, Hint: "revoke the successor instead",
			Message: fmt.Sprintf("%s was superseded by %s", r.AssertionID, protocol.AssertionID(*a.SupersededBy)),
		}
	case a.Revocation != nil:
		return invalid(protocol.InvalidSchema, "the assertion has been revoked before")
	}
	return nil
}

// mayRevokeKey checks the revocation of a key as if it had been logged at a time.
func (s *Service) mayRevokeKey(
	ctx context.Context, signer *issuers.State, r *protocol.IssuerKeyRevocation, logged time.Time,
) error {
	earlier := signer.KeyRevocations(r.Fingerprint)
	dated := func(r *protocol.IssuerKeyRevocation) bool { return !r.CompromisedAt.IsZero() }
	if len(earlier) >= maxRevocations && (!dated(r) || slices.ContainsFunc(earlier, dated)) {
		return doubtf("", "the key has already been revoked %d times", len(earlier))
	}
	if r.Fingerprint == r.KeyFingerprint {
		// A key may always end itself, also after the domain has removed it or the home has revoked it.
		if slices.ContainsFunc(signer.AnchorDomains(), func(domain string) bool {
			return signer.VouchedFor(r.Fingerprint, domain, time.Time{})
		}) {
			return nil
		}
		return notAnchored(r.KeyFingerprint)
	}
	listed := false
	for _, owner := range signer.Lineage() {
		if _, has := owner.Record.Key(r.Fingerprint); !has {
			continue
		}
		if listed = true; !owner.MayRevoke(r.Fingerprint, logged, r.KeyFingerprint, logged) {
			return notAnchored(r.KeyFingerprint)
		}
	}
	// This record would be final, so a theft counts against it whenever that was declared.
	present := signer.Present()
	if present.Keyring(present.Domain).Barred(anchors.Signature{Key: r.KeyFingerprint, Logged: logged}) {
		return notAnchored(r.KeyFingerprint)
	}
	if !listed {
		return doubtf("`mir issuer key list` lists the keys", "the issuer has no key %s", r.Fingerprint)
	}
	return s.checkEarlierDomains(ctx, signer.Present(), signer.Present().Domain, r.KeyFingerprint, logged)
}
