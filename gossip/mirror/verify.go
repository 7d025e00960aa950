package mirror

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// verifyBodies verifies what peers returned for wanted records. owner is the domain whose log names
// them: a node logs only its own statements. patience bounds the look-ups of the records' domains,
// together. logged has the time at which each was logged. The error is the context's.
func (m *Mirror) verifyBodies(
	ctx context.Context, owner string, patience time.Duration, all []found, logged []time.Time,
) ([]store.Outcome, error) {
	outcomes := make([]store.Outcome, len(all))
	var records []protocol.Record
	var times []time.Time
	var indexes []int
	for i := range all {
		f := &all[i]
		switch {
		case f.record != nil:
			records, times = append(records, f.record), append(times, logged[i])
			indexes = append(indexes, i)
		case f.refusal != nil:
			outcomes[i] = store.Outcome{State: store.Refused, Code: f.refusal.Code, Reason: f.refusal.Message}
		case f.erased != nil:
			outcomes[i] = store.Outcome{State: store.Erased, Reason: f.erased.Reason}
		default:
			outcomes[i] = store.Outcome{State: store.Missing, Reason: "no peer that was asked has it"}
		}
	}
	verified, err := m.verifyRecords(ctx, owner, patience, records, times)
	if err != nil {
		return nil, err
	}
	for n, i := range indexes {
		outcomes[i] = verified[n]
	}
	return outcomes, nil
}

// verifyRecords verifies records, claims in parallel and statements one after the other. It sets
// all of an outcome but Index. For kinds that depend on earlier records, Held is provisional; see
// homeRecords. The error is the context's: a domain that does not answer is an outcome.
func (m *Mirror) verifyRecords(
	ctx context.Context, owner string, patience time.Duration, records []protocol.Record, logged []time.Time,
) ([]store.Outcome, error) {
	outcomes := make([]store.Outcome, len(records))
	records = m.skipBlockedClaims(owner, records, outcomes)
	verdicts, err := m.verdicts(ctx, owner, patience, records)
	if err != nil {
		return nil, err
	}
	quorum := m.newQuorum()
	var notAnswered []*store.Outcome
	for i, record := range records {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if record == nil { // it is blocked
			continue
		}
		if outcomes[i], err = m.outcomeOf(ctx, quorum, record, logged[i], verdicts[i]); err != nil {
			return nil, err
		}
		if verdicts[i].Err != nil {
			notAnswered = append(notAnswered, &outcomes[i])
		}
	}
	quorum.lookAgain(ctx, notAnswered)
	return outcomes, nil
}

