package words

import (
	"encoding/base64"

	"mirnode/client"
	"mirnode/protocol"
)

// Comparable is a statement whose picture the reader's device should compare with its copy.
type Comparable struct {
	ID        string `json:"id"`                 // of the statement
	Issuer    string `json:"issuer"`             // its ID
	Detail    string `json:"detail"`             // the detail code, in base64url
	Keypoints string `json:"keypoints,omitzero"` // in base64url
	// Role is "" for a match. For a candidate, which counts only after the comparison, it is "further" if
	// the content codes are similar, and "sharing" if only keypoints have found it.
	Role string `json:"role,omitzero"`
}

// Comparables returns the statements about other pictures that have a detail code, unless the reader has
// already reported its comparisons. The matches come first.
func (r *Reading) Comparables() (all []Comparable) {
	if r == nil || r.from.Answer == nil || r.from.Linked {
		return nil
	}
	similar := r.from.Evidence.Similar
	for i, m := range similar.All() {
		if m.Compared != "" {
			return nil
		}
		c := Comparable{Detail: detailOf(m)}
		if c.Detail == "" || m.ArtifactHash == r.from.Hash {
			continue
		}
		if record, err := protocol.ParseAttachment([]byte(m.Keypoints)); err == nil {
			c.Keypoints = base64.RawURLEncoding.EncodeToString(record.Data)
		}
		switch {
		case m.Matched == client.MatchedKeypoints:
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
