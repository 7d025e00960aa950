package moves

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
)

// This file has the rules for accepting a move.

// tokenToKeys bounds the time between the look-ups of a domain's token and of its keys in one check.
const tokenToKeys = 30 * time.Second

func (s *Service) judgeMove(ctx context.Context, c declaration.Candidate, m *protocol.Move) error {
	a, err := s.verify(ctx, c, signature{m.IssuerID, m.KeyFingerprint, m.Signed, m.Signature(), m.Time})
	if err != nil {
		return err
	}
	// The mover chooses the new home, so its log counts only while the domain still names both IDs.
	if !a.submitted && a.issuer.Domain == m.Domain {
		a.dates.Believed = keyend.Earliest(a.dates.Believed, s.o.Anchors.Dates(m.To, a.positions, a.arrived).Believed)
	}
	return s.authorise(a, func(logged time.Time) error { return s.mayMove(ctx, a, m, logged) })
}

// mayMove checks a move as if it had been logged at a time. A theft plays no part, because a move also
// needs the domain, and an issuer whose only key was stolen has to move first.
func (s *Service) mayMove(ctx context.Context, a *act, m *protocol.Move, logged time.Time) error {
	from := a.issuer
	to, err := s.issuer(ctx, m.To)
	if err == nil {
		to, err = s.withRevocationDated(ctx, to, m.KeyFingerprint)
	}
	if err != nil {
		return err
	}
	signed := anchors.Signature{Key: m.KeyFingerprint, Logged: logged}
	revokedEarlier := func(r *protocol.IssuerKeyRevocation) bool { return r.Time.Before(logged) }
	switch {
	case m.Log.Domain != from.Record.Home || m.Log.Network != from.Record.Network():
		return invalid(protocol.InvalidSchema, "%s is not a log of the issuer's home, %s", m.Log, from.Record.Home)
	case from.Left() != nil:
		return doubtf("to move again, sign with the new ID", "the issuer has already moved to %s", from.Party())
	case to.Moves() != nil:
		return doubtf("ask the new home for another issuer", "%s has taken part in another move", m.To)
	case len(from.Moves()) >= issuers.MaxMoves:
		return doubtf("", "the issuer has moved %d times, which is the maximum", issuers.MaxMoves)
	case slices.ContainsFunc(from.KeyRevocations(m.KeyFingerprint), revokedEarlier), from.Anchors().Renounced(signed):
		return doubtf(anchorHint, "the issuer has revoked the key %s", m.KeyFingerprint)
	}
	if err := s.checkLogSize(ctx, m, a.submitted); err != nil {
		return err
	}
	then := to.HeldAt(issuers.Logged{Seq: math.MaxUint64, At: logged})
	if to.Domain != m.Domain && (a.submitted || !then.Confirmed || then.Domain != m.Domain) {
		return doubtf("verify the domain for the new issuer first",
			"this node has not seen %s verify the domain %s", m.To, m.Domain)
	}
	held, err := s.heldWith(ctx, from, to, m.Domain, signed)
	if err != nil {
		return err
	}
	if !held {
		return doubtf(anchorHint+"; keep the old issuer's TXT record in DNS until it has moved",
			"this node has not seen %s vouch for the key %s while %s held that domain",
			m.Domain, m.KeyFingerprint, m.IssuerID)
	}
	key, listed := to.Record.Key(m.KeyFingerprint)
	known := to.Anchors().AsOf(time.Time{})
	if !listed || known.RevokedBefore(key, logged) || !known.Anchor(m.Domain, signed).Anchored() {
		d := doubtf("register the key with the new issuer, and keep it published",
			"this node has not seen %s vouch for the key %s of %s", m.Domain, m.KeyFingerprint, m.To)
		d.passing = true
		return d
	}
	return s.checkEarlierDomains(ctx, from, m.Domain, m.KeyFingerprint, logged)
}

// heldWith reports whether a domain vouched for the signature of a move, with a key from the old ID's time.
// A key that turned up only after the old token had gone may be that of the domain's next owner.
func (s *Service) heldWith(
	ctx context.Context, from, to *issuers.State, domain string, signed anchors.Signature,
) (bool, error) {
	// The old ID's record cannot list a key's successor, so it is enough that the domain still names that ID.
	inherited := from.Domain == domain && to.Keyring(domain).Inherited(signed)
	if inherited || from.HeldWith(domain, signed.Key, signed.Logged) {
		return true, nil
	}
	if !from.VouchedFor(signed.Key, domain, signed.Logged) {
		return false, nil
	}
	// This node may have noticed the end of the key before that of the token.
	published := cmp.Or(from.AnchorIn(domain, signed.Key, signed.Logged).EndorsedBy, signed.Key)
	key, err := s.o.KeyFacts.History.Timeline(ctx, domain, published, time.Time{})
	if err != nil || key.FirstSeen.IsZero() {
		return false, err
	}
	return slices.ContainsFunc(from.Past, func(token issuers.Sighting) bool {
		return token.Domain == domain && signed.Logged.Before(token.End) && key.FirstSeen.Sub(token.LastSeen) < tokenToKeys
	}), nil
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