// verdicts calls the verifier when one of the maxVerifying tokens is free. The error is the
// context's.
func (m *Mirror) verdicts(
	ctx context.Context, owner string, patience time.Duration, records []protocol.Record,
) ([]verifier.Outcome, error) {
	select {
	case m.verifying <- struct{}{}:
		defer func() { <-m.verifying }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	bounded, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	verdicts := make([]verifier.Outcome, len(records))
	var claims []*protocol.Claim
	var indexes []int
	for i, record := range records {
		switch r := record.(type) {
		case *protocol.Claim:
			claims = append(claims, r)
			indexes = append(indexes, i)
		case protocol.Statement:
			if refusal := m.checkStatement(owner, r); refusal != nil {
				verdicts[i].Verdict = verifier.Verdict{Code: refusal.Code, Reason: refusal.Message}
				continue
			}
			verdicts[i].Verdict, verdicts[i].Err = m.verifyStatement(bounded, r)
		}
	}
	for n, outcome := range m.verifier.VerifyBatch(bounded, claims, verifier.Policy{}) {
		verdicts[indexes[n]] = outcome
	}
	return verdicts, ctx.Err()
}

// outcomeOf turns a verdict into an outcome. If the key cannot be found now, a quorum of observers
// may vouch for it.
func (m *Mirror) outcomeOf(
	ctx context.Context, quorum *quorumFinder, record protocol.Record, logged time.Time, v verifier.Outcome,
) (store.Outcome, error) {
	switch record.(type) {
	case *protocol.Assertion, *protocol.Revocation, *protocol.ContentCode: // homeRecords verifies them
		return store.Outcome{State: store.Held, Record: record}, nil
	}
	if v.Err == nil && v.Verdict.Accepted() {
		return m.unlessRevoked(m.accepted(record, provenance(v.Verdict)), logged), nil
	}
	if v.Err == nil && v.Verdict.Code != protocol.KeyNotFound {
		return m.notAccepted(record, v.Verdict), nil
	}
	if v.Err != nil && !unanswered(v.Err) {
		return store.Outcome{}, v.Err
	}
	verdict, observers, err := quorum.verify(ctx, record, logged)
	switch {
	case err != nil:
		return store.Outcome{}, err
	case observers != nil:
		return m.observedOutcome(record, logged, verdict, observers), nil
	}
	reason := v.Verdict.Reason
	if v.Err != nil {
		reason = v.Err.Error()
	}
	return store.Outcome{
		State: store.Quarantined, Record: record, Code: v.Verdict.Code, Reason: reason, Unanswered: v.Err != nil,
	}, nil
}

// maxAheadOfClock is how far a record's time may lie in the future for it to be quarantined and not
// refused. The node that took it in had its time within minutes of its own clock, so that more is
// invalid.
const maxAheadOfClock = 3 * 24 * time.Hour

// aheadOfClock reports whether a record is refused only because it is in the future of this node's
// clock, which may be the wrong one.
func (m *Mirror) aheadOfClock(record protocol.Record) bool {
	s, err := signerOf(record)
	return err == nil && s.at.After(m.now()) && s.at.Sub(m.now()) <= maxAheadOfClock
}

// notAccepted is the outcome of a record with a negative verdict. It is final unless the record is
// only ahead of the clock.
func (m *Mirror) notAccepted(record protocol.Record, v verifier.Verdict) store.Outcome {
	state := store.Refused
	if v.Code == protocol.ClaimExpired && m.aheadOfClock(record) {
		state = store.Quarantined
	}
	return store.Outcome{State: state, Record: record, Code: v.Code, Reason: v.Reason}
}

// observedOutcome is the outcome of a record that was verified with a key that a quorum observed.
func (m *Mirror) observedOutcome(
	record protocol.Record, logged time.Time, v verifier.Verdict, observers []string,
) store.Outcome {
	if !v.Accepted() {
		return m.notAccepted(record, v)
	}
	p := provenance(v)
	p.Channels, p.DNSSEC, p.Quorum = nil, false, observers
	return m.unlessRevoked(m.accepted(record, p), logged)
}

// accepted is the outcome of a verified record: held, unless an erasure notice for it was applied
// before it arrived.
func (m *Mirror) accepted(record protocol.Record, p store.Provenance) store.Outcome {
	if claim, ok := record.(*protocol.Claim); ok {
		if reason, erased := m.erasedBefore(claim); erased {
			return store.Outcome{State: store.Erased, Record: record, Reason: reason}
		}
	}
	return store.Outcome{State: store.Held, Record: record, Provenance: p}
}

// checkStatement refuses statements of other networks, and statements in a log that is not their
// signer's.
func (m *Mirror) checkStatement(owner string, s protocol.Statement) *protocol.Error {
	domain, _ := s.Signer()
	switch {
	case s.Network() != m.own.Origin.Network:
		return &protocol.Error{
			Code: protocol.InvalidSchema, Message: fmt.Sprintf("a statement of the network %s in a log of %s",
				s.Network(), m.own.Origin.Network),
		}
	case domain != owner && !s.Kind().Declared(): // the rule of a declaration says which logs may have it
		return &protocol.Error{
			Code: protocol.InvalidSchema, Message: fmt.Sprintf("a statement of %s in the log of %s", domain, owner),
		}
	}
	return nil
}

// provenance is what the store keeps of how a record was verified.
func provenance(v verifier.Verdict) store.Provenance {
	p := store.Provenance{Form: string(v.Form), Flags: v.Flags}
	if v.Key != nil {
		p.Channels, p.DNSSEC = v.Key.Key.Channels, v.Key.DNSSEC
	}
	return p
}

// signerOf returns the domain and fingerprint of the key that a record is signed with, and the time
// at which the key must be valid.
func signerOf(record protocol.Record) (s signing, err error) {
	switch r := record.(type) {
	case *protocol.Claim:
		return signing{r.Host(), r.KeyFingerprint, r.Time()}, nil
	case protocol.Statement:
		s.domain, s.fingerprint = r.Signer()
		s.at = r.IssuedAt()
		return s, nil
	}
	return s, errors.New("this kind of record is not signed with a domain's key")
}
