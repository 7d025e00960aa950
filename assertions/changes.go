package assertions

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"mirnode/internal/format/strictjson"
	"mirnode/internal/trust/position"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

// This file has the list of what is new. It keeps no state: it reads the store's records in their order
// of arrival, and shows the present state of each statement that a record touches. The cursor
// remembers the statements that could not be shown yet (changescursor.go).

const (
	// A page reads records in steps, and ends after scannedForChanges of them. Claims are cheap to pass
	// over, so a lower bound applies to the records that have to be parsed.
	changesStep       = 512
	scannedForChanges = 128 * changesStep
	parsedForChanges  = 1_000

	// awaitDomain is how long the list waits at a statement whose domain this node has yet to check.
	// Records arrive from a peer before that check, and a node that joins a federation gets more new
	// domains at once than a cursor can remember.
	awaitDomain = 2 * time.Minute
)

var (
	warningTypes = []protocol.AssertionType{
		protocol.NotIssuedBy, protocol.Dispute, protocol.Method, protocol.Intent, protocol.TransformedBy,
	}
	changingKinds = []protocol.Kind{
		protocol.KindAssertion, protocol.KindRevocation, protocol.KindDirectRevocation,
		protocol.KindContentCode, protocol.KindFurtherCodes, protocol.KindDetailCode, protocol.KindAttachment,
	}
	errDomainPending = errors.New("the issuer's domain has not been checked yet")
)

// changed is one statement on a page of the list.
type changed struct {
	state  *store.AssertionState
	domain string
	codes  []string
	hidden obstacle // the statement is left out unless this is the zero value
}

// AppendChanges appends a page of the list that client.Changes describes. The page ends with the record
// that brings it to limit statements (1 to MaxListed). An invalid limit or cursor is a *Refusal.
func (s *Service) AppendChanges(ctx context.Context, b []byte, limit int, cursor string) ([]byte, error) {
	if limit < 1 || limit > MaxListed {
		return b, invalid("ask for fewer at a time", "limit is %d, but must be 1 to %d", limit, MaxListed)
	}
	at, err := s.openChangesCursor(ctx, cursor)
	if err != nil {
		return b, err
	}
	if err := s.reviewSkipped(ctx, at); err != nil {
		return b, err
	}
	changes, more, err := s.nextChanges(ctx, at, limit)
	if err != nil && !errors.Is(err, errDomainPending) {
		return b, err
	}
	b = append(b, `{"changes":[`...)
	for i, c := range changes {
		if i > 0 {
			b = append(b, ',')
		}
		b = strictjson.AppendString(append(b, `{"domain":`...), c.domain)
		if b, err = s.appendOne(ctx, append(b, `,"assertion":`...), c.state); err != nil {
			return b, err
		}
		codes, _ := strictjson.Marshal(slices.Compact(slices.Sorted(slices.Values(c.codes)))) // texts cannot fail
		b = fmt.Appendf(b, `,"codes":%s}`, codes)
	}
	next, err := s.sealChangesCursor(ctx, at)
	if err != nil {
		return b, err
	}
	b = fmt.Appendf(b, `],"cursor":"%s","more":%t`, next, more)
	blocks, err := s.blocks.About(ctx, store.AnyContentCode())
	return append(appendBlocks(b, blocks), '}'), err
}

// nextChanges returns one page, and moves the cursor past it. With errDomainPending, the results are
// valid too.
func (s *Service) nextChanges(ctx context.Context, at *changesCursor, limit int) (page []changed, more bool, _ error) {
	wanted := func(kind protocol.Kind, _ []byte) bool { return slices.Contains(changingKinds, kind) }
	passed := &at.after
	goal := s.store.Stats().LastSeq
	replaying := at.replay.from != 0
	if replaying {
		passed = &at.replay.after
		goal = at.after
	}
	end := min(goal, *passed+scannedForChanges)
	for parsed := 0; *passed < end && parsed < parsedForChanges; {
		records, last, err := s.store.Follow(ctx, *passed, int(min(changesStep, end-*passed)), wanted)
		if err != nil {
			return nil, false, err
		}
		for i := range records {
			*passed = records[i].Seq - 1
			if len(page) >= limit {
				return page, true, nil
			}
			if page, err = s.addChanges(ctx, at, page, &records[i]); err != nil {
				return page, false, err
			}
		}
		parsed += len(records)
		*passed = last
	}
	if *passed < goal {
		return page, true, nil
	}
	at.replay = replay{}
	return page, replaying, nil
}

// addChanges adds the statements that a record touches to a page, which has each statement once. It
// notes the hidden ones in the cursor.
func (s *Service) addChanges(
	ctx context.Context, cursor *changesCursor, page []changed, r *store.Record,
) ([]changed, error) {
	record, err := protocol.ParseRecord(r.Kind, r.Raw)
	if err != nil {
		return page, err
	}
	ids, err := s.touchedBy(ctx, record, r.IDHash)
	if err != nil {
		return page, err
	}
	code, _ := record.(*protocol.ContentCode)
	for _, id := range ids {
		c, err := s.changeOf(ctx, id, code)
		if err != nil && !store.RecordDamaged(err) {
			return page, err
		}
		if c == nil || !cursor.replay.includes(c.state) {
			continue
		}
		if s.awaitsDomain(c) {
			return page, errDomainPending
		}
		if c.hidden.reason != notHidden {
			cursor.skip(c.state.Seq, c.hidden)
			continue
		}
		if at := slices.IndexFunc(page, func(earlier changed) bool { return earlier.state.IDHash == id }); at >= 0 {
			page[at].codes = append(page[at].codes, c.codes...)
		} else {
			page = append(page, *c)
		}
	}
	return page, nil
}

