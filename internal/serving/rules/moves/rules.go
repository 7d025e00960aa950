package moves

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/logtime"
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

// judge first checks what is the same at every node and at any time, and then whether the key spoke
// for the issuer.
func (s *Service) judge(ctx context.Context, c declaration.Candidate) error {
	switch r := c.Record.(type) {
	case *protocol.DirectRevocation:
		return s.judgeRevocation(ctx, c, r)
	case *protocol.IssuerKeyRevocation:
		a, err := s.verify(ctx, c, signature{r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature(), r.Time})
		if err != nil {
			return err
		}
		return s.authorise(a, func(at time.Time) error { return s.mayRevokeKey(ctx, a.issuer, r, at) })
	case *protocol.Move:
		return s.judgeMove(ctx, c, r)
	}
	return nil
}

// act is a candidate whose signature is verified.
type act struct {
	issuer    *issuers.State // in whose name it was signed
	signedAt  time.Time
	submitted bool
	// The other fields are zero for a submission.
	positions []store.LogPosition // all the entries that name it, as far as this node has mirrored them
	arrived   time.Time
	dates     logtime.Dates
}

// verify checks a candidate's signature, and finds out when it was logged.
func (s *Service) verify(ctx context.Context, c declaration.Candidate, signed signature) (*act, error) {
	issuer, err := s.signer(ctx, signed)
	if err != nil {
		return nil, err
	}
	a := &act{issuer: issuer, signedAt: signed.at, submitted: c.Submitted}
	if c.Submitted {
		return a, nil
	}
	waiting, err := s.o.Store.Waiting(ctx, c.Record.RecordHash())
	if ignoreNotFound(err) != nil {
		return nil, err
	}
	a.positions = slices.Concat(waiting.Positions, []store.LogPosition{c.Position})
	a.arrived = cmp.Or(waiting.Since, s.o.Now())
	a.dates = s.o.Anchors.Dates(signed.issuer, a.positions, a.arrived)
	a.issuer, err = s.withRevocationDated(ctx, issuer, signed.key)
	return a, err
}

// withRevocationDated returns an issuer's state once it is known when a key's revocation was logged. A node
// that is catching up would otherwise date the revocation by its arrival for a moment.
func (s *Service) withRevocationDated(ctx context.Context, issuer *issuers.State, key string) (*issuers.State, error) {
	for _, id := range issuer.Lineage() {
		if listed, ok := id.Record.Key(key); ok && !listed.RevokedAt.IsZero() {
			if err := s.o.Anchors.ReadRevocations(ctx, id.Record.ID); err != nil {
				return nil, err
			}
		}
	}
	return s.issuer(ctx, issuer.Record.ID)
}

// authorise applies the one rule of all three kinds. allowed returns nil if the record has authority when it
// is logged at a time.
func (s *Service) authorise(a *act, allowed func(logged time.Time) error) error {
	if !a.submitted && s.o.Quorum(loggersOf(a.positions)) {
		return nil
	}
	if err := s.checkTime(a.signedAt, a.positions, a.submitted); err != nil {
		return err
	}
	err := allowed(anchors.FromNowOn)
	if isDoubt(err) && !a.submitted {
		return allowed(a.dates.Believed)
	}
	return err
}

func isDoubt(err error) bool {
	_, is := errors.AsType[*doubt](err)
	return is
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
		return s.o.KeyFacts.Times.LoggedAt(p).Sub(signedAt).Abs() <= protocol.AssertionSkew+protocol.AssertionSlack
	}) {
		return nil
	}
	return doubtf("", "no log received the record at the time at which it was signed")
}

func notAnchored(key string) error {
	return doubtf(anchorHint, "the key %s is revoked, or this node has not seen the issuer's domain vouch for it", key)
}

// checkEarlierDomains refuses a key if a domain that the issuer held earlier still publishes other keys
// of the issuer, but not this one. A home can verify a domain of its own for an issuer, and a node that
// joins afterwards has never seen the real one.
func (s *Service) checkEarlierDomains(
	ctx context.Context, issuer *issuers.State, domain, key string, logged time.Time,
) error {
	asking, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	before := issuer.DomainsBefore(domain)
	for _, earlier := range before[:min(len(before), maxEarlierDomains)] {
		var unread error
		publishes := func(k protocol.IssuerKey) bool {
			if k.Algorithm != protocol.Ed25519 {
				return false
			}
			found, err := s.o.Keys.FindKey(asking, earlier, k.Fingerprint)
			if _, isVerdict := errors.AsType[*protocol.Error](err); err != nil && !isVerdict {
				seen, err := s.seenRecently(ctx, issuer, earlier, k.Fingerprint)
				unread = cmp.Or(unread, err)
				return seen
			}
			return err == nil && keyend.Published(found.Key).At(s.o.Now()) == ""
		}
		own, _ := issuer.Record.Key(key)
		if issuer.VouchedFor(key, earlier, logged) || own != nil && publishes(*own) {
			continue
		}
		if slices.ContainsFunc(issuer.Record.Keys, publishes) {
			return doubtf("publish the key at "+earlier+" too, or remove the issuer's other keys from that domain",
				"the issuer's earlier domain %s still publishes other keys of the issuer, but not %s", earlier, key)
		}
		if unread != nil {
			return unread
		}
	}
	return nil
}

// seenRecently stands in for a domain that does not answer, so that an outage lets no record pass. It looks back only
// two days, because a domain that has lapsed may never answer again. The error is the store's.
func (s *Service) seenRecently(ctx context.Context, issuer *issuers.State, domain, key string) (bool, error) {
	// Waiting for the domain may have used up all of the caller's time.
	past, err := s.o.KeyFacts.History.Timeline(context.WithoutCancel(ctx), domain, key, time.Time{})
	if err != nil {
		return false, err
	}
	lastSeen, ended := past.Witnessed(s.o.Now())
	for _, seen := range issuer.Past { // no log may have these sights yet
		if seen.Domain == domain && slices.Contains(seen.Anchors, key) && seen.LastSeen.After(lastSeen) {
			lastSeen = seen.LastSeen
		}
	}
	return !ended && s.o.Now().Sub(lastSeen) < 2*protocol.ObservationRefresh, nil
}
