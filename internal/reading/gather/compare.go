package gather

import (
	"context"
	"fmt"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/detail"
	"mirnode/iscc/media"
	"mirnode/protocol"
)

// Compared is the result for the detail code of one similar file.
type Compared struct {
	ArtifactHash string `json:"artifactHash"`
	AssertionID  string `json:"assertionId"`
	detail.Result

	// Match has the code. A successor inherits a detail code, so its assertions may lack AssertionID.
	Match *client.Match `json:"-"`
}

// compare compares a picture with the detail codes of its matches, and notes the outcomes in them.
func (f *File) compare(ctx context.Context, hash string, found *Found) error {
	matches := slices.DeleteFunc(found.Similar.All(), func(m *client.Match) bool {
		return m.Detail == "" || m.ArtifactHash == hash || len(m.Assertions) == 0
	})
	if media.IsVideo(f.mediaType) || len(matches) == 0 {
		return nil
	}
	picture, err := f.decoded.Picture(ctx)
	if err != nil {
		found.Warnings = append(found.Warnings, fmt.Sprintf("%s is not compared in detail: %v.", f.path, err))
		return nil
	}
	for _, m := range matches {
		record, err := protocol.ParseDetailCode([]byte(m.Detail))
		if err != nil {
			return fmt.Errorf("%w: a detail code is malformed", client.ErrAnswer)
		}
		result := detail.Result{Outcome: detail.Unknown}
		if code, err := detail.Parse(record.Code); err == nil {
			result = code.Compare(picture)
		}
		m.Compared = client.Comparison(result.Outcome)
		m.ComparedShare = result.Frame.Width * result.Frame.Height
		found.Compared = append(found.Compared, Compared{m.ArtifactHash, record.AssertionID, result, m})
	}
	return nil
}
