package words

import (
	"encoding/base64"
	"strings"

	"mirnode/client"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/footage"
	"mirnode/internal/media/sound"
	"mirnode/protocol"
)

// Comparable is a statement whose file the reader's device should compare with its copy.
type Comparable struct {
	ID        string `json:"id"`                 // of the statement
	Issuer    string `json:"issuer"`             // its ID
	Detail    string `json:"detail"`             // the detail code, in base64url; "" for a recording
	Keypoints string `json:"keypoints,omitzero"` // in base64url
	// Frames and Sound have the parts of a recording's codes in base64url, with spaces between them.
	Frames string `json:"frames,omitzero"`
	Sound  string `json:"sound,omitzero"`
	// Role is "" for a match. For a candidate, which counts only after the comparison, it is "further" if
	// the content codes are similar, and "sharing" if only keypoints or sound have found it.
	Role string `json:"role,omitzero"`
}

// Comparables returns the statements about other files that can be compared, unless the reader has
// already reported its comparisons. The matches come first.
func (r *Reading) Comparables() (all []Comparable) {
	if r == nil || r.from.Answer == nil || r.from.Linked {
		return nil
	}
	similar := r.from.Evidence.Similar
	for i, m := range similar.All() {
		if m.Compared != "" || m.Tracks.Sound.Outcome != "" {
			return nil
		}
		c := Comparable{Detail: detailOf(m)}
		if similar.Frames > 0 || similar.Sound > 0 { // the reader has a recording
			c = Comparable{Frames: partsOf(m, footage.Family), Sound: partsOf(m, sound.Attachment)}
		}
		if c == (Comparable{}) || m.ArtifactHash == r.from.Hash {
			continue
		}
		if record, err := protocol.ParseAttachment([]byte(m.Keypoints)); err == nil {
			c.Keypoints = base64.RawURLEncoding.EncodeToString(record.Data)
		}
		switch {
		case m.Matched == client.MatchedKeypoints, m.Matched == client.MatchedSound:
			c.Role = "sharing"
		case i >= len(similar.Matches)+len(similar.Withdrawn):
			c.Role = "further"
		}
		for _, a := range m.Assertions {
			c.ID, c.Issuer = a.ID, a.Issuer.ID
			all = append(all, c)
		}
	}
	return all
}

func partsOf(m *client.Match, family string) string {
	var parts []string
	for _, data := range attachment.Read(m.Attachments, family) {
		parts = append(parts, base64.RawURLEncoding.EncodeToString(data))
	}
	return strings.Join(parts, " ")
}
