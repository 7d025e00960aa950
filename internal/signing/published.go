package signing

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"mirnode/client"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/likeness/scan"
	"mirnode/iscc"
	"mirnode/protocol"
)

// Published has the names of the records that readers get for a statement, such as "code" and "sound.0".
type Published []string

// PublishedIn returns what a home has said about a statement in its answer to POST /assertions/check. An older
// home names only the kinds that are missing, so a series then appears under the name of its family.
func PublishedIn(status *client.FileStatus) Published {
	if status.Published != nil || status.Assertion == "" {
		return status.Published
	}
	var names Published
	add := func(kind protocol.Kind, more ...string) {
		if !slices.Contains(status.Lacks, kind) {
			names = append(names, more...)
		}
	}
	add(protocol.KindContentCode, string(Code))
	add(protocol.KindFurtherCodes, string(Further))
	add(protocol.KindDetailCode, string(Detail))
	add(protocol.KindAttachment, string(Keypoints), string(Frames), string(Sound))
	return names
}

func familyOf(name string) Family { return Family(attachment.Family(name)) }

// Has reports whether any record of a family is published.
func (p Published) Has(family Family) bool {
	return slices.ContainsFunc(p, func(name string) bool { return familyOf(name) == family })
}

// Without returns a copy that lacks some families.
func (p Published) Without(families ...Family) Published {
	return slices.DeleteFunc(slices.Clone(p), func(name string) bool { return slices.Contains(families, familyOf(name)) })
}

// Node sends requests to the issuer's home, as [client.Client.Do] does.
type Node interface {
	Do(ctx context.Context, r client.Request) (*client.Answer, error)
}

// decoderBits is how far the code of one picture can move, because JPEG decoders differ.
const decoderBits = 10

// Wrong looks a picture or a video up by its own codes, and returns the families whose published records do
// not fit it. Earlier versions made wrong codes of some pictures, and the key of a code may no longer count.
// The errors are those of the search.
func Wrong(ctx context.Context, home Node, file *scan.File, hash, issuer string) ([]Family, error) {
	further, err := file.Publish(ctx)
	if err != nil {
		return nil, nil //nolint:nilerr // a file that cannot be read shows nothing to be wrong
	}
	var wrong []Family
	if own, err := file.Code(ctx); err == nil {
		found, err := find(ctx, home, client.Codes{Code: own.String()}, hash, issuer)
		switch {
		case err != nil:
			return nil, err
		case own.Medium == iscc.Image && (found == nil || found.Distance > decoderBits):
			return []Family{Code, Further, Detail, Keypoints}, nil // they were all made from the same pixels
		case found == nil:
			wrong = append(wrong, Code)
		case differsInDetail(ctx, file, found):
			wrong = append(wrong, Detail, Keypoints)
		}
	}
	if len(further.List) == 0 {
		return wrong, nil
	}
	found, err := find(ctx, home, further.Search(iscc.Code{}), hash, issuer)
	if found == nil || found.Matched == client.MatchedWhole {
		wrong = append(wrong, Further)
	}
	return wrong, err
}

// find returns the match of a search that is the issuer's own file, or nil.
func find(ctx context.Context, home Node, codes client.Codes, hash, issuer string) (*client.Match, error) {
	body, err := json.Marshal(struct {
		client.Codes
		Issuer string `json:"issuer"`
	}{codes, issuer})
	if err != nil {
		return nil, err
	}
	answer, err := home.Do(ctx, client.Request{Method: http.MethodPost, Path: "/assertions/similar", Body: body})
	if err != nil {
		return nil, err
	}
	if err := answer.Err(); err != nil {
		return nil, err
	}
	var similar client.Similar
	if err := client.Decode(answer.Body, &similar); err != nil {
		return nil, fmt.Errorf("%w: %w", client.ErrAnswer, err)
	}
	if i := slices.IndexFunc(similar.Matches, func(m client.Match) bool { return m.ArtifactHash == hash }); i >= 0 {
		return &similar.Matches[i], nil
	}
	return nil, nil
}

// differsInDetail reports whether readers would be told that a picture differs from its own detail code.
func differsInDetail(ctx context.Context, file *scan.File, own *client.Match) bool {
	record, err := protocol.ParseDetailCode([]byte(own.Detail))
	if err != nil {
		return false
	}
	code, err := detail.Parse(record.Code)
	if err != nil {
		return true
	}
	picture, err := file.Picture(ctx)
	if err != nil {
		return false
	}
	outcome := client.Comparison(keypoint.NewCopy(picture).Compare(code, nil, true).Outcome)
	return outcome == client.ComparedDifferent || outcome == client.ComparedLayout
}
