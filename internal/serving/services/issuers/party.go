package issuers

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
	"mirnode/store"
)

// This file applies what an issuer has done without its home to the states of its IDs. Each ID is first
// rendered alone, from its home's records and this node's checks. The states are then joined: all IDs
// get the name and the verification of the present one, and every signed revocation of a key.

// party is an issuer with all the IDs that it has had. It is read-only.
type party struct {
	version     uint64   // of the ledger
	alone       []*State // of each ID before they were joined, oldest first
	joined      []*State
	afterMove   []*State         // see State.AfterMove
	moves       []*protocol.Move // moves[i] leads from the ID i to the next
	datedBy     []string         // for each of the moves; see client.Move
	revocations []*protocol.IssuerKeyRevocation
}

// cachedParties bounds the joined states that are kept in memory.
const cachedParties = 4_096

// joined returns the state of an ID that the ledger concerns.
func (d *Directory) joined(ctx context.Context, id string) (*State, error) {
	p := &party{version: d.ledger.version.Load()}
	ids, moves := d.ledger.chain(id)
	for _, other := range ids {
		s, err := d.alone(ctx, other)
		if err != nil && other != id && (errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err)) {
			return d.alone(ctx, id) // until the record is mirrored or mended
		}
		if err != nil {
			return nil, err
		}
		p.alone = append(p.alone, s)
	}
	at := slices.Index(ids, id)
	if known, ok := d.parties.Get(ids[0]); ok && known.version == p.version && slices.Equal(known.alone, p.alone) {
		return known.joined[at], nil
	}
	p.moves, p.revocations = moves, d.ledger.revocations(ids)
	for _, m := range moves {
		node, err := d.options.Anchors.MoveDatedBy(ctx, m)
		if err != nil {
			return nil, err
		}
		p.datedBy = append(p.datedBy, node)
	}
	if err := d.join(ctx, p); err != nil {
		return nil, err
	}
	d.parties.Add(ids[0], p)
	return p.joined[at], nil
}

// join fills p.joined.
func (d *Directory) join(ctx context.Context, p *party) error {
	last := len(p.alone) - 1
	present := p.alone[last]
	for i, alone := range p.alone {
		s := *alone
		s.party, s.index = p, i
		if i < last {
			var err error
			if s.Record, err = d.recordAt(ctx, p.moves[i], alone.Record); err != nil {
				return err
			}
			s.continueAs(present)
			if m := p.moves[i]; alone.anchors == nil && p.needsOwnAnchors(i) {
				until := m.Time.Add(protocol.AssertionSkew)
				d.options.Anchors.Witnessed(m.IssuerID, s.Record.Home, m.Domain, m.KeyFingerprint, until)
			}
			p.afterMove = append(p.afterMove, &State{
				Record: alone.Record, Status: protocol.IssuerUnverified, party: p, index: i, afterMove: true,
				Withheld: alone.Withheld,
			})
		}
		s.Record = p.withRevocations(s.Record)
		for _, signed := range p.revocations {
			d.options.Anchors.Revoked(s.Record.ID, signed)
		}
		d.options.Anchors.Revocations(s.Record)
		if own := d.options.Anchors.Of(s.Record.ID); own != nil {
			s.anchors = own
		}
		p.joined = append(p.joined, &s)
	}
	ages, err := d.ages(ctx, p)
	if err != nil {
		return err
	}
	for i, s := range p.joined {
		if s.Domain != "" {
			s.setAge(ages[s.Domain])
		}
		s.tenures = p.confirmedTenures(i, ages)
	}
	d.mu.Lock()
	d.lendAges(p.joined...)
	if last > 0 || present.anchors.HasChanges() || !p.joined[last].lent.since.IsZero() {
		d.inherit(present.Record.ID, present.Domain, ages[present.Domain].joined(p.joined[last].lent))
	}
	d.mu.Unlock()
	for _, s := range slices.Concat(p.joined, p.afterMove) {
		s.encode()
	}
	return nil
}

