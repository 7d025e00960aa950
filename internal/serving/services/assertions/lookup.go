package assertions

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/issuers"
	"mirnode/store"
)

// Bounds of an answer about one artifact, and of a batch of them.
const (
	// MaxShown bounds the assertions in one answer about an artifact. rank.go decides which come first.
	MaxShown = 200
	// MaxShownOfHome bounds how many in the first answer may come from issuers of one home, so that no
	// node can hide what others assert. The first turn of a verified domain is exempt.
	MaxShownOfHome = 50
	// MaxBatch bounds the hashes in one batch.
	MaxBatch = 100

	// maxEntryBytes bounds the assertions about one artifact in bytes, and maxBatchBytes those of a
	// batch, in equal parts: 200 of the largest would have 3 MB. The cursor leads to the rest.
	maxEntryBytes = 512 << 10
	maxBatchBytes = 4 << 20
	// batchOverhead estimates the bytes that an answer has for each assertion and artifact besides
	// the text of the assertion, mostly for the issuer and its position.
	batchOverhead = 480
)

// lookupQuery reads the assertions about an artifact if they are few, which is the usual case.
var lookupQuery = store.ArtifactQuery{Limit: MaxShown, PerHome: MaxShownOfHome, Scan: MaxShown, Whole: true}

// AppendLookup appends the answer about one artifact to dst: the assertions, their issuers, whether
// they conflict, and guidance for readers. It is no error if there are none. An answer that has all
// of them has the active ones first, and the newest first. Otherwise they are ranked, and the cursor
// leads to everything that was left out. An invalid cursor is a refusal; other errors are those of
// the store and the context. After an error, what was appended is not valid.
//
// A filter selects among the assertions, but conflicts and guidance are still about all of them. An
// invalid filter is a refusal.
func (s *Service) AppendLookup(
	ctx context.Context, dst []byte, artifact [32]byte, f client.Filter, cursor string,
) ([]byte, error) {
	p := s.openPage()
	defer s.closePage(p)
	if err := s.find(ctx, p, artifact, f, cursor); err != nil {
		return dst, err
	}
	return s.appendEntry(ctx, dst, p, p.entry(), false)
}

// find fills a page with the entry about one artifact.
func (s *Service) find(ctx context.Context, p *page, artifact [32]byte, f client.Filter, cursor string) error {
	p.prepare(artifact)
	if f != (client.Filter{}) || cursor != "" {
		return s.findRanked(ctx, p, 0, maxEntryBytes, f, cursor)
	}
	p.begin(0, maxEntryBytes)
	q := lookupQuery
	q.Damaged = p.damaged
	truncated, err := s.store.VisitArtifact(ctx, artifact, q, p.visit)
	if err != nil {
		return err
	}
	e := p.entry()
	e.truncated = e.truncated || truncated
	return s.settle(ctx, p, 0, maxEntryBytes)
}

// settle finishes the i-th entry after a visit with lookupQuery. If that did not give all
// assertions, they are ranked, and the entry is written again.
func (s *Service) settle(ctx context.Context, p *page, i, room int) error {
	e := &p.entries[i]
	if e.truncated || len(e.damaged) > 0 {
		return s.findRanked(ctx, p, i, room, client.Filter{}, "")
	}
	p.sortNewestFirst(e)
	if !e.summary.Opposed() {
		return nil
	}
	// Two IDs may be one issuer that has moved, and an issuer does not contradict itself.
	e.summary = summary{}
	for j := e.first; j < e.last; j++ {
		at := &p.pieces[j]
		id := string(p.issuerID(at))
		issuer, err := s.knownIssuer(ctx, id)
		if err != nil {
			return err
		}
		e.summary.add([]byte(partyOf(speaker(issuer, at.disowned), id)), p.typeOf(at), !at.active)
	}
	return nil
}

