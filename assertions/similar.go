package assertions

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/likeness"
	"mirnode/internal/format/strictjson"
	"mirnode/internal/trust/position"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// MaxSimilar bounds the matches in an answer.
	MaxSimilar = 10
	// maxExamined bounds the codes whose assertions are read in order to rank them. It applies to each
	// registrable domain, to its subdomains together, and to all other issuers together, so none of
	// these can use up another's part. Further codes come last.
	maxExamined = 1_000

	similarGuidance = "Similar does not mean identical: an altered or unrelated file can have a similar code. Each " +
		"code is its issuer's own statement, which nobody can check without the file. Finding none is not evidence " +
		"of anything."
)

// match is a file in an answer about similar files.
type match struct {
	client.Match      // without its assertions
	entry        int  // of the page, which has the assertions
	verified     bool // its issuer is VERIFIED
	order        int  // among the codes that the store found
}

// similarFiles is one answer about similar files.
type similarFiles struct {
	matches   []match
	truncated bool
	cursor    string
	more      int
	blocks    []client.Block // because of which content codes are missing here
}

// search is one question about similar files.
type search struct {
	query    *iscc.Query
	filter   client.Filter
	cursor   string
	room     int    // for the matches, in bytes
	claimant string // the party whose ISSUED_BY assertions are left out, or ""
}

// AppendSimilar appends the files that look like one with this code. An answer that has all of them
// has those of verified issuers first, each issuer's nearest before its others. Otherwise they are
// ranked like assertions. A match has only the active assertions of who signed its code; else anybody
// could tie a fake to what others say of a genuine file. Errors are those of AppendLookup.
func (s *Service) AppendSimilar(ctx context.Context, dst []byte, code iscc.Code) ([]byte, error) {
	return s.AppendSimilarFiltered(ctx, dst, code, client.Filter{}, "")
}

// AppendSimilarFiltered is [Service.AppendSimilar] with the filter and the cursor of
// [Service.AppendLookupFiltered].
func (s *Service) AppendSimilarFiltered(
	ctx context.Context, dst []byte, code iscc.Code, f client.Filter, cursor string,
) ([]byte, error) {
	return s.AppendAlike(ctx, dst, &iscc.Query{Whole: code}, f, cursor)
}

// AppendAlike is [Service.AppendSimilarFiltered] for all codes of one file. It also finds the crops
// and the frames that issuers have published.
func (s *Service) AppendAlike(
	ctx context.Context, dst []byte, q *iscc.Query, f client.Filter, cursor string,
) ([]byte, error) {
	return s.appendSimilar(ctx, dst, search{query: q, filter: f, cursor: cursor, room: maxEntryBytes})
}

// AppendAlikeForClaim is [Service.AppendAlike] for an issuer that is about to claim the file. It leaves
// out that issuer's own ISSUED_BY assertions, which cannot stand in its way, and of which a series of
// photographs has hundreds. claimant is the issuer's [client.Issuer.Party].
func (s *Service) AppendAlikeForClaim(
	ctx context.Context, dst []byte, q *iscc.Query, claimant string, f client.Filter, cursor string,
) ([]byte, error) {
	asked := search{query: q, filter: f, cursor: cursor, room: maxEntryBytes, claimant: claimant}
	return s.appendSimilar(ctx, dst, asked)
}

// AppendSimilarBatch appends the answers about up to MaxBatch codes, by their canonical forms.
func (s *Service) AppendSimilarBatch(ctx context.Context, b []byte, codes []iscc.Code) (_ []byte, err error) {
	return s.AppendSimilarBatchFiltered(ctx, b, codes, client.Filter{})
}

