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

// Node sends requests to the issuer's home, as [client.Client.Do] does.
type Node interface {
	Do(ctx context.Context, r client.Request) (*client.Answer, error)
}

// decoderBits is how far the code of one picture can move, because JPEG decoders differ.
const decoderBits = 10

// Wrong looks a file up by its own codes as a reader would, and returns the families whose published records
// do not fit it. Earlier versions made wrong codes of some files, and the key of a code may no longer count.
// A file that cannot be read shows nothing to be wrong. The errors are those of the search.
func (p *Plan) Wrong(ctx context.Context, home Node, file *scan.File, s Statement) (wrong []Family, err error) {
	own := ownFile{home, file, s}
	var found *client.Match
	if p.Published.Has(Code) || p.Published.Has(Further) {
		if wrong, found, err = own.wrongPictures(ctx); err != nil {
			return nil, err
		}
	}
	if !p.Published.Has(Sound) || !slices.Contains(p.Wanted(), Sound) {
		return wrong, nil
	}
	isWrong, err := own.hasWrongSound(ctx, found)
	if isWrong {
		wrong = append(wrong, Sound)
	}
	return wrong, err
}

// ownFile is a file that its signer looks up.
type ownFile struct {
	home      Node
	file      *scan.File
	statement Statement
}

// wrongPictures checks the codes of a picture or of a video's frames. It also returns the file's match, or nil.
func (o ownFile) wrongPictures(ctx context.Context) (wrong []Family, found *client.Match, _ error) {
	further, err := o.file.Publish(ctx)
	if err != nil {
		return nil, nil, nil //nolint:nilerr // the file cannot be read
	}
	if code, err := o.file.Code(ctx); err == nil {
		found, err = o.find(ctx, client.Codes{Code: code.String()})
		switch {
		case err != nil:
			return nil, nil, err
		case code.Medium == iscc.Image && (found == nil || found.Distance > decoderBits):
			return []Family{Code, Further, Detail, Keypoints}, nil, nil // they were all made from the same pixels
		case found == nil:
			wrong = append(wrong, Code)
		case o.differsInDetail(ctx, found):
			wrong = append(wrong, Detail, Keypoints)
		}
	}
	if len(further.List) == 0 {
		return wrong, found, nil
	}
	byParts, err := o.find(ctx, further.Search(iscc.Code{}))
	if byParts == nil || byParts.Matched == client.MatchedWhole {
		return append(wrong, Further), found, err
	}
	return wrong, byParts, nil
}

// differsInDetail reports whether readers would be told that a picture differs from its own detail code.
func (o ownFile) differsInDetail(ctx context.Context, found *client.Match) bool {
	record, err := protocol.ParseDetailCode([]byte(found.Detail))
	if err != nil {
		return false
	}
	code, err := detail.Parse(record.Code)
	if err != nil {
		return true
	}
	picture, err := o.file.Picture(ctx)
	if err != nil {
		return false
	}
	outcome := client.Comparison(keypoint.NewCopy(picture).Compare(code, nil, true).Outcome)
	return outcome == client.ComparedDifferent || outcome == client.ComparedLayout
}

// hasWrongSound reports whether readers would be told that a recording differs from its own sound code. found is
// a video's match. A file that has only sound is searched for by that, which reveals no more than its code does.
func (o ownFile) hasWrongSound(ctx context.Context, found *client.Match) (bool, error) {
	heard, err := o.file.Sound(ctx)
	if err != nil || heard.Marks() == nil {
		return false, nil //nolint:nilerr // the sound cannot be read
	}
	if scan.IsSound(o.file.MediaType()) {
		if found, err = o.find(ctx, client.Codes{Sound: keypoint.FormatWords(heard.Marks())}); found == nil {
			return err == nil, err
		}
	}
	if found == nil {
		return false, nil
	}
	outcome := heard.CompareParts(attachment.Read(found.Attachments, string(Sound)), false).Outcome
	mismatches := []client.Comparison{client.ComparedDifferent, client.ComparedSharedPart, client.ComparedUnrelated}
	return slices.Contains(mismatches, outcome), nil
}

// find returns the match of a search that is the issuer's own file, or nil.
func (o ownFile) find(ctx context.Context, codes client.Codes) (*client.Match, error) {
	body, err := json.Marshal(struct {
		client.Codes
		Issuer string `json:"issuer"`
	}{codes, o.statement.Issuer})
	if err != nil {
		return nil, err
	}
	answer, err := o.home.Do(ctx, client.Request{Method: http.MethodPost, Path: "/assertions/similar", Body: body})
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
	for _, match := range similar.All() {
		if match.ArtifactHash == o.statement.Hash {
			return match, nil
		}
	}
	return nil, nil //nolint:nilnil // no match is no error
}
