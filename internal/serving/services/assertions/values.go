package assertions

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/hosted"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

// This file returns the answers as the values that a client would decode from them. Both forms
// select their assertions with the same code and the same page, whose text decides where an answer
// is cut. TestValuesEqualTheAnswers keeps their members equal.

// Lookup is [Service.AppendLookup] with a value as its result.
func (s *Service) Lookup(
	ctx context.Context, artifact [32]byte, f client.Filter, cursor string,
) (*client.Lookup, error) {
	p := s.openTypedPage()
	defer s.closePage(p)
	if err := s.find(ctx, p, artifact, f, cursor); err != nil {
		return nil, err
	}
	return s.lookupOf(ctx, p, p.entry())
}

// LookupBatch is [Service.AppendBatch] with the results as values, by their hashes in lower-case hex.
func (s *Service) LookupBatch(ctx context.Context, artifacts [][32]byte) (map[string]*client.Lookup, error) {
	p := s.openTypedPage()
	defer s.closePage(p)
	if err := s.findAll(ctx, p, artifacts, client.Filter{}); err != nil {
		return nil, err
	}
	results := make(map[string]*client.Lookup, len(p.entries))
	for i := range p.entries {
		lookup, err := s.lookupOf(ctx, p, &p.entries[i])
		if err != nil {
			return nil, err
		}
		results[lookup.ArtifactHash] = lookup
	}
	return results, nil
}

// Similar is [Service.AppendSimilar] with a value as its result.
func (s *Service) Similar(ctx context.Context, code iscc.Code) (*client.Similar, error) {
	return s.Alike(ctx, &iscc.Query{Whole: code})
}

// Alike is [Service.AppendAlike] with a value as its result.
func (s *Service) Alike(ctx context.Context, q *iscc.Query) (*client.Similar, error) {
	return s.similarOf(ctx, search{query: q, room: maxEntryBytes})
}

// similarOf is appendSimilar for values.
func (s *Service) similarOf(ctx context.Context, asked search) (*client.Similar, error) {
	p := s.openTypedPage()
	defer s.closePage(p)
	found, err := s.findSimilar(ctx, p, asked)
	if err != nil {
		return nil, err
	}
	q := asked.query
	code := q.First()
	similar := &client.Similar{
		Code: code.String(), Bits: code.Bits, Threshold: code.Threshold(), Matches: []client.Match{},
		Truncated: found.truncated, Cursor: found.cursor, More: found.more, Guidance: similarGuidance,
		DomainUnchecked: found.unchecked, Blocked: found.blocks,
		Views: len(q.Views), Frames: len(q.Frames), Keypoints: len(q.Keypoints),
		Sound: len(q.Sound),
	}
	for to, from := range map[*[]client.Match][]match{
		&similar.Matches: found.matches, &similar.Withdrawn: found.withdrawn, &similar.Candidates: found.candidates,
	} {
		for _, m := range from {
			if m.Assertions, err = s.valuesOf(ctx, p, &p.entries[m.entry]); err != nil {
				return nil, err
			}
			*to = append(*to, m.Match)
		}
	}
	similar.Positions, err = s.positionsOfSimilar(ctx, p, found.matches)
	return similar, err
}

// List is [Service.AppendList] with a value as its result.
func (s *Service) List(
	ctx context.Context, issuerID string, limit int, cursor string, caller *hosted.Caller,
) (*client.AssertionPage, error) {
	p := s.openTypedPage()
	defer s.closePage(p)
	next, err := s.findListed(ctx, p, issuerID, limit, cursor)
	if err != nil {
		return nil, err
	}
	assertions, err := s.valuesOf(ctx, p, p.entry())
	if err != nil {
		return nil, err
	}
	for i := range assertions {
		kept, err := s.privateOf(ctx, p.pieces[i].id, p.pieces[i].artifact, assertions[i].Issuer.ID, caller)
		if err != nil {
			return nil, err
		}
		assertions[i].Note, assertions[i].OriginalFilename = kept.note, kept.fileName
	}
	blocks, err := s.blocks.OfIssuer(ctx, issuerID)
	return &client.AssertionPage{IssuerID: issuerID, Assertions: assertions, NextCursor: next, Blocked: blocks}, err
}

// Proven is an assertion with the records and receipts that prove it.
type Proven struct {
	Assertion client.Assertion // with its note and its file's name, if the caller is the issuer
	JSON      json.RawMessage  // the assertion as answers have it, without those two
	Proof     client.Proof
}

// Get is [Service.AppendGet] with a value as its result. It also returns a withheld assertion, as
// lists show it. The proof then has nothing but the notice.
func (s *Service) Get(ctx context.Context, id [32]byte, caller *hosted.Caller) (*Proven, error) {
	state, err := s.known(ctx, id)
	if err != nil {
		return nil, err
	}
	p := s.openTypedPage()
	defer s.closePage(p)
	p.addOnly(state)
	assertions, err := s.valuesOf(ctx, p, p.entry())
	if err != nil {
		return nil, err
	}
	proven := &Proven{Assertion: assertions[0]}
	if proven.JSON, err = s.appendPieces(ctx, nil, p, p.pieces); err != nil {
		return nil, err
	}
	if notice := proven.Assertion.Withheld; notice != nil {
		proven.Proof.Withheld = notice
	} else if proven.Proof, err = s.proofOf(ctx, state, s.proved); err != nil {
		return nil, err
	}
	kept, err := s.privateOf(ctx, id, state.Artifact, string(state.Issuer), caller)
	proven.Assertion.Note, proven.Assertion.OriginalFilename = kept.note, kept.fileName
	return proven, err
}