// AppendSimilarBatchFiltered is [Service.AppendSimilarBatch] for the issuers that a filter selects.
func (s *Service) AppendSimilarBatchFiltered(
	ctx context.Context, b []byte, codes []iscc.Code, f client.Filter,
) (_ []byte, err error) {
	b = append(b, `{"results":{`...)
	for i, code := range codes {
		if slices.Contains(codes[:i], code) {
			continue
		}
		b = fmt.Appendf(b, `"%s":`, code)
		asked := search{query: &iscc.Query{Whole: code}, filter: f, room: maxBatchBytes / 2 / len(codes)}
		if b, err = s.appendSimilar(ctx, b, asked); err != nil {
			return b, err
		}
		b = append(b, ',')
	}
	return append(bytes.TrimSuffix(b, []byte(",")), "}}"...), nil
}

func (s *Service) appendSimilar(ctx context.Context, b []byte, asked search) ([]byte, error) {
	p := s.openPage()
	defer s.closePage(p)
	found, err := s.findSimilar(ctx, p, asked)
	if err != nil {
		return b, err
	}
	q, code := asked.query, asked.query.First()
	b = fmt.Appendf(b, `{"similarTo":"%s","bits":%d,"threshold":%d,`, code, code.Bits, code.Threshold())
	b = append(appendCount(appendCount(b, "views", len(q.Views)), "frames", len(q.Frames)), `"similar":[`...)
	for _, m := range found.matches {
		b = fmt.Appendf(b, `{"artifactHash":"%s","distance":%d,"code":"%s","matched":"%s",`,
			m.ArtifactHash, m.Distance, m.Code, m.Matched)
		if b = appendCount(b, "frames", m.Frames); m.NearestTo != "" {
			b = fmt.Appendf(b, `"nearestTo":"%s",`, m.NearestTo)
		}
		if m.KeyStolen {
			b = append(b, `"keyStolen":true,`...)
		}
		b = fmt.Appendf(b, `"grade":"%s",`, m.Grade)
		if m.SharedSeconds > 0 {
			b = fmt.Appendf(b, `"sharedSeconds":%g,`, m.SharedSeconds)
		}
		b = append(appendProved(b, m.Record, m.Receipt), `,"assertions":[`...)
		e := &p.entries[m.entry]
		if b, err = s.appendPieces(ctx, b, p, p.pieces[e.first:e.last]); err != nil {
			return b, err
		}
		if b = append(b, ']'); m.Detail != "" {
			b = strictjson.AppendString(append(b, `,"detail":`...), m.Detail)
		}
		b = append(b, "},"...)
	}
	b = append(bytes.TrimSuffix(b, []byte(",")), ']')
	if asked.cursor == "" {
		positions, err := s.positionsOfSimilar(ctx, p, found.matches)
		if err != nil {
			return b, err
		}
		b = appendPositions(b, positions)
	}
	b = fmt.Appendf(b, `,"truncated":%t`, found.truncated)
	if found.more > 0 {
		b = fmt.Appendf(b, `,"cursor":"%s","more":%d`, found.cursor, found.more)
	}
	return fmt.Appendf(appendBlocks(b, found.blocks), `,"guidance":"%s"}`, similarGuidance), nil
}

// appendCount appends a member and a comma, unless the count is 0.
func appendCount(b []byte, name string, count int) []byte {
	if count == 0 {
		return b
	}
	return fmt.Appendf(b, `"%s":%d,`, name, count)
}

// findSimilar fills a page with an entry for each match, as far as there is room.
func (s *Service) findSimilar(ctx context.Context, p *page, asked search) (found similarFiles, err error) {
	q, room := asked.query, asked.room
	r, err := s.newRanking(ctx, nameOfQuery(q), asked.filter, asked.cursor)
	if err != nil {
		return found, err
	}
	r.claimant = asked.claimant
	all, err := r.rankCodes(ctx, q)
	if err != nil {
		return found, err
	}
	rest := r.resume(all)
	for ; len(rest) > 0 && len(found.matches) < MaxSimilar && room > 0; rest = rest[1:] {
		before := len(p.text)
		m, err := r.findMatch(ctx, p, q, rest[0], room)
		if err != nil {
			return found, err
		}
		if m == nil {
			continue
		}
		e := p.entry()
		if found.truncated = e.truncated; e.truncated && len(found.matches) > 0 {
			break // the next page has room for all its assertions
		}
		found.matches = append(found.matches, *m)
		room -= len(p.text) - before + len(m.Record) + len(m.Receipt) + len(m.Detail) + batchOverhead*(1+e.last-e.first)
	}
	if found.more = len(rest); found.more > 0 {
		found.truncated, found.cursor = true, r.cursorAfter(all, len(all)-found.more)
	} else if asked.cursor == "" {
		slices.SortFunc(found.matches, func(a, b match) int {
			return cmp.Or(trueFirst(a.verified, b.verified), cmp.Compare(a.order, b.order))
		})
	}
	found.blocks, err = s.blocks.About(ctx, store.AnyContentCode())
	return found, err
}

