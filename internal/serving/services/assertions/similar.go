package assertions

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/iscc"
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
	bytes        int  // about how much room it takes in the answer

	of *candidate // nil if keypoints or sound have found it
}

// similarFiles is one answer about similar files.
type similarFiles struct {
	matches    []match
	withdrawn  []match
	candidates []match
	truncated  bool
	cursor     string
	more       int
	blocks     []client.Block // because of which content codes are missing here
	unchecked  bool           // see ranking
}

// search is one question about similar files.
type search struct {
	query    *iscc.Query
	filter   client.Filter
	cursor   string
	room     int    // for the matches, in bytes
	claimant string // the party whose ISSUED_BY assertions are left out, or ""
	// onlyFile limits the search to the codes that were signed for one file. It is nil for any file.
	onlyFile *[32]byte
}

// IndexedCodes returns about how many content codes the node holds. The time of a search grows with it.
func (s *Service) IndexedCodes() int { return s.store.IndexedCodes() }

// AppendSimilar appends the files that look like one with this code. An answer that has all of them
// has those of verified issuers first, each issuer's nearest before its others. Otherwise they are
// ranked like assertions. A match has only the active assertions of who signed its code; else anybody
// could tie a fake to what others say of a genuine file. The filter, the cursor and the
// errors are those of AppendLookup.
func (s *Service) AppendSimilar(
	ctx context.Context, dst []byte, code iscc.Code, f client.Filter, cursor string,
) ([]byte, error) {
	return s.AppendAlike(ctx, dst, &iscc.Query{Whole: code}, f, cursor)
}

// AppendAlike is [Service.AppendSimilar] for all codes of one file. It also finds the crops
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
func (s *Service) AppendSimilarBatch(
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
	b = appendCount(b, "keypoints", len(q.Keypoints))
	b = appendCount(b, "sound", len(q.Sound))
	b = append(appendCount(appendCount(b, "views", len(q.Views)), "frames", len(q.Frames)), `"similar":`...)
	if b, err = s.appendMatches(ctx, b, p, found.matches); err != nil {
		return b, err
	}
	if len(found.withdrawn) > 0 {
		if b, err = s.appendMatches(ctx, append(b, `,"withdrawn":`...), p, found.withdrawn); err != nil {
			return b, err
		}
	}
	if len(found.candidates) > 0 {
		if b, err = s.appendMatches(ctx, append(b, `,"candidates":`...), p, found.candidates); err != nil {
			return b, err
		}
	}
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
	b = appendUnchecked(b, found.unchecked)
	return fmt.Appendf(appendBlocks(b, found.blocks), `,"guidance":"%s"}`, similarGuidance), nil
}

// appendMatches appends matches as an array.
func (s *Service) appendMatches(ctx context.Context, b []byte, p *page, matches []match) (_ []byte, err error) {
	b = append(b, '[')
	for _, m := range matches {
		b = fmt.Appendf(b, `{"artifactHash":"%s","distance":%d,"code":"%s","matched":"%s",`,
			m.ArtifactHash, m.Distance, m.Code, m.Matched)
		if b = appendCount(b, "frames", m.Frames); m.NearestTo != "" {
			b = fmt.Appendf(b, `"nearestTo":"%s",`, m.NearestTo)
		}
		if m.KeyStolen {
			b = append(b, `"keyStolen":true,`...)
		}
		b = fmt.Appendf(appendCount(b, "more", m.More), `"grade":"%s",`, m.Grade)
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
		if m.Keypoints != "" {
			b = strictjson.AppendString(append(b, `,"keypoints":`...), m.Keypoints)
		}
		b = append(appendTexts(b, "attachments", m.Attachments), "},"...)
	}
	return append(bytes.TrimSuffix(b, []byte(",")), ']'), nil
}

// appendTexts appends a comma and a member with a list, unless the list is empty.
func appendTexts(b []byte, name string, texts []string) []byte {
	if len(texts) == 0 {
		return b
	}
	b = fmt.Appendf(b, `,"%s":[`, name)
	for _, text := range texts {
		b = append(strictjson.AppendString(b, text), ',')
	}
	return append(b[:len(b)-1], ']')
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
	r.claimant, r.onlyFile = asked.claimant, asked.onlyFile
	all, err := r.rankCodes(ctx, q)
	if err != nil {
		return found, err
	}
	rest := r.resume(all)
	for ; len(rest) > 0 && len(found.matches) < MaxSimilar && room > 0; rest = rest[1:] {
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
		room -= m.bytes
	}
	if found.more = len(rest); found.more > 0 {
		found.truncated, found.cursor = true, r.cursorAfter(all, len(all)-found.more)
	} else if asked.cursor == "" {
		slices.SortFunc(found.matches, func(a, b match) int {
			return cmp.Or(trueFirst(a.verified, b.verified), cmp.Compare(a.order, b.order))
		})
	}
	if found.withdrawn, err = r.findWithdrawn(ctx, p, asked); err != nil {
		return found, err
	}
	// Keypoints and sound show only a shared part, which must never hold a file back from signing.
	if len(q.Keypoints)+len(q.Sound) > 0 && asked.cursor == "" && asked.claimant == "" {
		if err := r.addCandidates(ctx, p, asked, &found, rest); err != nil {
			return found, err
		}
	}
	found.unchecked = r.unchecked
	found.blocks, err = s.blocks.About(ctx, store.AnyContentCode())
	return found, err
}