// needsOwnAnchors reports whether the present ID's anchors cannot stand in for those of the ID i, because that
// ID had other keys too, or the key or the domain of its move has been replaced. The move's key is then the
// start of the old ID's chain of keys.
func (p *party) needsOwnAnchors(i int) bool {
	m, present := p.moves[i], p.alone[len(p.alone)-1]
	otherDomain := present.Domain != "" && present.Domain != m.Domain
	return len(p.alone[i].Record.Keys) > 1 || p.alone[i+1].Keyring(m.Domain).Replaced(m.KeyFingerprint) ||
		(otherDomain && !present.VouchedFor(m.KeyFingerprint, m.Domain, m.Time))
}

// recordAt returns the record that an ID had when the issuer left it.
func (d *Directory) recordAt(ctx context.Context, m *protocol.Move, latest *protocol.Issuer) (*protocol.Issuer, error) {
	left := store.LogPosition{Origin: m.Log.String(), Index: m.LogSize}
	record, err := d.options.Store.IssuerBefore(ctx, m.IssuerID, left)
	if errors.Is(err, store.ErrNotFound) {
		return latest, nil
	}
	return record, err
}

// continueAs gives the state of an old ID the standing of the present one.
func (s *State) continueAs(present *State) {
	s.Status, s.Verified, s.By, s.Detail = present.Status, present.Verified, present.By, present.Detail
	s.Domain, s.Since, s.SeenAt, s.Namesakes = present.Domain, present.Since, present.SeenAt, present.Namesakes
	s.unchecked, s.hidden = present.unchecked, present.hidden
	if s.anchors == nil { // this node came too late to see the old ID's token
		s.anchors = present.anchors
	}
}

// withRevocations returns a copy of a record in which the keys are revoked that the issuer has revoked
// by its signature or at its present home. An old home's revocations stay with the old ID.
func (p *party) withRevocations(record *protocol.Issuer) *protocol.Issuer {
	merged := *record
	merged.Keys = slices.Clone(record.Keys)
	revoke := func(fingerprint string, at, compromisedAt time.Time) {
		if key, listed := merged.Key(fingerprint); listed {
			key.RevokedAt, key.CompromisedAt = earlier(key.RevokedAt, at), earlier(key.CompromisedAt, compromisedAt)
		}
	}
	for _, r := range p.revocations {
		revoke(r.Fingerprint, r.Time, r.CompromisedAt)
	}
	for _, key := range p.alone[len(p.alone)-1].Record.Keys {
		revoke(key.Fingerprint, key.RevokedAt, key.CompromisedAt)
	}
	return &merged
}

// earlier returns the earlier of two times, where the zero time means never.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// ages returns the issuer's age at its present domain, and at each one that proved a move.
func (d *Directory) ages(ctx context.Context, p *party) (map[string]age, error) {
	present := p.alone[len(p.alone)-1]
	ages := map[string]age{present.Domain: present.age}
	for i, m := range slices.Backward(p.moves) {
		old := p.alone[i]
		seen := old.ageAt(m.Domain)
		all := ages[m.Domain].joined(p.alone[i+1].ageAt(m.Domain)).joined(seen)
		// A node that came late relies on its peers' sightings, or believes the old home only as far as it
		// believes any.
		if t := old.lastTenure(m.Domain); t != nil && (seen.since.IsZero() || seen.firstSight()) {
			logged, err := d.claimLogged(ctx, old.Record, t.domain, t.verifiedAt)
			if err != nil {
				return nil, err
			}
			missed := Sighting{VerifiedAt: t.verifiedAt, FirstSeen: all.since, ClaimLogged: logged}
			if t.attested != nil {
				missed.FirstSeen = earlier(missed.FirstSeen, t.attested.since)
			}
			all = all.joined(missed.age())
		}
		ages[m.Domain] = all
	}
	return ages, nil
}

// lastTenure returns the latest of an ID's tenures that has a domain, or nil.
func (s *State) lastTenure(domain string) *tenure {
	for i := len(s.tenures) - 1; i >= 0; i-- {
		if s.tenures[i].domain == domain {
			return &s.tenures[i]
		}
	}
	return nil
}

