package assertions

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
	"mirnode/store"
)

// This file treats the IDs of an issuer that has moved as one issuer. Package issuers knows the moves,
// and package internal/serving/rules/moves decides which are accepted.

// speaker returns the state that goes with one of an issuer's assertions. It is the issuer's own,
// unless the home logged the assertion after the issuer had moved away. The issuer may be nil.
func speaker(issuer *issuers.State, disowned bool) *issuers.State {
	if disowned && issuer != nil {
		return issuer.AfterMove()
	}
	return issuer
}

// markDisowned ranks the assertions that a home logged after their issuer had left like anybody's.
func (v *survey) markDisowned(ctx context.Context, all []*candidate) error {
	var seqs []uint64
	bySeq := map[uint64]*candidate{}
	for _, c := range all {
		if c.issuer != nil && c.issuer.Left() != nil {
			seqs, bySeq[c.Seq] = append(seqs, c.Seq), c
		}
	}
	if len(seqs) == 0 {
		return nil
	}
	return v.service.store.VisitHeadings(ctx, seqs, func(a *store.AssertionState) {
		c := bySeq[a.Seq]
		c.Revoked = a.Revocation != nil
		*c = *newCandidate(c.Heading, speaker(c.issuer, a.Disowned))
	}, func(seq uint64) { bySeq[seq].Damaged = true })
}

// addedAfterMove reports whether the old home added a key to an issuer's record after the issuer had left.
func addedAfterMove(issuer *issuers.State, fingerprint string) bool {
	if issuer == nil || issuer.Left() == nil {
		return false
	}
	_, listed := issuer.Record.Key(fingerprint)
	return !listed
}

// keyAsOf returns a revoked key as it concerns an assertion that was logged at a time. A home that
// accepts a signature after the issuer has revoked the key did not get it from the issuer.
func keyAsOf(issuer *issuers.State, key *protocol.IssuerKey, logged time.Time) *protocol.IssuerKey {
	if !key.CompromisedAt.IsZero() || !logged.After(key.RevokedAt) || issuer.KeyRevocations(key.Fingerprint) == nil {
		return key
	}
	stolen := *key
	stolen.CompromisedAt = key.RevokedAt
	return &stolen
}

// migrationProof returns the records by which an issuer has moved or revoked a key, or nil.
func migrationProof(issuer *issuers.State, fingerprint string) *client.MigrationProof {
	var proof client.MigrationProof
	for _, m := range issuer.Moves() {
		proof.Moves = append(proof.Moves, string(m.Raw()))
	}
	for _, other := range issuer.Lineage() {
		if other.Record.ID != issuer.Record.ID {
			proof.Issuers = append(proof.Issuers, string(other.Record.Raw()))
		}
	}
	for _, r := range issuer.KeyRevocations(fingerprint) {
		proof.KeyRevocations = append(proof.KeyRevocations, string(r.Raw()))
	}
	if proof.Moves == nil && proof.KeyRevocations == nil {
		return nil
	}
	return &proof
}

// issuerProof returns the issuer's record that proves an assertion, and what the issuer has done
// without its home. The error may be store.ErrNotFound.
func (s *Service) issuerProof(
	ctx context.Context, state *store.AssertionState,
) (*protocol.Issuer, *client.MigrationProof, error) {
	latest, _, err := s.store.Issuer(ctx, string(state.Issuer))
	if err != nil {
		return nil, nil, err
	}
	issuer, err := s.issuerState(ctx, latest.ID)
	if err != nil || issuer == nil {
		return latest, nil, err
	}
	if issuer = speaker(issuer, state.Disowned); issuer.Left() != nil {
		latest = issuer.Record
	}
	return latest, migrationProof(issuer, string(state.KeyFingerprint)), nil
}

// visitListed visits a page of the assertions of all an issuer's IDs, those of the newest ID first.
// The cursor of an earlier ID starts with the number of later ones and a dot.
func (s *Service) visitListed(
	ctx context.Context, p *page, issuer *issuers.State, limit int, cursor string,
) (next string, err error) {
	lineage, skipped := issuer.Lineage(), 0
	if number, rest, found := strings.Cut(cursor, "."); found {
		if skipped, err = strconv.Atoi(number); err != nil || skipped < 1 || skipped >= len(lineage) {
			return "", store.ErrInvalid
		}
		cursor = rest
	}
	for ; skipped < len(lineage); skipped, cursor = skipped+1, "" {
		if len(p.pieces) < limit {
			id := lineage[len(lineage)-1-skipped].Record.ID
			if next, err = s.store.VisitIssuer(ctx, id, limit-len(p.pieces), cursor, p.visit); err != nil {
				return "", err
			}
			if next == "" {
				continue
			}
		}
		if skipped > 0 {
			next = strconv.Itoa(skipped) + "." + next
		}
		return next, nil
	}
	return "", nil
}