// findRanked fills the i-th entry with as many assertions as fit, in the order of their rank.
func (s *Service) findRanked(ctx context.Context, p *page, i, room int, f client.Filter, cursor string) error {
	artifact := p.entries[i].artifact
	r, err := s.newRanking(ctx, hex.EncodeToString(artifact[:]), f, cursor)
	if err != nil {
		return err
	}
	all, err := r.candidatesOf(ctx, artifact)
	if err != nil {
		return err
	}
	var whole summary
	for _, c := range all {
		whole.add([]byte(c.party), []byte(c.Type), c.Revoked)
	}
	selected := r.selected(all)
	rank(selected)
	size := shareAmongHomes(selected)
	if cursor != "" {
		size = MaxShown
	}
	rest := r.resume(selected)
	seqs := sequencesOf(rest[:min(size, MaxShown, len(rest))])

	e := &p.entries[i]
	*e = entry{artifact: artifact, continued: cursor != "", unchecked: r.unchecked}
	p.begin(i, room)
	if err := s.store.VisitHeadings(ctx, seqs, p.visit, p.damaged); err != nil {
		return err
	}
	shown := len(seqs)
	if e.truncated { // by its bytes
		shown = 1 + slices.Index(seqs, p.pieces[e.last-1].seq)
	}
	e.summary, e.more = whole, len(rest)-shown
	if e.truncated = e.more > 0; e.truncated {
		e.cursor = r.cursorAfter(selected, len(selected)-e.more)
	} else if cursor == "" {
		p.sortNewestFirst(e)
	}
	return nil
}

// AppendBatch answers AppendLookup for up to MaxBatch artifacts with one read of the store. The
// answer has an object of results by hash, each artifact once, and the number of hashes that were
// requested. Zero or more than MaxBatch hashes are a refusal.
func (s *Service) AppendBatch(
	ctx context.Context, dst []byte, artifacts [][32]byte, f client.Filter,
) ([]byte, error) {
	p := s.openPage()
	defer s.closePage(p)
	err := s.findAll(ctx, p, artifacts, f)
	if err != nil {
		return dst, err
	}
	// usually a single allocation
	dst = append(slices.Grow(dst, len(p.text)+batchOverhead*(len(p.pieces)+len(p.entries))), `{"results":{`...)
	for i := range p.entries {
		e := &p.entries[i]
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(hex.AppendEncode(append(dst, '"'), e.artifact[:]), `":`...)
		if dst, err = s.appendEntry(ctx, dst, p, e, true); err != nil {
			return dst, err
		}
	}
	dst = strconv.AppendInt(append(dst, `},"meta":{"hashesRequested":`...), int64(len(artifacts)), 10)
	dst = strconv.AppendInt(append(dst, `,"hashesQueried":`...), int64(len(p.entries)), 10)
	return append(dst, "}}"...), nil
}

// findAll fills a page with an entry for each artifact, once.
func (s *Service) findAll(ctx context.Context, p *page, artifacts [][32]byte, f client.Filter) error {
	requested := len(artifacts)
	if requested == 0 || requested > MaxBatch {
		return invalid(fmt.Sprintf("send 1 to %d hashes, and the rest in further requests", MaxBatch),
			"the request has %d hashes", requested)
	}
	artifacts = distinct(artifacts)
	limit := min(maxEntryBytes, maxBatchBytes/len(artifacts))
	p.prepare(artifacts...)
	if f != (client.Filter{}) {
		for i := range artifacts {
			if err := s.findRanked(ctx, p, i, limit, f, ""); err != nil {
				return err
			}
		}
		return nil
	}
	q := lookupQuery
	q.Damaged = p.damaged
	begin := func(i int) { p.begin(i, limit) }
	err := s.store.VisitArtifacts(ctx, artifacts, q, begin, p.visit, func(i int, truncated bool) {
		p.entries[i].truncated = p.entries[i].truncated || truncated
	})
	if err != nil {
		return err
	}
	for i := range p.entries {
		if err := s.settle(ctx, p, i, limit); err != nil {
			return err
		}
	}
	return nil
}

