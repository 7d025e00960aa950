package assertions

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// This file keeps what the operator withholds out of answers. A withheld assertion keeps its place
// in every list, so that no reader takes it for one that was never made.

const guidanceWithheld = "The operator of this node withholds at least one assertion about this artifact: see the " +
	"member withheld. Other nodes may show it."

// withoutText returns a copy of a state without the unsigned data that a notice covers. The signed
// texts are still in its records: read them with shownPayload.
func withoutText(a *store.AssertionState, withheld *client.Withheld) *store.AssertionState {
	shown := *a
	shown.Metadata = nil
	if withheld.Whole() {
		shown.Type, shown.HasTexts, shown.Reported = []byte(client.TypeWithheld), false, nil
	}
	return &shown
}

// shownPayload returns the optional members of a payload that answers may have. The notice may be nil.
func shownPayload(a *store.AssertionState, withheld *client.Withheld) (protocol.AssertionPayload, error) {
	if !a.HasTexts {
		return protocol.AssertionPayload{}, nil
	}
	signed, err := optionalMembers(a.Raw)
	if withheld != nil {
		signed.Scope, signed.Context, signed.MimeType = "", "", ""
	}
	return signed, err
}

// appendWithheld writes a notice as a member, and nothing for nil.
func appendWithheld(b []byte, withheld *client.Withheld) []byte {
	if withheld == nil {
		return b
	}
	text, err := json.Marshal(withheld)
	if err != nil {
		panic(err) // strings and a time
	}
	return append(append(b, `,"withheld":`...), text...)
}

// speaker returns the state of the issuer that is shown with an assertion. It is nil if the issuer
// is unknown, or if the whole assertion is withheld.
func (at *piece) speaker(issuer *issuers.State) *issuers.State {
	if at.whollyWithheld {
		return nil
	}
	return speaker(issuer, at.disowned)
}

// markWithheld hides the types of the candidates that are withheld as a whole, so that they count
// for no conflict.
func (v *survey) markWithheld(ctx context.Context, all []*candidate) error {
	s := v.service
	if len(all) == 0 || len(s.withheld.All()) == 0 {
		return nil
	}
	if v.withheld == nil {
		v.withheld = map[uint64]bool{}
		for _, notice := range s.withheld.All() {
			if !notice.Whole() {
				continue
			}
			seq, err := s.sequenceOf(ctx, notice.ID)
			if err != nil {
				return err
			}
			v.withheld[seq] = true
		}
	}
	for _, c := range all {
		if v.withheld[c.Seq] || s.withheld.Issuer(c.Issuer).Whole() {
			c.Type = client.TypeWithheld
		}
	}
	return nil
}

// sequenceOf returns where the store has a withheld assertion. It is 0 for any other ID.
func (s *Service) sequenceOf(ctx context.Context, id string) (uint64, error) {
	if known, ok := s.withheldSeqs.Load(id); ok {
		return known.(uint64), nil
	}
	hash, invalid := protocol.ParseAssertionID(id)
	if invalid != nil {
		return 0, nil //nolint:nilerr // it is an issuer's ID
	}
	state, err := s.store.Assertion(ctx, hash)
	if errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
		return 0, nil
	}
	if err == nil {
		s.withheldSeqs.Store(id, state.Seq)
	}
	return state.Seq, err
}

// leaveOutWithheld removes the records of the issuer and of the successor from a proof if they are
// withheld, and says so in the proof.
func (s *Service) leaveOutWithheld(proof *client.Proof, state *store.AssertionState) {
	if next := proof.Successor; next != nil {
		if proof.Withheld = s.withheld.Record(protocol.KindAssertion, []byte(next.Record)); proof.Withheld != nil {
			proof.Successor = nil
		}
	}
	if notice := s.withheld.Issuer(string(state.Issuer)); notice != nil {
		proof.Issuer, proof.IssuerReceipt, proof.Migration, proof.Withheld = "", "", nil, notice
	}
}

// checkNotWithheld refuses a change to an assertion that is withheld. Its record would be withheld
// too, and so would never reach another node.
func (s *Service) checkNotWithheld(state *store.AssertionState, hint string) error {
	if notice := s.withheld.Assertion(state.IDHash, state.Issuer); notice != nil {
		return forbidden(hint, "%v", &withholding.Error{Notice: notice})
	}
	return nil
}

// checkIssuerNotWithheld refuses everything but revocations to an issuer that is withheld as a whole.
func (s *Service) checkIssuerNotWithheld(id string, action hosted.Action) error {
	writes := []hosted.Action{hosted.ActionCreate, hosted.ActionDeny, hosted.ActionEdit}
	if notice := s.withheld.Issuer(id); notice.Whole() && slices.Contains(writes, action) {
		return forbidden("you can still revoke assertions and keys; only the operator can lift this",
			"%v", &withholding.Error{Notice: notice})
	}
	return nil
}

// checkReason refuses the reason of a revocation if the issuer may publish no text there. The
// revocation itself is always possible.
func (s *Service) checkReason(r *protocol.Revocation, state *store.AssertionState) error {
	if r.Reason == "" {
		return nil
	}
	const hint = "sign the revocation again without a reason"
	err := s.hosted.May(r.IssuerID, hosted.ActionGiveReason)
	if refused, ok := errors.AsType[*refusal.Error](err); ok {
		return forbidden(hint, "%s", refused.Message)
	}
	if err != nil {
		return err
	}
	return s.checkNotWithheld(state, hint)
}
