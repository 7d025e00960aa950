package assertions

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"mirnode/client"
	"mirnode/internal/media/likeness"
	"mirnode/iscc"
	"mirnode/protocol"
)

// compare says how the signed codes of a record match a query. The index only suggests records, so
// whatever an answer states is worked out here, from what the issuer signed.
func compare(q *iscc.Query, signed *protocol.ContentCodePayload) (m client.Match, matches bool) {
	asked := q.Views
	switch {
	case signed.Further == nil:
		m.Matched = client.MatchedWhole
		if q.Whole.Bits > 0 {
			asked = slices.Concat([]iscc.Code{q.Whole}, q.Views)
		}
	case len(signed.Further.Crops) > 0:
		m.Matched = client.MatchedCrop
	case len(q.Frames) == 0:
		m.Matched = client.MatchedFrame
	default:
		asked, m.Matched = q.Frames, client.MatchedFrames
		if m.Frames = likeness.Agreeing(q.Frames, signed.Further.Frames); m.Frames == 0 {
			return m, false
		}
	}
	var nearestTo, nearest iscc.Code
	for _, code := range signed.Codes() {
		for _, one := range asked {
			if one.Similar(code) && (!matches || one.Distance(code) < m.Distance) {
				nearestTo, nearest, m.Distance, matches = one, code, one.Distance(code), true
			}
		}
	}
	m.ArtifactHash, m.Code = hex.EncodeToString(signed.Artifact[:]), nearest.String()
	grade, seconds := likeness.GradeOf(q, signed.Codes())
	m.Grade, m.SharedSeconds = client.Grade(grade), seconds
	if nearestTo != q.First() {
		m.NearestTo = nearestTo.String()
	}
	return m, matches
}

// nameOfQuery returns the text that ties a cursor to its query.
func nameOfQuery(q *iscc.Query) string {
	if len(q.Views)+len(q.Frames) == 0 {
		return q.Whole.String()
	}
	return fmt.Sprintf("%s %x", q.Whole, sha256.Sum256(fmt.Append(nil, q.Views, q.Frames, q.Timeline, q.Seconds)))
}