func (s *Service) openTypedPage() *page {
	p := s.openPage()
	p.typed = true
	return p
}

// lookupOf is appendEntry for values.
func (s *Service) lookupOf(ctx context.Context, p *page, e *entry) (*client.Lookup, error) {
	assertions, err := s.valuesOf(ctx, p, e)
	if err != nil {
		return nil, err
	}
	blocks, err := s.blocks.About(ctx, e.artifact)
	if err != nil {
		return nil, err
	}
	lookup := &client.Lookup{
		ArtifactHash: hex.EncodeToString(e.artifact[:]), Assertions: assertions, Conflicts: e.summary.Conflicts(),
		Guidance: string(appendGuidanceOf(nil, p, e, blocks)), Blocked: blocks,
		Truncated: e.truncated, Cursor: e.cursor, More: e.more, Damaged: len(e.damaged), DomainUnchecked: e.unchecked,
	}
	if e.artifact == emptyArtifact {
		lookup.Notice = emptyNotice
	}
	lookup.Positions, err = s.positionsOf(ctx, p, e)
	return lookup, err
}

// valuesOf is appendPieces for values: it returns the assertions of an entry with their issuers.
func (s *Service) valuesOf(ctx context.Context, p *page, e *entry) ([]client.Assertion, error) {
	if p.err != nil {
		return nil, p.err
	}
	p.compromised = false
	values := append([]client.Assertion{}, p.values[e.first:e.last]...)
	for i := range values {
		v, at := &values[i], &p.pieces[e.first+i]
		issuer, err := s.issuerState(ctx, v.Issuer.ID)
		if err != nil && !store.RecordDamaged(err) { // a damaged issuer record counts as unknown
			return nil, err
		}
		if issuer = at.speaker(issuer); issuer != nil {
			v.Issuer, v.DomainWhenLogged = issuer.Describe(), domainWhenLogged(issuer, at, p.fingerprint(at))
			v.NameWhenLogged = issuer.NameWhenLogged(at.logged())
		}
		setKeyFacts(v, issuer, at, p.fingerprint(at))
		p.compromised = p.compromised || at.active && position.DuringTheft(v)
	}
	return values, nil
}

// addValue adds an assertion as it is shown while its issuer is unknown.
func (p *page) addValue(a *store.AssertionState, withheld *client.Withheld) error {
	signed, err := shownPayload(a, withheld)
	if err != nil {
		return err
	}
	v := client.Assertion{
		ID: protocol.AssertionID(a.IDHash), Type: protocol.AssertionType(a.Type), Scope: signed.Scope,
		Withheld:  withheld,
		Issuer:    client.Issuer{ID: string(a.Issuer), Status: protocol.IssuerUnverified},
		CreatedAt: asAnswered(a.HomeIngestedAt), KeyFingerprint: string(a.KeyFingerprint),
		Signed: client.SignedMembers{
			Scope: signed.Scope, Context: signed.Context, Disputes: signed.Disputes, Supersedes: signed.Supersedes,
			ArtifactMimeType: signed.MimeType, ArtifactByteSize: signed.ByteSize,
		},
	}
	if err := v.Signed.Timestamp.UnmarshalText(a.Timestamp); err != nil {
		return err
	}
	if a.Metadata != nil { // the store has them as JSON
		if err := json.Unmarshal(a.Metadata, &v.Metadata); err != nil {
			return err
		}
	}
	switch {
	case signed.Context != "":
		v.Context, v.ContextSigned = signed.Context, new(true)
	case v.Metadata != nil && v.Metadata.Context != "":
		v.Context, v.ContextSigned = v.Metadata.Context, new(false)
	}
	if a.IngestedAt.Sub(a.HomeIngestedAt) > seenLate {
		v.SeenAt = asAnswered(a.IngestedAt)
	}
	if p.withArtifact {
		v.ArtifactHash = hex.EncodeToString(a.Artifact[:])
	}
	silent := p.hidesReason(a, withheld)
	if v.ReportedRevocation, err = reportedOf(a, silent); err != nil {
		return err
	}
	v.RevocationUndecided = a.Undecided
	if a.Revocation != nil {
		v.RevocationDatedBy = a.Revocation.DatedBy
		v.Revoked, v.RevokedAt, v.Revocation = true, asAnswered(a.Revocation.At), revocationKind(a)
		if a.SupersededBy != nil {
			v.SupersededBy = protocol.AssertionID(*a.SupersededBy)
		}
		if !silent {
			v.RevocationReason, err = reasonOf(a)
		}
	}
	p.values = append(p.values, v)
	return err
}

// asAnswered returns a time as answers have it: in UTC, and in whole milliseconds.
func asAnswered(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }
