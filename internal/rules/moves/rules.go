package moves

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/base/secret"
	"mirnode/internal/trust/declaration"
	"mirnode/internal/trust/keyend"
	"mirnode/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// maxRevocations bounds the revocations that a node keeps of one assertion or key, beyond those that
	// a quorum has logged. One is enough, but several nodes may each accept one at the same time.
	maxRevocations = 4
	// maxEarlierDomains bounds the domains that are asked about one record.
	maxEarlierDomains = 8
	askTimeout        = 10 * time.Second
)

const anchorHint = "sign with a key that your domain publishes, or that such a key has endorsed; " +
	"`mir issuer key list` shows the anchor of each key"

// signature is what the three kinds have in common.
type signature struct {
	issuer, key  string
	message, sig []byte
	at           time.Time
}

// doubt is the error of a check whose answer depends on what this node sees now. A submission is
// refused for it, whereas a mirror keeps the record in quarantine.
type doubt struct {
	message, hint string
	// passing means that a check of the domain may be under way, so that a client should try again.
	passing bool
}

func (d *doubt) Error() string { return d.message }

func doubtf(hint, format string, args ...any) *doubt {
	return &doubt{message: fmt.Sprintf(format, args...), hint: hint}
}

func invalid(code protocol.Code, format string, args ...any) error {
	return &protocol.Error{Code: code, Message: fmt.Sprintf(format, args...)}
}

// check is the [declaration.Rule.Check] of all three kinds.
func (s *Service) check(ctx context.Context, c declaration.Candidate) error {
	err := s.judge(ctx, c)
	d, ok := errors.AsType[*doubt](err)
	switch {
	case !ok:
		return err
	case !c.Submitted: // there is no verdict yet, so the mirror tries again soon, and then less and less often
		return fmt.Errorf("%w, and no quorum of named peers has logged the record", d)
	case d.passing:
		return &declaration.Wait{Reason: d.message + ": " + d.hint}
	}
	return &protocol.Error{Code: protocol.KeyNotFound, Message: d.message, Hint: d.hint}
}

// judge first checks what is the same at every node and at any time, and then whether the key speaks
// for the issuer.
func (s *Service) judge(ctx context.Context, c declaration.Candidate) error {
	var signed signature
	var positions []store.LogPosition
	var authorised func(issuer *issuers.State) error
	switch r := c.Record.(type) {
	case *protocol.DirectRevocation:
		assertion, err := s.assertionOf(ctx, r)
		if err != nil {
			return err
		}
		signed = signature{r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature(), r.Time}
		authorised = func(issuer *issuers.State) error {
			return s.mayRevoke(ctx, issuer, s.authorityOf(issuer, signed.key, positions), r, assertion, c.Submitted)
		}
	case *protocol.IssuerKeyRevocation:
		signed = signature{r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature(), r.Time}
		authorised = func(issuer *issuers.State) error {
			return s.mayRevokeKey(ctx, issuer, s.authorityOf(issuer, signed.key, positions), r)
		}
	case *protocol.Move:
		signed = signature{r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature(), r.Time}
		authorised = func(issuer *issuers.State) error { return s.mayMove(ctx, issuer, r, positions) }
	}
	issuer, err := s.signer(ctx, signed)
	if err != nil {
		return err
	}
	positions, err = s.positionsOf(ctx, c)
	if err != nil {
		return err
	}
	if !c.Submitted && s.o.Quorum(loggersOf(positions)) {
		return nil
	}
	if err := s.checkTime(signed.at, positions, c.Submitted); err != nil {
		return err
	}
	return authorised(issuer)
}

// issuer returns an issuer's state, or waits for its record.
func (s *Service) issuer(ctx context.Context, id string) (*issuers.State, error) {
	issuer, err := s.o.Issuers.Issuer(ctx, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil, &declaration.Wait{For: id, Reason: "this node does not know the issuer " + id}
	}
	return issuer, err
}

// signer verifies a signature, and returns the issuer in whose name it was made.
func (s *Service) signer(ctx context.Context, signed signature) (*issuers.State, error) {
	issuer, err := s.issuer(ctx, signed.issuer)
	if err != nil {
		return nil, err
	}
	key, listed := issuer.Record.Key(signed.key)
	if !listed {
		return nil, doubtf(anchorHint, "the record of %s does not list the key %s", signed.issuer, signed.key)
	}
	if !key.Verify(signed.message, signed.sig) {
		return nil, invalid(protocol.InvalidSignature, "the signature does not verify with the key %s", signed.key)
	}
	return issuer, nil
}

// positionsOf returns all the entries that name a candidate, as far as this node has mirrored them.
func (s *Service) positionsOf(ctx context.Context, c declaration.Candidate) ([]store.LogPosition, error) {
	if c.Submitted {
		return nil, nil
	}
	waiting, err := s.o.Store.Waiting(ctx, c.Record.RecordHash())
	if err != nil {
		return []store.LogPosition{c.Position}, ignoreNotFound(err)
	}
	return append(waiting.Positions, c.Position), nil
}

// checkTime requires that a record was signed when it was first logged, since answers show the signed time.
func (s *Service) checkTime(signedAt time.Time, positions []store.LogPosition, submitted bool) error {
	if submitted {
		if apart := s.o.Now().Sub(signedAt).Abs(); apart > protocol.AssertionSkew {
			return &protocol.Error{
				Code: protocol.ClaimExpired, Hint: "correct the clock, and sign again with the current time",
				Message: fmt.Sprintf("the timestamp differs from this node's time by %v", apart.Round(time.Second)),
			}
		}
		return nil
	}
	if slices.ContainsFunc(positions, func(p store.LogPosition) bool {
		return s.o.LoggedAt(p).Sub(signedAt).Abs() <= protocol.AssertionSkew+protocol.AssertionSlack
	}) {
		return nil
	}
	return doubtf("", "no log received the record at the time at which it was signed")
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

func (s *Service) mayRevoke(
	ctx context.Context, signer *issuers.State, authority string, r *protocol.DirectRevocation,
	a *store.AssertionState, submitted bool,
) error {
	author, err := s.issuer(ctx, r.AssertedBy)
	if err != nil {
		return err
	}
	if author.Party() != signer.Party() {
		return doubtf("only the issuer of an assertion can revoke it; to contradict it, create a DISPUTE",
			"the assertion is by the issuer %s, not by %s", r.AssertedBy, r.IssuerID)
	}
	if !author.MayRevoke(string(a.KeyFingerprint), a.HomeIngestedAt, authority, s.o.Now()) {
		return notAnchored(r.KeyFingerprint)
	}
	if submitted {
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
	if len(held) == maxRevocations {
		return doubtf("", "the assertion already has %d direct revocations", len(held))
	}
	return s.checkEarlierDomains(ctx, signer.Present(), signer.Present().Domain, authority)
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

func (s *Service) mayRevokeKey(
	ctx context.Context, signer *issuers.State, authority string, r *protocol.IssuerKeyRevocation,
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
	now, listed := s.o.Now(), false
	for _, owner := range signer.Lineage() {
		if _, has := owner.Record.Key(r.Fingerprint); !has {
			continue
		}
		if listed = true; !owner.MayRevoke(r.Fingerprint, now, authority, now) {
			return notAnchored(r.KeyFingerprint)
		}
	}
	if !listed {
		return doubtf("`mir issuer key list` lists the keys", "the issuer has no key %s", r.Fingerprint)
	}
	return s.checkEarlierDomains(ctx, signer.Present(), signer.Present().Domain, authority)
}

func notAnchored(key string) error {
	return doubtf(anchorHint, "the key %s is revoked, or this node has not seen the issuer's domain vouch for it", key)
}

// mayMove checks a move. It has no positions if it is being submitted.
func (s *Service) mayMove(
	ctx context.Context, from *issuers.State, m *protocol.Move, positions []store.LogPosition,
) error {
	to, err := s.issuer(ctx, m.To)
	if err != nil {
		return err
	}
	switch {
	case m.Log.Domain != from.Record.Home || m.Log.Network != from.Record.Network():
		return invalid(protocol.InvalidSchema, "%s is not a log of the issuer's home, %s", m.Log, from.Record.Home)
	case from.Left() != nil:
		return doubtf("to move again, sign with the new ID", "the issuer has already moved to %s", from.Party())
	case to.Moves() != nil:
		return doubtf("ask the new home for another issuer", "%s has taken part in another move", m.To)
	case len(from.Moves()) >= issuers.MaxMoves:
		return doubtf("", "the issuer has moved %d times, which is the maximum", issuers.MaxMoves)
	case from.KeyRevocations(m.KeyFingerprint) != nil:
		return doubtf(anchorHint, "the issuer has revoked the key %s", m.KeyFingerprint)
	}
	if err := s.checkLogSize(ctx, m, positions == nil); err != nil {
		return err
	}
	if to.Domain != m.Domain {
		return doubtf("verify the domain for the new issuer first",
			"this node has not seen %s verify the domain %s", m.To, m.Domain)
	}
	// The old ID's record cannot list a later key, so it is enough that the domain still names that ID.
	if from.Domain == m.Domain && s.authorityOf(to, m.KeyFingerprint, positions) != m.KeyFingerprint {
		return s.checkEarlierDomains(ctx, from, m.Domain, m.KeyFingerprint)
	}
	if !from.HeldWith(m.Domain, m.KeyFingerprint, s.o.Now()) {
		return doubtf(anchorHint+"; keep the old issuer's TXT record in DNS until it has moved",
			"this node has not seen %s vouch for the key %s while %s held that domain",
			m.Domain, m.KeyFingerprint, m.IssuerID)
	}
	if !to.Anchored(m.KeyFingerprint) {
		d := doubtf("register the key with the new issuer, and keep it published",
			"this node has not seen %s vouch for the key %s of %s", m.Domain, m.KeyFingerprint, m.To)
		d.passing = true
		return d
	}
	return s.checkEarlierDomains(ctx, from, m.Domain, m.KeyFingerprint)
}

// checkLogSize requires that the part of the old home's log which a move recognises has the signing key.
// It must also exist already, or else the old home could fill it later.
func (s *Service) checkLogSize(ctx context.Context, m *protocol.Move, submitted bool) error {
	if log, _ := s.o.Store.LogStatus(m.Log.String()); submitted && log.Size < m.LogSize {
		return doubtf("name a size that GET /log/heads has shown", "this node has only %d entries of %s, not %d",
			log.Size, m.Log, m.LogSize)
	}
	record, err := s.o.Store.IssuerBefore(ctx, m.IssuerID, store.LogPosition{Origin: m.Log.String(), Index: m.LogSize})
	if err == nil {
		if _, listed := record.Key(m.KeyFingerprint); listed {
			return nil
		}
	}
	if err := ignoreNotFound(err); err != nil {
		return err
	}
	return doubtf("name a larger size", "the first %d entries of %s do not list the key %s",
		m.LogSize, m.Log, m.KeyFingerprint)
}

// checkEarlierDomains refuses a key if a domain that the issuer held earlier still publishes other keys
// of the issuer, but not this one. A home can verify a domain of its own for an issuer, and a node that
// joins afterwards has never seen the real one.
func (s *Service) checkEarlierDomains(ctx context.Context, issuer *issuers.State, domain, key string) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	before := issuer.DomainsBefore(domain)
	for _, earlier := range before[:min(len(before), maxEarlierDomains)] {
		publishes := func(k protocol.IssuerKey) bool {
			if k.Algorithm != protocol.Ed25519 {
				return false
			}
			found, err := s.o.Keys.FindKey(ctx, earlier, k.Fingerprint)
			return err == nil && keyend.Published(found.Key).At(s.o.Now()) == ""
		}
		own, _ := issuer.Record.Key(key)
		if issuer.VouchedFor(key, earlier, s.o.Now()) || own != nil && publishes(*own) {
			continue
		}
		if slices.ContainsFunc(issuer.Record.Keys, publishes) {
			return doubtf("publish the key at "+earlier+" too, or remove the issuer's other keys from that domain",
				"the issuer's earlier domain %s still publishes other keys of the issuer, but not %s", earlier, key)
		}
	}
	return nil
}