// ageAt returns the age with which this node shows an ID at a domain, or did so most recently. It is
// the zero value if the node never did.
func (s *State) ageAt(domain string) (a age) {
	if s.Domain == domain || s.Dropped.Domain == domain {
		return s.age
	}
	for i := range s.Past {
		if s.Past[i].Domain == domain {
			a = s.Past[i].age()
		}
	}
	return a
}

// confirmedTenures returns the tenures of the ID i. An accepted move confirms that the old ID held the
// domain, even if this node never saw its token.
func (p *party) confirmedTenures(i int, ages map[string]age) []tenure {
	tenures := slices.Clone(p.alone[i].tenures)
	for n := range tenures {
		t := &tenures[n]
		left := i < len(p.moves) && p.moves[i].Domain == t.domain
		if !left && (i == 0 || p.moves[i-1].Domain != t.domain) || ages[t.domain].since.IsZero() {
			continue
		}
		t.windows = slices.Clone(t.windows)
		if left && len(t.windows) == 0 {
			t.windows = []window{{Holding: Holding{
				Domain: t.domain, Confirmed: true,
				Registrable: lookalike.Registrable(t.domain), Zone: lookalike.Zone(t.domain),
			}}}
		}
		for w := range t.windows { // a domain that was replaced later can have several for the same time
			t.windows[w].Since = earlier(t.windows[w].Since, ages[t.domain].since)
		}
		if last := len(t.windows) - 1; last >= 0 {
			t.windows[last].Since = ages[t.domain].since
			t.verifiedAt = ages[t.domain].claimed
			if left { // the move itself says where the old ID ends
				t.windows[last].end = time.Time{}
			}
		}
	}
	return tenures
}

// Present returns the state of the ID under which the issuer acts now. That is s itself unless the
// issuer has moved away from it.
func (s *State) Present() *State {
	if s.party == nil || s.afterMove {
		return s
	}
	return s.party.joined[len(s.party.joined)-1]
}

// Party returns the ID of [State.Present]. Two IDs belong to one issuer if their Party is the same.
func (s *State) Party() string { return s.Present().Record.ID }

// Lineage returns the states of all the IDs that the issuer has had, oldest first. It includes s.
func (s *State) Lineage() []*State {
	if s.party == nil {
		return []*State{s}
	}
	return slices.Clip(s.party.joined)
}

// Moves returns the moves between the IDs of [State.Lineage].
func (s *State) Moves() []*protocol.Move {
	if s.party == nil {
		return nil
	}
	return slices.Clip(s.party.moves)
}

// Left returns the move by which the issuer left this ID, or nil.
func (s *State) Left() *protocol.Move {
	if s.party == nil || s.index == len(s.party.moves) {
		return nil
	}
	return s.party.moves[s.index]
}

// AfterMove returns the state that goes with a record which the home logged after the issuer had left.
// It has the home's latest record, but no domain and no anchors. It is s if the issuer has not left.
func (s *State) AfterMove() *State {
	if s.Left() == nil {
		return s
	}
	return s.party.afterMove[s.index]
}

// KeyRevocations returns the revocations of a key that the issuer itself has signed.
func (s *State) KeyRevocations(fingerprint string) (found []*protocol.IssuerKeyRevocation) {
	if s.party == nil {
		return nil
	}
	for _, r := range s.party.revocations {
		if r.Fingerprint == fingerprint {
			found = append(found, r)
		}
	}
	return found
}

// describeMoves adds the issuer's other IDs to the issuer object of answers.
func (s *State) describeMoves(issuer *client.Issuer) {
	if s.party == nil {
		return
	}
	moves, states := s.party.moves, s.party.joined
	if s.Left() != nil {
		present := states[len(moves)].Record
		issuer.MovedTo = &client.Move{IssuerID: present.ID, Home: present.Home, At: moves[len(moves)-1].Time}
		issuer.MovedTo.DatedBy = cmp.Or(s.party.datedBy[s.index:]...)
		if issuer.AfterMove = s.afterMove; s.afterMove {
			return
		}
		issuer.Name = present.Name
		if s.By == protocol.ByActivity {
			issuer.Verification.VouchedBy = present.Home
		}
	}
	if s.index > 0 {
		former := states[s.index-1].Record
		issuer.MovedFrom = &client.Move{IssuerID: former.ID, Home: former.Home, At: moves[s.index-1].Time}
		issuer.MovedFrom.DatedBy = s.party.datedBy[s.index-1]
	}
}

// MayRevoke reports whether a key may end what another key of the issuer has signed, without the home's
// help. The times are those of the logging of both records. The issuer's domain must have vouched for the
// key then, and so must the domain that vouched for the signature: otherwise a home could have a domain of
// its own vouch for a key of its own. A theft that was declared later plays no part here.
func (s *State) MayRevoke(signer string, signedAt time.Time, revoker string, revokedAt time.Time) bool {
	signed := anchors.Signature{Key: signer, Logged: signedAt}
	// Each move carries the authority of its domain on to the next ID, even if its key was stolen.
	for _, m := range s.Moves()[s.index:] {
		if revokedAt.Before(m.Time) {
			break
		}
		move := anchors.Signature{Key: m.KeyFingerprint, Logged: m.Time}
		if !s.anchors.AsOf(time.Time{}).MayEnd(signed, move) {
			return false
		}
		s, signed = s.party.joined[s.index+1], move
	}
	revocation := anchors.Signature{Key: revoker, Logged: revokedAt}
	return s.anchoredAt(revocation) && s.anchors.AsOf(revokedAt).MayEnd(signed, revocation)
}

// anchoredAt reports whether a signature was logged while its key was not revoked, and the issuer's domain
// vouched for it. That is the present domain, or the one that the issuer held then.
func (s *State) anchoredAt(signature anchors.Signature) bool {
	key, listed := s.Record.Key(signature.Key)
	if !listed || s.anchors.RevokedBefore(key, signature.Logged) {
		return false
	}
	known := s.anchors.AsOf(signature.Logged)
	held := s.HeldAt(Logged{Seq: math.MaxUint64, At: signature.Logged})
	return known.Anchor(s.Domain, signature).Anchored() ||
		(held.Confirmed && known.Anchor(held.Domain, signature).Anchored())
}

// DomainsBefore returns the domains that an ID held before it first held the given one, according to
// its home's records or to this node's memory, oldest first. If the issuer has signed every change
// from its first domain to the given one, the domains that a home has slipped in between are left out.
func (s *State) DomainsBefore(domain string) (before []string) {
	var named []string
	for i := range s.tenures {
		named = append(named, s.tenures[i].domain)
	}
	for _, list := range [][]string{named, s.AnchorDomains()} {
		for _, other := range list {
			if other == domain {
				break
			}
			if other != "" && !slices.Contains(before, other) {
				before = append(before, other)
			}
		}
	}
	if len(before) > 0 {
		if signed := s.anchors.Successors(before[0], time.Time{}); slices.Contains(signed, domain) {
			return append(before[:1], signed[:slices.Index(signed, domain)]...)
		}
	}
	return before
}

// HeldWith reports whether this node has seen a domain vouch for a key while it also published the
// ID's token, and that it still vouched for the key at a time. What the home has done to the record does not matter.
// A key that turned up only after the token had gone may be that of the domain's next owner.
func (s *State) HeldWith(domain, fingerprint string, now time.Time) bool {
	if !s.VouchedFor(fingerprint, domain, now) {
		return false
	}
	if s.Domain == domain || s.Dropped.Domain == domain {
		return true
	}
	endorser := s.AnchorIn(domain, fingerprint, now).EndorsedBy
	return slices.ContainsFunc(s.Past, func(seen Sighting) bool {
		return seen.Domain == domain &&
			(slices.Contains(seen.Anchors, fingerprint) || slices.Contains(seen.Anchors, endorser))
	})
}
