package gather

import (
	"fmt"

	"mirnode/client"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/keypoint"
	"mirnode/protocol"
)

// Compared is the result for the detail code of one similar file.
type Compared struct {
	ArtifactHash string `json:"artifactHash"`
	AssertionID  string `json:"assertionId"`
	keypoint.Result

	// Match has the code. A successor inherits a detail code, so its assertions may lack AssertionID.
	Match *client.Match `json:"-"`
}

// compare compares a picture with its matches and candidates, and notes the outcomes in them. Once it
// has found the picture in an issuer's series, it skips that issuer's further candidates.
func (f *File) compare(hash string, found *Found) error {
	all := found.Similar.All()
	settled := map[string]bool{} // by issuer
	for i, m := range all {
		if f.picture == nil || m.Detail == "" || m.ArtifactHash == hash || len(m.Assertions) == 0 {
			continue
		}
		issuer := m.Assertions[0].Issuer.ID
		isFurther := i >= len(all)-len(found.Similar.Candidates) && m.Matched != client.MatchedKeypoints
		if isFurther && settled[issuer] {
			continue
		}
		c, err := f.compareWith(m)
		if err != nil {
			return err
		}
		m.Compared = client.Comparison(c.Comparison())
		m.ComparedShare = c.Frame.Width * c.Frame.Height
		m.ComparedMirrored = c.Mirrored
		settled[issuer] = settled[issuer] || m.Compared == client.ComparedNoDifference
		found.Compared = append(found.Compared, c)
	}
	return nil
}

// compareWith compares the picture with one match. An issuer's own mistakes are no error: a malformed
// code gives no outcome, and malformed keypoints count as none.
func (f *File) compareWith(m *client.Match) (Compared, error) {
	record, err := protocol.ParseDetailCode([]byte(m.Detail))
	if err != nil {
		return Compared{}, fmt.Errorf("%w: a detail code is malformed", client.ErrAnswer)
	}
	var signed *keypoint.Set
	if attachment, err := protocol.ParseAttachment([]byte(m.Keypoints)); err == nil {
		signed, _ = keypoint.Parse(attachment.Data)
	}
	c := Compared{ArtifactHash: m.ArtifactHash, AssertionID: record.AssertionID, Match: m}
	c.Outcome = detail.Unknown
	if code, err := detail.Parse(record.Code); err == nil {
		c.Result = f.picture.Compare(code, signed, m.Matched != client.MatchedKeypoints)
	}
	return c, nil
}