// usableCodes returns a candidate for each record that has a similar code, unless its key does not
// count. If both the whole code and the further codes of a file are similar, it keeps the closer kind.
func (r *ranking) usableCodes(ctx context.Context, q *iscc.Query) ([]*candidate, error) {
	near, err := r.service.store.NearCodes(ctx, q)
	if err != nil {
		return nil, err
	}
	type file struct {
		artifact    [32]byte
		issuer      string
		unconfirmed bool // so that a closer code by the home or a thief does not displace the domain's
	}
	var usable []*candidate
	closest := map[file]*store.NearCode{}
	for i := range near {
		n := &near[i]
		issuer, err := r.issuer(ctx, n.Issuer)
		if err != nil {
			return nil, err
		}
		if addedAfterMove(issuer, n.KeyFingerprint) {
			continue
		}
		c := newCandidate(store.Heading{Seq: n.Seq, Issuer: n.Issuer, Key: n.KeyFingerprint, LoggedAt: n.LoggedAt}, issuer)
		keys, signed := keyringOf(issuer, c.piece(), c.Key), codeSignature(n)
		// The home's report of a theft cannot take away a code for which the domain vouches.
		if !keys.Vouched(signed) && reportedStolen(issuer, signed) {
			continue
		}
		c.unconfirmed = keys.HasPublished() && !keys.Vouched(signed) || keys.Barred(signed)
		if !r.reaches(c) || r.party != "" && c.party != r.party {
			continue
		}
		c.code, c.order = n, i
		usable = append(usable, c)
		if of := (file{n.Artifact, n.Issuer, c.unconfirmed}); closest[of] == nil || byCloseness(n, closest[of]) < 0 {
			closest[of] = n
		}
	}
	fileOf := func(c *candidate) file { return file{c.code.Artifact, c.code.Issuer, c.unconfirmed} }
	isFarther := func(c *candidate) bool { return c.code.Further != closest[fileOf(c)].Further }
	farther := map[file]*store.NearCode{}
	for _, c := range usable {
		if isFarther(c) {
			farther[fileOf(c)] = c.code
		}
	}
	for _, c := range usable {
		c.otherCode = farther[fileOf(c)]
	}
	return slices.DeleteFunc(usable, isFarther), nil
}

func codeSignature(code *store.NearCode) position.Signature {
	return position.Signature{Key: code.KeyFingerprint, Logged: code.LoggedAt}
}

// byCloseness puts two whole files that look alike first, however near their parts are.
func byCloseness(a, b *store.NearCode) int {
	return cmp.Or(trueFirst(a.ByWhole, b.ByWhole), cmp.Compare(a.Distance, b.Distance),
		trueFirst(!a.Further, !b.Further))
}

// rankCodes returns a candidate for each record of similar codes that the ranking selects. A record
// has the rank of the best assertion that its issuer has about the file.
func (r *ranking) rankCodes(ctx context.Context, q *iscc.Query) ([]*candidate, error) {
	usable, err := r.usableCodes(ctx, q)
	if err != nil {
		return nil, err
	}
	var ranked, rest []*candidate
	examined := map[string]int{}
	for _, c := range usable {
		share := c.domain.share()
		if c.unconfirmed {
			share = ""
		}
		if examined[share]++; examined[share] > maxExamined {
			rest = append(rest, c)
			continue
		}
		if err := r.grade(ctx, q, c); err != nil {
			return nil, err
		}
		n, order, weak := c.code, c.order, c.weak
		if r.tooFewFrames(q, n) {
			continue
		}
		own, err := r.activeOf(ctx, n)
		if err != nil {
			return nil, err
		}
		if len(own) > 0 {
			*c = *own[0]
			c.Seq, c.code, c.order, c.own = n.Seq, n, order, own
			c.decides = false
			c.weak = weak
			ranked = append(ranked, c)
		}
	}
	rank(ranked)
	return append(ranked, r.selected(rest)...), nil
}

// tooFewFrames reports whether a video has similar frames, but not enough of them for a match.
func (r *ranking) tooFewFrames(q *iscc.Query, n *store.NearCode) bool {
	return len(q.Frames) > 0 && n.Further && likeness.Agreeing(q.Frames, r.service.store.SimilarFrames(n)) == 0
}

// activeOf returns the active assertions that a code speaks for, best first. They are those that its
// issuer has about its file, unless the code's key is not as good as theirs.
func (r *ranking) activeOf(ctx context.Context, code *store.NearCode) ([]*candidate, error) {
	byIssuer, known := r.active[code.Artifact]
	if !known {
		all, err := r.candidatesOf(ctx, code.Artifact)
		if err != nil {
			return nil, err
		}
		markPositions(all)
		for _, c := range all {
			c.leads = false // that is decided among the similar files
		}
		slices.SortFunc(all, byMerit)
		byIssuer = map[string][]*candidate{}
		for _, c := range all {
			ownClaim := c.party == r.claimant && c.Type == protocol.IssuedBy
			if !c.Revoked && !c.Damaged && !ownClaim && r.selects(c) {
				byIssuer[c.Issuer] = append(byIssuer[c.Issuer], c)
			}
		}
		r.active[code.Artifact] = byIssuer
	}
	own := slices.DeleteFunc(slices.Clone(byIssuer[code.Issuer]), func(c *candidate) bool {
		signed := position.Signature{Key: c.Key, Logged: c.LoggedAt}
		return !keyringOf(c.issuer, c.piece(), c.Key, code.KeyFingerprint).MayExtend(signed, codeSignature(code))
	})
	return own[:min(len(own), len(protocol.AssertionTypes()))], nil
}

// findMatch adds an entry with the active assertions of who signed a code, up to room bytes. It
// returns nil if there are none, or if the code is gone.
func (r *ranking) findMatch(ctx context.Context, p *page, q *iscc.Query, c *candidate, room int) (*match, error) {
	s := r.service
	if r.tooFewFrames(q, c.code) {
		return nil, ctx.Err()
	}
	own, err := r.activeOf(ctx, c.code)
	if err != nil || len(own) == 0 {
		return nil, err
	}
	code, err := s.store.ContentCodeOf(ctx, c.code.SignedCode)
	if err != nil && !store.RecordDamaged(err) {
		return nil, err
	}
	if code == nil {
		return nil, nil
	}
	found, matches := compare(q, &code.ContentCodePayload)
	if !matches {
		return nil, nil
	}
	p.prepare(code.Artifact)
	p.begin(len(p.entries)-1, room)
	err = s.store.VisitHeadings(ctx, sequencesOf(own), func(a *store.AssertionState) {
		if a.Revocation == nil {
			p.add(a)
		}
	}, p.damaged)
	if e := p.entry(); err != nil || e.first == e.last {
		return nil, err
	}
	p.sortNewestFirst(p.entry())
	proved, err := s.proved(ctx, code.Raw(), code.RecordHash())
	if err != nil {
		return nil, err
	}
	found.ProvenRecord = *proved
	if found.Detail, err = s.detailIn(ctx, p); err != nil {
		return nil, err
	}
	signed := codeSignature(c.code)
	found.KeyStolen = reportedStolen(c.issuer, signed) || keyringOf(c.issuer, own[0].piece(), signed.Key).Stolen(signed)
	return &match{Match: found, entry: p.current, verified: c.issuer != nil && c.issuer.Verified, order: c.order}, nil
}