// authorizeEnding is authorizeFor for a revocation, which may also be about an assertion that the issuer
// made under an earlier ID.
func (s *Service) authorizeEnding(
	ctx context.Context, caller hosted.Caller, id [32]byte, issuerID string, action hosted.Action,
) (*protocol.Issuer, *store.AssertionState, error) {
	state, err := s.held(ctx, id)
	if err != nil {
		return nil, nil, err
	}
	if state != nil && string(state.Issuer) != issuerID {
		author, err := s.knownIssuer(ctx, string(state.Issuer))
		if err != nil {
			return nil, nil, err
		}
		if author != nil && author.Party() == issuerID {
			issuer, err := s.authorize(ctx, caller, issuerID, action)
			return issuer, state, err
		}
	}
	return s.authorizeFor(ctx, caller, id, issuerID, action)
}

// endingOf returns the record that logs a revocation. It is a direct revocation if the issuer made the
// assertion under an earlier ID, because mirrors accept the usual form only from that ID's home.
func (s *Service) endingOf(
	ctx context.Context, r *protocol.Revocation, state *store.AssertionState,
) (protocol.Record, error) {
	if string(state.Issuer) == r.IssuerID {
		return r, nil
	}
	former, err := s.issuerState(ctx, string(state.Issuer))
	if err != nil {
		return nil, err
	}
	signer := string(state.KeyFingerprint)
	if former == nil || !former.MayRevoke(signer, state.HomeIngestedAt, r.KeyFingerprint, anchors.FromNowOn) {
		return nil, forbidden("sign with a key that your domain publishes, or have such a key endorse this one",
			"only an anchored key can end an assertion that the issuer made at an earlier home")
	}
	return protocol.NewDirectRevocation(r, string(state.Issuer))
}

// checkFormerIDs refuses an assertion if the issuer has an active one of its type under an earlier ID.
// replaced is an assertion that the same write revokes, or nil.
func (s *Service) checkFormerIDs(ctx context.Context, p *protocol.AssertionPayload, replaced *[32]byte) error {
	issuer, err := s.issuerState(ctx, p.IssuerID)
	if err != nil || issuer == nil {
		return err
	}
	for _, former := range issuer.Lineage() {
		if former.Left() == nil {
			continue
		}
		active := ""
		q := store.ArtifactQuery{Issuer: former.Record.ID, Type: p.Type, Scan: math.MaxInt}
		_, err := s.store.VisitArtifact(ctx, p.Artifact, q, func(a *store.AssertionState) {
			if a.Revocation == nil && !a.Disowned && (replaced == nil || a.IDHash != *replaced) {
				active = protocol.AssertionID(a.IDHash)
			}
		})
		if err != nil {
			return err
		}
		if active != "" {
			return invalid("replace it in one step with POST /assertions/"+active+"/supersede, or revoke it first",
				"the issuer already has an active %s for this artifact, from an earlier home: %s", p.Type, active)
		}
	}
	return nil
}

// appendMigration writes the member of a proof, and nothing for nil.
func appendMigration(b []byte, m *client.MigrationProof) []byte {
	if m == nil {
		return b
	}
	text, err := json.Marshal(m)
	if err != nil {
		panic(err) // lists of strings
	}
	return append(append(b, `,"migration":`...), text...)
}

// asKnown returns an issuer's record with the keys revoked that the issuer has revoked at other nodes,
// or that its domain has revoked. It refuses an ID that the issuer has left.
func (s *Service) asKnown(ctx context.Context, record *protocol.Issuer) (*protocol.Issuer, error) {
	issuer, err := s.issuerState(ctx, record.ID)
	if err != nil || issuer == nil {
		return record, err
	}
	if issuer.Left() != nil {
		present := issuer.Present().Record
		return nil, forbidden("write in the name of "+present.ID+" at "+present.Home+", where older assertions can be "+
			"revoked and superseded, but not edited",
			"the issuer %s has moved to the node %s", record.ID, present.Home)
	}
	for i, key := range record.Keys {
		if at := s.revokedElsewhere(issuer, key.Fingerprint); !at.IsZero() && key.RevokedAt.IsZero() {
			revoked := *record
			revoked.Keys = slices.Clone(record.Keys)
			revoked.Keys[i].RevokedAt = at
			record = &revoked
		}
	}
	return record, nil
}

// revokedElsewhere returns a time by which the issuer or its domain had revoked a key, or the zero time.
func (s *Service) revokedElsewhere(issuer *issuers.State, fingerprint string) time.Time {
	now := s.now()
	if signed := issuer.KeyRevocations(fingerprint); signed != nil {
		if now.Before(signed[0].Time) { // the signer's clock is ahead
			return now
		}
		return signed[0].Time
	}
	if at := issuer.Keyring(issuer.Domain, fingerprint).RevokedAt(fingerprint); at.Before(now) {
		return at
	}
	return now
}
