package assertions

import (
	"cmp"
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/media/likeness"
	"mirnode/internal/reading/position"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

// This file leads from similar content codes to the assertions that they speak for.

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
		if !r.admits(n) {
			continue
		}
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
		if !keys.Vouched(signed) && reportedStolen(issuer, keys, signed) {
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
	foundBy := map[*candidate]string{} // an issuer that has moved may have a code under each ID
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
		if err := r.noteWithdrawn(ctx, c); err != nil {
			return nil, err
		}
		own, err := r.activeOf(ctx, n)
		if err != nil {
			return nil, err
		}
		if len(own) > 0 && cmp.Or(foundBy[own[0]], n.Issuer) == n.Issuer {
			foundBy[own[0]] = n.Issuer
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

// activeOf returns the active assertions that a code speaks for, best first.
func (r *ranking) activeOf(ctx context.Context, code *store.NearCode) ([]*candidate, error) {
	own, err := r.spokenFor(ctx, code)
	own = slices.DeleteFunc(own, func(c *candidate) bool { return c.Revoked })
	return own[:min(len(own), len(protocol.AssertionTypes()))], err
}

// spokenFor returns the assertions that a code speaks for, best first. They are those that its issuer
// has made about its file at any home, unless the code's key is not as good as theirs.
func (r *ranking) spokenFor(ctx context.Context, code *store.NearCode) ([]*candidate, error) {
	byParty, known := r.ofFile[code.Artifact]
	if !known {
		all, err := r.candidatesOf(ctx, code.Artifact)
		if err != nil {
			return nil, err
		}
		markPositions(all)
		for _, c := range all {
			c.leads, c.heard = false, false // that is decided among the similar files
		}
		slices.SortFunc(all, byMerit)
		byParty = map[string][]*candidate{}
		for _, c := range all {
			ownClaim := c.party == r.claimant && c.Type == protocol.IssuedBy
			if !c.Damaged && !ownClaim && r.selects(c) {
				byParty[c.party] = append(byParty[c.party], c)
			}
		}
		r.ofFile[code.Artifact] = byParty
	}
	signer, err := r.issuer(ctx, code.Issuer)
	if err != nil {
		return nil, err
	}
	own := slices.DeleteFunc(slices.Clone(byParty[partyOf(signer, code.Issuer)]), func(c *candidate) bool {
		signed := position.Signature{Key: c.Key, Logged: c.LoggedAt}
		return !keyringOf(c.issuer, c.piece(), c.Key, code.KeyFingerprint).MayExtend(signed, codeSignature(code))
	})
	return own, nil
}

// findMatch adds an entry with the active assertions of who signed a code, up to room bytes. It
// returns nil if there are none, or if the code is gone.
func (r *ranking) findMatch(ctx context.Context, p *page, q *iscc.Query, c *candidate, room int) (*match, error) {
	if r.tooFewFrames(q, c.code) {
		return nil, ctx.Err()
	}
	own, err := r.activeOf(ctx, c.code)
	if err != nil || len(own) == 0 {
		return nil, err
	}
	return r.matchOf(ctx, p, q, c, own, room)
}

// matchOf adds an entry with some assertions that a code speaks for, up to room bytes. They are either
// all active or all withdrawn. It returns nil if the code is gone, or if they have all changed since.
func (r *ranking) matchOf(
	ctx context.Context, p *page, q *iscc.Query, c *candidate, own []*candidate, room int,
) (*match, error) {
	s, before := r.service, len(p.text)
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
	if listed, err := r.listOwn(ctx, p, code.Artifact, own, room); !listed {
		return nil, err
	}
	proved, err := s.proved(ctx, code.Raw(), code.RecordHash())
	if err != nil {
		return nil, err
	}
	found.ProvenRecord = *proved
	if err := s.addAttached(ctx, p, q, &found); err != nil {
		return nil, err
	}
	signed := codeSignature(c.code)
	keys := keyringOf(c.issuer, own[0].piece(), signed.Key)
	found.KeyStolen = reportedStolen(c.issuer, keys, signed) || keys.Stolen(signed)
	size := len(p.text) - before + len(found.Record) + len(found.Receipt) + len(found.Detail) + len(found.Keypoints)
	for _, record := range found.Attachments {
		size += len(record)
	}
	return &match{
		Match: found, of: c, entry: p.current, verified: c.issuer != nil && c.issuer.Verified, order: c.order,
		bytes: size + batchOverhead*(1+p.entry().last-p.entry().first),
	}, nil
}

// listOwn adds an entry with some assertions about a file, up to room bytes. They are either all active
// or all withdrawn. It reports whether any of them still is.
func (r *ranking) listOwn(ctx context.Context, p *page, artifact [32]byte, own []*candidate, room int) (bool, error) {
	p.prepare(artifact)
	p.begin(len(p.entries)-1, room)
	err := r.service.store.VisitHeadings(ctx, sequencesOf(own), func(a *store.AssertionState) {
		if (a.Revocation != nil) == own[0].Revoked {
			p.add(a)
		}
	}, p.damaged)
	if e := p.entry(); err != nil || e.first == e.last {
		return false, err
	}
	p.sortNewestFirst(p.entry())
	return true, nil
}

// addAttached gives a match the detail code of the page's current entry, and the keypoints that go with it.
// The other attachments can take 50 KB, so only a reader who has a recording gets them.
func (s *Service) addAttached(ctx context.Context, p *page, q *iscc.Query, m *client.Match) (err error) {
	if len(q.Frames)+len(q.Sound) > 0 {
		if m.Attachments, err = s.attachmentsIn(ctx, p); err != nil {
			return err
		}
	}
	code, err := s.attachedIn(ctx, p, detailSlot)
	if code.record == nil {
		return err
	}
	points, err := s.attachedIn(ctx, p, keypointSlot)
	m.Detail, m.Keypoints = code.text(), points.text()
	return err
}
