package assertions

import (
	"context"
	"encoding/binary"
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
// of arrival, and shows the present state of each statement that a record touches.

const (
	// A page reads records in steps, and ends after scannedForChanges of them. Claims are cheap to pass
	// over, so a lower bound applies to the records that have to be parsed.
	changesStep       = 512
	scannedForChanges = 128 * changesStep
	parsedForChanges  = 1_000

	// awaitDomain is how long the list waits at a statement whose domain this node has yet to check.
	// Records arrive from a peer before that check, and a cursor that had passed them would lose them.
	awaitDomain = 2 * time.Minute

	changesQuery = "changes"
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
}

// AppendChanges appends a page of the list that client.Changes describes. The page ends with the record
// that brings it to limit statements (1 to MaxListed). An invalid limit or cursor is a *Refusal.
func (s *Service) AppendChanges(ctx context.Context, b []byte, limit int, cursor string) ([]byte, error) {
	if limit < 1 || limit > MaxListed {
		return b, invalid("ask for fewer at a time", "limit is %d, but must be 1 to %d", limit, MaxListed)
	}
	after, err := s.openChangesCursor(ctx, cursor)
	if err != nil {
		return b, err
	}
	changes, last, err := s.changesAfter(ctx, after, limit)
	if err != nil && !errors.Is(err, errDomainPending) {
		return b, err
	}
	more := err == nil && last.beforeEnd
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
	mark, _, err := s.markOf(ctx, last.seq)
	if err != nil {
		return b, err
	}
	b = fmt.Appendf(b, `],"cursor":"%s","more":%t`, s.store.SealCursor(mark, changesQuery), more)
	blocks, err := s.blocks.About(ctx, store.AnyContentCode())
	return append(appendBlocks(b, blocks), '}'), err
}

// markOf returns what a cursor says about a record: its sequence and its time of arrival. A restored
// store gives the same sequences to other records, which the time reveals. readable is false, and the
// time zero, if the record is erased or damaged.
func (s *Service) markOf(ctx context.Context, seq uint64) (mark [16]byte, readable bool, _ error) {
	if seq == 0 {
		return mark, false, nil
	}
	binary.BigEndian.PutUint64(mark[8:], seq)
	records, _, err := s.store.Follow(ctx, seq-1, 1, func(protocol.Kind, []byte) bool { return true })
	if len(records) > 0 {
		binary.BigEndian.PutUint64(mark[:8], uint64(records[0].IngestedAt.UnixMilli()))
	}
	return mark, len(records) > 0, err
}

// openChangesCursor returns the sequence of the last record that a cursor has passed.
func (s *Service) openChangesCursor(ctx context.Context, cursor string) (uint64, error) {
	const hint = "read the list again from its beginning, without a cursor"
	newest := s.store.Stats().LastSeq
	switch cursor {
	case "":
		return 0, nil
	case "now":
		return newest, nil
	}
	given, err := s.store.OpenCursor(cursor, changesQuery)
	if err != nil {
		return 0, invalid(hint, "the cursor does not belong to this node's list")
	}
	seq := binary.BigEndian.Uint64(given[8:])
	mark, readable, err := s.markOf(ctx, min(seq, newest))
	replaced := readable && binary.BigEndian.Uint64(given[:8]) != 0 && mark != given
	if seq > newest || replaced {
		return 0, invalid(hint, "this node has been restored from a backup that is older than the cursor")
	}
	return seq, err
}

// passed is the last record that a page has dealt with.
type passed struct {
	seq       uint64
	beforeEnd bool
}

// changesAfter returns one page. With errDomainPending, the results are valid too.
func (s *Service) changesAfter(ctx context.Context, after uint64, limit int) (page []changed, _ passed, _ error) {
	wanted := func(kind protocol.Kind, _ []byte) bool { return slices.Contains(changingKinds, kind) }
	newest := s.store.Stats().LastSeq
	end := min(newest, after+scannedForChanges)
	for parsed := 0; after < end && parsed < parsedForChanges; {
		records, last, err := s.store.Follow(ctx, after, changesStep, wanted)
		if err != nil {
			return nil, passed{}, err
		}
		for i := range records {
			before := passed{records[i].Seq - 1, true}
			if len(page) >= limit {
				return page, before, nil
			}
			if page, err = s.addChanges(ctx, page, &records[i]); err != nil {
				return page, before, err
			}
		}
		parsed += len(records)
		after = last
	}
	return page, passed{after, after < newest}, nil
}

// addChanges adds the statements that a record touches to a page, which has each statement once.
func (s *Service) addChanges(ctx context.Context, page []changed, r *store.Record) ([]changed, error) {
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
		if c == nil {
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

// changeOf returns an assertion as the list shows it, or nil if the list leaves it out. arrived is the
// record of codes that has touched it, or nil.
func (s *Service) changeOf(ctx context.Context, id [32]byte, arrived *protocol.ContentCode) (*changed, error) {
	state, err := s.held(ctx, id)
	if state == nil {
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
	// A statement that is withheld as a whole has no type. A blocked issuer's withdrawals are still listed,
	// because a platform may have acted on the statement before the block.
	if !slices.Contains(warningTypes, a.Type) || !a.Revoked && s.blocks.Silences(state.Issuer) {
		return nil, nil
	}
	finding := position.FindingOf(a, nil)
	if finding.Unconfirmed || finding.Domain == "" && a.Issuer.Verification == nil {
		return nil, s.checkDomainSettled(ctx, state)
	}
	if finding.Domain == "" {
		return nil, nil
	}
	c := &changed{state: state, domain: finding.Domain}
	c.codes, err = s.codesFor(ctx, state, &p.pieces[0], arrived)
	return c, err
}

// checkDomainSettled returns errDomainPending for a new assertion whose issuer's record names a domain,
// since this node may be about to find the issuer's token or key there.
func (s *Service) checkDomainSettled(ctx context.Context, state *store.AssertionState) error {
	if s.now().Sub(state.IngestedAt).Abs() >= awaitDomain {
		return nil
	}
	issuer, err := s.knownIssuer(ctx, string(state.Issuer))
	if issuer != nil && issuer.Record.Domain != "" {
		return errDomainPending
	}
	return err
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
