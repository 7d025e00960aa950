package assertions

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"

	"mirnode/client"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/sound"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

// A reader who sends keypoints can compare pictures, so its answer also has candidates: files that count
// only after that comparison. Some may share a part with the reader's picture. The others are similar
// files for which the page had no room, such as the other days of a daily card. Programs believe what is
// under "similar" without comparing, so candidates have a list of their own. A reader who sends the
// marks of its sound likewise gets the recordings that may share some of it.

const (
	// An answer has up to maxSharing files that an index has found, and maxFurther similar files.
	maxSharing, maxFurther = 10, 30
	// maxSharingRead and maxFurtherRead bound the files that are read in order to choose those.
	maxSharingRead, maxFurtherRead = 200, 500
)

// issuersFile is a file as one issuer has described it.
type issuersFile struct {
	artifact [32]byte
	issuer   string
}

func (c *candidate) file() issuersFile { return issuersFile{c.code.Artifact, c.code.Issuer} }

// speaker names who states a ranked candidate's assertions.
func (c *candidate) speaker() string { return cmp.Or(c.domain.name, c.party) }

// addCandidates completes the first page of an answer. rest has the similar files that did not fit.
func (r *ranking) addCandidates(
	ctx context.Context, p *page, asked search, found *similarFiles, rest []*candidate,
) error {
	further, err := r.rankFurther(ctx, p, asked.query.Keypoints, found.matches, rest)
	if err != nil {
		return err
	}
	listed := map[issuersFile]bool{}
	for _, m := range found.matches {
		listed[m.of.file()] = true
	}
	room := asked.room
	for _, c := range further {
		if len(found.candidates) == maxFurther || room <= 0 {
			break
		}
		m, err := r.findMatch(ctx, p, asked.query, c, room)
		if err != nil {
			return err
		}
		if m != nil && m.Detail != "" {
			found.candidates = append(found.candidates, *m)
			listed[c.file()] = true
			room -= m.bytes
		}
	}
	sharing, err := r.findSharing(ctx, p, asked, listed)
	found.candidates = append(found.candidates, sharing...)

	leftOut := map[string]int{}
	for _, c := range rest {
		if !listed[c.file()] && !c.unconfirmed {
			leftOut[c.speaker()]++
		}
	}
	for i := range found.matches {
		found.matches[i].More = leftOut[found.matches[i].of.speaker()]
	}
	return err
}

// rankFurther returns the other similar files of the speakers that have a detail code among the matches.
// The speakers take turns, each starting with the file whose keypoints fit best.
func (r *ranking) rankFurther(
	ctx context.Context, p *page, words []uint64, matches []match, rest []*candidate,
) ([]*candidate, error) {
	further := slices.DeleteFunc(slices.Clone(rest), func(c *candidate) bool {
		compares := func(m match) bool { return m.Detail != "" && m.of.speaker() == c.speaker() }
		return len(c.own) == 0 || !slices.ContainsFunc(matches, compares)
	})
	further = further[:min(len(further), maxFurtherRead)]
	scores := map[*candidate]int{}
	for _, c := range further {
		// The entry only leads to the keypoints. No match refers to it, so it stays out of the answer.
		if _, err := r.listOwn(ctx, p, c.code.Artifact, c.own, maxEntryBytes/maxFurtherRead); err != nil {
			return nil, err
		}
		points, err := r.service.attachedIn(ctx, p, keypointSlot)
		if err != nil {
			return nil, err
		}
		if set, err := keypoint.Parse(points.data); err == nil {
			scores[c] = set.Score(words)
		}
	}
	slices.SortStableFunc(further, func(a, b *candidate) int {
		return cmp.Or(trueFirst(!a.unconfirmed, !b.unconfirmed), scores[b]-scores[a])
	})
	return inTurns(further, func(c *candidate) string { return c.domain.share() }), nil
}

// inTurns puts the first element of each group before the second of any, and otherwise keeps the order.
func inTurns[T any](all []T, group func(T) string) []T {
	var turns [][]T
	taken := map[string]int{}
	for _, element := range all {
		turn := taken[group(element)]
		taken[group(element)]++
		if turn == len(turns) {
			turns = append(turns, nil)
		}
		turns[turn] = append(turns[turn], element)
	}
	return slices.Concat(turns...)
}

// sharer is an attachment that the index has found, with the domain that its issuer holds now.
type sharer struct {
	store.NearKeypoints
	domain domain
}