// touchedBy returns the hashes of the assertions that a record makes, ends or gives codes to.
func (s *Service) touchedBy(ctx context.Context, record protocol.Record, own [32]byte) (ids [][32]byte, err error) {
	switch of := record.(type) {
	case *protocol.Assertion:
		if slices.Contains(warningTypes, of.Payload.Type) {
			ids = append(ids, own)
		}
	case *protocol.ContentCode:
		query := store.ArtifactQuery{Issuer: of.IssuerID, Scan: math.MaxInt, Damaged: func(uint64) {}}
		_, err = s.store.VisitArtifact(ctx, of.Artifact, query, func(a *store.AssertionState) {
			if a.Revocation == nil && slices.Contains(warningTypes, protocol.AssertionType(a.Type)) {
				ids = append(ids, a.IDHash)
			}
		})
	case interface{ AssertionHash() [32]byte }:
		ids = append(ids, of.AssertionHash())
	}
	return ids, err
}

// changeOf returns an assertion as the list shows or hides it, or nil if it does not belong in the list.
// arrived is the record of codes that has touched it, or nil.
func (s *Service) changeOf(ctx context.Context, id [32]byte, arrived *protocol.ContentCode) (*changed, error) {
	state, err := s.held(ctx, id)
	if state == nil || !slices.Contains(warningTypes, protocol.AssertionType(state.Type)) {
		return nil, err
	}
	p := s.openTypedPage()
	defer s.closePage(p)
	p.addOnly(state)
	values, err := s.valuesOf(ctx, p, p.entry())
	if err != nil {
		return nil, err
	}
	a := &values[0]
	finding := position.FindingOf(a, nil)
	c := &changed{state: state, domain: finding.Domain}
	issuerID := string(state.Issuer)
	switch {
	case a.Withheld.Whole():
		c.hidden = obstacle{hiddenByWithholding, issuerID, a.Withheld.ID}
	case !a.Revoked && s.blocks.Silences(state.Issuer):
		// Withdrawals are still listed, because a platform may have acted on the statement before the block.
		c.hidden = obstacle{hiddenByBlock, issuerID, ""}
	case finding.Unconfirmed:
		c.hidden = obstacle{hiddenByKey, issuerID, string(state.KeyFingerprint)}
	case finding.Domain != "":
		c.codes, err = s.codesFor(ctx, state, &p.pieces[0], arrived)
	case a.Issuer.Verification != nil:
		return nil, nil
	default:
		issuer, err := s.knownIssuer(ctx, issuerID)
		if issuer == nil || issuer.Record.Domain == "" {
			return nil, err
		}
		c.hidden = obstacle{hiddenByDomain, issuerID, ""}
	}
	return c, err
}

// awaitsDomain reports whether a statement is so new that this node may be about to find its issuer's
// token or key at the domain.
func (s *Service) awaitsDomain(c *changed) bool {
	unchecked := c.hidden.reason == hiddenByDomain || c.hidden.reason == hiddenByKey
	return unchecked && s.now().Sub(c.state.IngestedAt).Abs() < awaitDomain
}

// codesFor returns the codes of an assertion's file whose keys are as good as the assertion's own.
func (s *Service) codesFor(
	ctx context.Context, state *store.AssertionState, at *piece, arrived *protocol.ContentCode,
) (codes []string, _ error) {
	issuer, err := s.knownIssuer(ctx, string(state.Issuer))
	if issuer == nil {
		return nil, err
	}
	records := []*protocol.ContentCode{arrived}
	for _, further := range []*protocol.FurtherCodes{nil, {}} {
		like := protocol.ContentCodePayload{Artifact: state.Artifact, IssuerID: string(state.Issuer), Further: further}
		latest, err := s.store.LatestCodes(ctx, &like)
		if err != nil {
			return nil, err
		}
		records = append(records, latest)
	}
	asserted := position.Signature{Key: string(state.KeyFingerprint), Logged: at.ingestedAt}
	for _, code := range records {
		if code == nil || addedAfterMove(issuer, code.KeyFingerprint) {
			continue
		}
		stored, err := s.store.Record(ctx, code.RecordHash())
		if err != nil {
			return codes, err
		}
		signed := position.Signature{Key: code.KeyFingerprint, Logged: stored.IngestedAt}
		if len(stored.Positions) > 0 { // only the home logs codes
			signed.Logged = stored.Positions[0].IngestedAt
		}
		keys := keyringOf(issuer, at, asserted.Key, signed.Key)
		if keys.MayExtend(asserted, signed) && (keys.Vouched(signed) || !reportedStolen(issuer, signed)) {
			codes = append(codes, iscc.Strings(code.Codes())...)
		}
	}
	return codes, nil
}