// distinct removes duplicates.
func distinct(artifacts [][32]byte) [][32]byte {
	seen := make(map[[32]byte]struct{}, len(artifacts))
	once := make([][32]byte, 0, len(artifacts))
	for _, a := range artifacts {
		if _, ok := seen[a]; !ok {
			seen[a] = struct{}{}
			once = append(once, a)
		}
	}
	return once
}

// appendEntry writes the answer about one artifact.
func (s *Service) appendEntry(ctx context.Context, b []byte, p *page, e *entry, batch bool) ([]byte, error) {
	b = hex.AppendEncode(append(b, `{"artifactHash":"`...), e.artifact[:])
	b, err := s.appendPieces(ctx, append(b, `","assertions":[`...), p, p.pieces[e.first:e.last])
	if err != nil {
		return b, err
	}
	blocks, err := s.blocks.About(ctx, e.artifact)
	if err != nil {
		return b, err
	}
	conflicts := e.summary.Conflicts()
	b = strconv.AppendBool(append(b, `],"conflicts":`...), conflicts)
	if batch {
		b = strconv.AppendBool(append(b, `,"hasConflicts":`...), conflicts)
	}
	b = appendGuidanceOf(append(b, `,"guidance":"`...), p, e, blocks)
	b = appendBlocks(append(b, '"'), blocks)
	b = appendUnchecked(b, e.unchecked)
	if e.artifact == emptyArtifact {
		b = append(b, `,"notice":"`+emptyNotice+`"`...)
	}
	if e.truncated {
		b = append(append(b, `,"truncated":true,"cursor":"`...), e.cursor...)
		b = strconv.AppendInt(append(b, `","more":`...), int64(e.more), 10)
	}
	if n := len(e.damaged); n > 0 {
		b = strconv.AppendInt(append(b, `,"damaged":`...), int64(n), 10)
	}
	if !e.continued {
		b = appendPositions(b, position.Arrange(p.findings, ""))
	}
	return append(b, '}'), nil
}

// appendPieces writes assertions with their issuers, separated by commas. It records in the page
// whether the key of an active one was compromised, and the findings about those that are not withheld.
func (s *Service) appendPieces(ctx context.Context, b []byte, p *page, pieces []piece) ([]byte, error) {
	if p.err != nil {
		return b, p.err
	}
	p.compromised = false
	p.findings = p.findings[:0]
	var issuer *issuers.State
	var issuerID string
	for i := range pieces {
		at := &pieces[i]
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, p.text[at.start:at.issuer]...)
		id := p.issuerID(at)
		if i == 0 || string(id) != issuerID {
			issuerID = string(id)
			var err error
			if issuer, err = s.knownIssuer(ctx, issuerID); err != nil {
				return b, err
			}
		}
		issuer := at.speaker(issuer)
		b = appendIssuer(b, issuer, id)
		b = append(b, p.text[at.issuerEnd:at.keyEnd]...)
		facts := factsOf(issuer, issuerID, at, p.fingerprint(at))
		if !at.whollyWithheld {
			p.findings = append(p.findings, p.findingFrom(&facts, at))
		}
		b = appendKeyFacts(b, &facts)
		p.compromised = p.compromised || at.active && position.DuringTheft(&facts)
		b = appendLoggedDomain(b, facts.DomainWhenLogged)
		b = appendLoggedName(b, issuer, at)
		b = append(b, p.text[at.keyEnd:at.end]...)
	}
	return b, nil
}

// issuerState returns what the node knows of an issuer, or nil.
func (s *Service) issuerState(ctx context.Context, id string) (*issuers.State, error) {
	issuer, err := s.issuers.Issuer(ctx, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	return issuer, err
}

// appendIssuer writes the issuer's object. Assertions of an unknown issuer are shown too.
func appendIssuer(b []byte, issuer *issuers.State, id []byte) []byte {
	if issuer != nil {
		return append(b, issuer.JSON...)
	}
	b = append(append(b, `{"id":"`...), id...)
	return append(b, `","name":null,"status":"UNVERIFIED","verified":false,"home":null,"verification":null}`...)
}