// searchWords searches the index of sound or of keypoints, and also returns the score of a clear hit.
func (s *Service) searchWords(ctx context.Context, q *iscc.Query) (_ []store.NearKeypoints, clearScore int, _ error) {
	if len(q.Sound) > 0 {
		near, err := s.store.SearchSound(ctx, q.Sound)
		return near, sound.ClearScore, err
	}
	near, err := s.store.SearchKeypoints(ctx, q.Keypoints)
	return near, keypoint.ClearScore, err
}

// rankSharing searches the index. Anybody can publish words with a perfect score, so among clear
// hits the domain that has been verified longest comes first, and registrable domains take turns.
func (r *ranking) rankSharing(ctx context.Context, q *iscc.Query) ([]sharer, error) {
	near, clearScore, err := r.service.searchWords(ctx, q)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(near, func(a, b store.NearKeypoints) int { return b.Score - a.Score })
	var clearHits, others []sharer
	for _, n := range near {
		issuer, err := r.issuer(ctx, n.Issuer)
		if err != nil {
			return nil, err
		}
		if s := (sharer{n, presentDomain(issuer)}); s.domain.name != "" && n.Score >= clearScore {
			clearHits = append(clearHits, s)
		} else {
			others = append(others, s)
		}
	}
	slices.SortStableFunc(clearHits, func(a, b sharer) int { return a.domain.since.Compare(b.domain.since) })
	share := func(s sharer) string { return s.domain.share() }
	return append(inTurns(clearHits, share), inTurns(others, share)...), nil
}

// findSharing adds an entry for each of the first files that the index finds, and notes it as listed.
func (r *ranking) findSharing(
	ctx context.Context, p *page, asked search, listed map[issuersFile]bool,
) (found []match, _ error) {
	ranked, err := r.rankSharing(ctx, asked.query)
	if err != nil {
		return nil, err
	}
	for _, s := range ranked[:min(len(ranked), maxSharingRead)] {
		state, err := r.service.held(ctx, s.Assertion)
		if err != nil && !store.RecordDamaged(err) {
			return nil, err
		}
		if state == nil || listed[issuersFile{state.Artifact, s.Issuer}] {
			continue
		}
		m, err := r.sharingMatch(ctx, p, asked.query, state, s.Seq, asked.room/maxSharing)
		if err != nil {
			return nil, err
		}
		if m == nil {
			continue
		}
		listed[issuersFile{state.Artifact, s.Issuer}] = true
		if found = append(found, *m); len(found) == maxSharing {
			break
		}
	}
	return found, nil
}

// sharingMatch adds an entry with the active assertions that an assertion's attachment speaks for. It
// returns nil unless the attachment is in force for one of them. Keypoints also need a detail code.
func (r *ranking) sharingMatch(
	ctx context.Context, p *page, q *iscc.Query, state *store.AssertionState, seq uint64, room int,
) (*match, error) {
	s := r.service
	held, err := s.attachedTo(ctx, protocol.KindAttachment, state.IDHash)
	isFound := func(a attached) bool { return a.seq == seq }
	at := slices.IndexFunc(held, isFound)
	if err != nil || at < 0 {
		return nil, err
	}
	points := held[at]
	issuer, err := r.issuer(ctx, points.issuerID)
	if issuer == nil {
		return nil, err
	}
	signed, _ := points.signature(issuer) // without one, it is not in force below
	own, err := r.activeOf(ctx, &store.NearCode{SignedCode: &store.SignedCode{
		Artifact: state.Artifact, Issuer: points.issuerID, KeyFingerprint: signed.Key, LoggedAt: signed.Logged,
	}})
	if len(own) == 0 {
		return nil, err
	}
	if listed, err := r.listOwn(ctx, p, state.Artifact, own, room); !listed {
		return nil, err
	}
	inForce, err := s.allAttachedIn(ctx, p, points.slot)
	if !slices.ContainsFunc(inForce, isFound) {
		return nil, err
	}
	proved, err := s.proved(ctx, points.record.Raw(), points.record.RecordHash())
	if err != nil {
		return nil, err
	}
	m := client.Match{
		ArtifactHash: hex.EncodeToString(state.Artifact[:]), Matched: client.MatchedSound, Grade: client.GradeWeak,
		ProvenRecord: *proved,
	}
	if err := s.addAttached(ctx, p, q, &m); err != nil {
		return nil, err
	}
	if points.slot == keypointSlot {
		if m.Detail == "" {
			return nil, nil
		}
		m.Matched = client.MatchedKeypoints
		m.Keypoints = points.text()
	}
	return &match{entry: p.current, Match: m}, nil
}
