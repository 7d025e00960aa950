package assertions

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirnode/hosted"
	"mirnode/internal/format/detail"
	"mirnode/internal/trust/declaration"
	"mirnode/internal/trust/position"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// This file has the rules for detail codes. A node keeps them on disk only, and reads one when its
// assertion is in an answer about similar files.

// maxDetails bounds the detail codes of one assertion. One is enough, but its key may cease to count.
const maxDetails = 4

// maxPredecessors bounds how many superseded assertions a look-up searches for a detail code.
const maxPredecessors = 16

// hasDetail reports whether a payload is meant as that of a detail code.
func hasDetail(payload []byte) bool {
	var members map[string]json.RawMessage
	return json.Unmarshal(payload, &members) == nil && members["detail"] != nil
}

func (s *Service) detailsOf(ctx context.Context, assertionID string) ([]store.LoggedDeclaration, error) {
	return s.store.Declarations(ctx, protocol.KindDetailCode, assertionID, 0, maxDetails)
}

// addDetail is AddCode for a detail code.
func (s *Service) addDetail(ctx context.Context, caller hosted.Caller, id [32]byte, in Signed) (*Written, error) {
	p, err := protocol.ParseDetailCodePayload(in.Payload)
	if err != nil {
		return nil, err
	}
	if p.AssertionHash() != id {
		return nil, invalid("name the same assertion in both", "assertionId is not the assertion in the path")
	}
	if _, err := detail.Parse(p.Code); err != nil {
		return nil, invalid("`mir assertion match --detail-code FILE` makes and publishes one", "detail: %v", err)
	}
	release, err := s.locks.acquire(ctx, id) // so that maxDetails holds
	if err != nil {
		return nil, err
	}
	defer release()
	state, issuer, err := s.authorizeCode(ctx, caller, id, p.IssuerID)
	if err != nil {
		return nil, err
	}
	if err := s.checkNotWithheld(state, "only the operator can lift this"); err != nil {
		return nil, err
	}
	proven, err := s.verifyCurrent(in, issuer, "payload", p.Time.Format(timeFormat), p.Time)
	if err != nil {
		return nil, err
	}
	record, err := protocol.NewDetailCode(proven.signed, proven.key.Fingerprint, proven.signature)
	if err != nil {
		return nil, err
	}
	held, err := s.detailsOf(ctx, p.AssertionID)
	if err != nil {
		return nil, err
	}
	if len(held) > 0 {
		last, _ := held[len(held)-1].Declaration.(*protocol.DetailCode)
		if last.KeyFingerprint == record.KeyFingerprint && bytes.Equal(last.Code, p.Code) {
			return s.alreadyLogged(ctx, state, last.RecordHash())
		}
	}
	if len(held) == maxDetails {
		return nil, invalid("supersede the assertion, and add the code to its successor",
			"the assertion already has %d detail codes", maxDetails)
	}
	return s.append(ctx, issuer.ID, id, "", record)
}

// DetailRule returns the rule for the detail codes in other nodes' logs. Only the issuer's home may
// log one, and only for an assertion of that issuer.
func (s *Service) DetailRule() declaration.Rule { return declaration.Rule{Check: s.checkDetail} }

func (s *Service) checkDetail(ctx context.Context, c declaration.Candidate) error {
	refuse := func(format string, args ...any) error {
		return &protocol.Error{Code: protocol.InvalidSchema, Message: fmt.Sprintf(format, args...)}
	}
	d, ok := c.Record.(*protocol.DetailCode)
	if !ok {
		return refuse("the record is not a detail code")
	}
	issuer, _, err := s.store.Issuer(ctx, d.IssuerID)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return &declaration.Wait{For: d.IssuerID, Reason: "this node does not know the issuer " + d.IssuerID}
	case err != nil:
		return err
	case issuer.Home != c.Node:
		return refuse("a detail code of an issuer of %s in the log of %s", issuer.Home, c.Node)
	}
	if _, listed := issuer.Key(d.KeyFingerprint); !listed {
		return &declaration.Wait{For: d.IssuerID, Reason: "the issuer's record does not list the key"}
	}
	if refusal := verifier.DetailCode(d, issuer, c.Position.IngestedAt); refusal != nil {
		return refusal
	}
	switch state, err := s.held(ctx, d.AssertionHash()); {
	case err != nil:
		return err
	case state == nil:
		return &declaration.Wait{For: d.AssertionID, Reason: "this node does not have " + d.AssertionID}
	case string(state.Issuer) != d.IssuerID:
		return refuse("the detail code is by %s, but its assertion is by %s", d.IssuerID, state.Issuer)
	}
	held, err := s.detailsOf(ctx, d.AssertionID)
	if err == nil && len(held) == maxDetails {
		return refuse("the assertion already has %d detail codes", maxDetails)
	}
	return err
}

// detailIn returns the record of the detail code that counts for the current entry of a page, or "".
func (s *Service) detailIn(ctx context.Context, p *page) (string, error) {
	e := p.entry()
	for i := e.first; i < e.last; i++ {
		at := &p.pieces[i]
		if record, err := s.detailFor(ctx, at, string(p.fingerprint(at))); record != "" || err != nil {
			return record, err
		}
	}
	return "", nil
}

// detailFor returns the last detail code of an assertion whose key is as good as the assertion's own,
// or "". An assertion without one inherits that of its predecessor, under the same rule.
func (s *Service) detailFor(ctx context.Context, at *piece, key string) (string, error) {
	id := &at.id
	for step := 0; id != nil && step <= maxPredecessors; step++ {
		held, err := s.detailsOf(ctx, protocol.AssertionID(*id))
		if err != nil {
			return "", err
		}
		for _, d := range slices.Backward(held) {
			if counts, err := s.detailCounts(ctx, &d, at, key); counts || err != nil {
				return string(d.Raw()), err
			}
		}
		if id, err = s.predecessor(ctx, *id); err != nil {
			return "", err
		}
	}
	return "", nil
}

// predecessor returns the hash of the assertion that another one has superseded. It returns nil if
// there is none, or if it is withheld or was signed under another issuer ID.
func (s *Service) predecessor(ctx context.Context, id [32]byte) (*[32]byte, error) {
	state, err := s.held(ctx, id)
	if state == nil || !bytes.Contains(state.Raw, []byte("supersedes")) { // most records need no parsing
		return nil, err
	}
	record, err := protocol.ParseAssertion(state.Raw)
	if err != nil || record.Payload.Supersedes == "" {
		return nil, err
	}
	named, err := protocol.ParseAssertionID(record.Payload.Supersedes)
	if err != nil {
		return nil, err
	}
	former, err := s.held(ctx, named)
	if former == nil {
		return nil, err
	}
	sameSubject := former.Artifact == state.Artifact && bytes.Equal(former.Issuer, state.Issuer)
	if !sameSubject || s.withheld.Assertion(named, former.Issuer) != nil {
		return nil, nil
	}
	return &named, nil
}

// detailCounts applies the rules for content codes to a detail code of an assertion that has a key.
func (s *Service) detailCounts(ctx context.Context, d *store.LoggedDeclaration, at *piece, key string) (bool, error) {
	code, _ := d.Declaration.(*protocol.DetailCode)
	issuer, err := s.knownIssuer(ctx, code.IssuerID)
	if issuer == nil || s.withheld.Assertion(at.id, []byte(code.IssuerID)) != nil {
		return false, err
	}
	atHome := slices.IndexFunc(d.Positions, func(p store.LogPosition) bool {
		return strings.HasPrefix(p.Origin, issuer.Record.Home+"/")
	})
	if atHome < 0 || addedAfterMove(issuer, code.KeyFingerprint) {
		return false, nil
	}
	signed := position.Signature{Key: code.KeyFingerprint, Logged: d.Positions[atHome].IngestedAt}
	keys := keyringOf(issuer, at, key, signed.Key)
	stolen := keys.Stolen(signed) || !keys.Vouched(signed) && reportedStolen(issuer, signed)
	return !stolen && keys.MayExtend(position.Signature{Key: key, Logged: at.ingestedAt}, signed), nil
}
