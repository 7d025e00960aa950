package copies

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"slices"

	"mirnode/client"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/assertions"
	"mirnode/iscc"
	"mirnode/protocol"
)

// This file looks up real pictures among denied ones. It searches as a node does, compares as a reader
// does, and lets package position grade the result.

// realPicture is a picture with all its codes, both a signer's and a reader's.
type realPicture struct {
	archived
	hash      [32]byte
	detail    []byte        // nil if it has none
	keypoints *keypoint.Set // nil if it has none
}

// openPicture reads a JPEG or PNG file. The decoder goes by the content, not by the media type.
func openPicture(path string) *scan.File { return scan.NewFile(path, "image/jpeg") }

func readReal(ctx context.Context, path string) (*realPicture, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	file := openPicture(path)
	own, crops, views, err := file.All(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	p := &realPicture{archived: archived{path, own, crops.List, views.List}, hash: sha256.Sum256(content)}
	if p.detail, err = file.Detail(ctx); err == nil { // a picture without one is signed all the same
		p.keypoints, _ = keypoint.Parse(file.Keypoints(ctx))
	}
	return p, ctx.Err()
}

// denials has the pictures that one domain has denied.
type denials struct {
	pictures  []*realPicture
	codes     shelf
	keypoints keypoint.Index[int] // by position in pictures
}

func deny(pictures []*realPicture) *denials {
	d := &denials{pictures: pictures}
	var codes []archived
	for i, p := range pictures {
		codes = append(codes, p.archived)
		if p.keypoints != nil {
			d.keypoints.Add(i, p.keypoints)
		}
	}
	d.keypoints.Arrange()
	d.codes = newShelf(codes)
	return d
}

// finding says how well a denied picture matches a reader's. A match is "" if the picture is not listed.
type finding struct {
	signed        *realPicture
	with, without position.Match // detail codes and keypoints
	unchanged     bool           // the comparison has found no difference
}

// lookUp returns a finding for each other picture that a node would return.
func (d *denials) lookUp(ctx context.Context, reader *realPicture) (found []finding, _ error) {
	picture, err := openPicture(reader.Path).Picture(ctx)
	if err != nil {
		return nil, err
	}
	copied := keypoint.NewCopy(picture)
	q := &iscc.Query{Whole: reader.Own, Views: reader.Views}
	for _, i := range d.codes.near(reader.archived) {
		signed := d.pictures[i]
		listed, strong := judge(q, []iscc.Code{signed.Own}, signed.Crops)
		m := client.Match{Grade: client.GradeWeak}
		if strong {
			m.Grade = client.GradeStrong
		}
		if listed && signed != reader {
			found = append(found, signed.compare(copied, m))
		}
	}
	var sharing []*realPicture
	scores := map[*realPicture]int{}
	d.keypoints.Search(copied.Words(), func(i, score int) {
		signed := d.pictures[i]
		if signed != reader && !slices.ContainsFunc(found, func(f finding) bool { return f.signed == signed }) {
			sharing = append(sharing, signed)
			scores[signed] = score
		}
	})
	slices.SortStableFunc(sharing, func(a, b *realPicture) int { return scores[b] - scores[a] })
	for _, signed := range sharing[:min(len(sharing), assertions.MaxSimilar)] {
		found = append(found, signed.compare(copied, client.Match{Matched: client.MatchedKeypoints}))
	}
	return found, ctx.Err()
}

func (p *realPicture) compare(copied *keypoint.Copy, m client.Match) finding {
	f := finding{signed: p, without: weighed(m)}
	if code, err := detail.Parse(p.detail); err == nil {
		result := copied.Compare(code, p.keypoints, m.Matched != client.MatchedKeypoints)
		m.Compared = client.Comparison(result.Comparison())
		m.ComparedShare = result.Frame.Width * result.Frame.Height
		f.unchanged = result.Outcome == detail.NoDifference
	}
	f.with = weighed(m)
	return f
}

// weighed returns how an answer would grade a denial with this match, or "" if it would leave it out.
func weighed(m client.Match) position.Match {
	m.ArtifactHash = "denied"
	m.Assertions = []client.Assertion{{Type: protocol.NotIssuedBy}}
	similar := &client.Similar{Matches: []client.Match{m}}
	if m.Matched == client.MatchedKeypoints {
		similar = &client.Similar{Candidates: []client.Match{m}}
	}
	answer := position.Weigh(position.Evidence{Lookup: &client.Lookup{}, Similar: similar})
	if len(answer.Listed) == 0 {
		return ""
	}
	return answer.Listed[0].Match
}
