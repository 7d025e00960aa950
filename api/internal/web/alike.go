package web

import (
	"slices"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/position"
)

var errNoFile = wire.BadRequest("name the file by its SHA-256", "this link points to a claim, which has no copies")

// alikePage is POST /a/{id}: the share page, with the files that look like the one whose codes the
// body has.
func (a *API) alikePage(c *gin.Context) error {
	c.Writer.Header()["Content-Security-Policy"] = wire.PublicCSP
	return a.writeAlike(c, wire.PageLanguage(c), wire.PageType[0], func(s *shared, b []byte) ([]byte, error) {
		return pages.Append(b, s.Share)
	})
}

// writeAlike is writeShared after a search for the codes in the request's body.
func (a *API) writeAlike(c *gin.Context, in language.Choice, contentType string, build builder) error {
	q, err := a.Codes.AskedCodes(c)
	if err != nil {
		return err
	}
	return a.writeShared(c, in, contentType, func(s *shared, b []byte) ([]byte, error) {
		if !s.OfFile() {
			return b, errNoFile
		}
		found, err := a.Assertions.Alike(c.Request.Context(), q)
		if err != nil {
			return b, err
		}
		noteComparisons(found, c.QueryArray("compared"))
		s.showSearch(found)
		return build(s, b)
	})
}

// noteComparisons takes over what the page's script has found with the detail codes of an earlier
// answer. Each value is the ID of one of a match's assertions, a colon and the outcome. Another
// colon and the share of the copy that was compared may follow, and then the tracks of a recording
// or the mark of a mirror image.
func noteComparisons(found *client.Similar, values []string) {
	for _, value := range values {
		mirrored := position.IsMirrored(value)
		value, tracks := position.CutTracks(value)
		id, outcome, _ := strings.Cut(value, ":")
		outcome, share, _ := strings.Cut(outcome, ":")
		for _, m := range found.All() {
			hasCodes := m.Detail != "" || len(m.Attachments) > 0
			if hasCodes && slices.ContainsFunc(m.Assertions, func(a client.Assertion) bool { return a.ID == id }) {
				m.Tracks = tracks
				m.ComparedMirrored = mirrored
				m.Compared = client.Comparison(outcome)
				m.ComparedShare, _ = strconv.ParseFloat(share, 64) // without a share, all of it counts
			}
		}
	}
}
