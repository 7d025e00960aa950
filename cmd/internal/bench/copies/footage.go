package copies

import (
	"context"
	"fmt"
	"slices"

	"github.com/gabriel-vasile/mimetype"

	"mirnode/client"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/reading/gather"
	"mirnode/internal/reading/position"
	"mirnode/iscc"
	"mirnode/protocol"
)

// This file looks up one real video among signed ones. It searches as a node does, compares the frames
// as a reader does, and lets package position decide. Sound plays no part.

// realVideo is a decoded video with a signer's and a reader's codes.
type realVideo struct {
	*scan.Video
	path             string
	own              iscc.Code
	published, asked scan.Codes
	frames           [][]byte // made when it is first found
}

func readVideo(ctx context.Context, path string) (*realVideo, error) {
	mediaType, err := mimetype.DetectFile(path)
	if err != nil {
		return nil, err
	}
	file := scan.NewFile(path, mediaType.String())
	v := &realVideo{path: path}
	if v.Video, err = file.Video(ctx); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if v.own, v.published, _, err = file.All(ctx); err != nil {
		return nil, err
	}
	v.asked, err = file.Ask(ctx)
	return v, err
}

// find returns the compared match of a signed video, or none if a search misses it.
func (v *realVideo) find(
	ctx context.Context, signed *realVideo, kind protocol.AssertionType,
) (_ []client.Match, err error) {
	issuer := client.Issuer{Verification: &client.Verification{By: protocol.ByDomain, Domain: "issuer.invalid"}}
	m := client.Match{
		ArtifactHash: signed.path, Matched: client.MatchedFrames,
		Assertions: []client.Assertion{{ID: signed.path, Type: kind, Issuer: issuer}},
	}
	for _, codes := range slices.Concat([]scan.Codes{v.asked}, v.asked.Reframed) {
		listed, strong := judge(codes.Query(v.own), []iscc.Code{signed.own}, signed.published.List)
		if strong {
			m.Grade = client.GradeStrong
			break
		}
		if listed {
			m.Grade = client.GradeWeak
		}
	}
	if m.Grade == "" {
		return nil, nil
	}
	if signed.frames == nil {
		if signed.frames, err = signed.Frames(ctx); err != nil {
			return nil, fmt.Errorf("%s: %w", signed.path, err)
		}
	}
	result, err := v.Compare(ctx, signed.frames)
	gather.NoteFrames(&m, result)
	return []client.Match{m}, err
}

func answerTo(matches []client.Match) *position.Answer {
	return position.Weigh(position.Evidence{Lookup: &client.Lookup{}, Similar: &client.Similar{Matches: matches}})
}
