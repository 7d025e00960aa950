package web

import (
	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/pages"
)

var errNoFile = wire.BadRequest("name the file by its SHA-256", "this link points to a claim, which has no copies")

// alikePage is POST /a/{id}: the share page, with the files that look like the one whose codes the
// body has.
func (a *API) alikePage(c *gin.Context) error {
	c.Writer.Header()["Content-Security-Policy"] = wire.PublicCSP
	q, err := a.Codes.AskedCodes(c)
	if err != nil {
		return err
	}
	return a.writeShared(c, wire.PageType[0], func(s *shared, b []byte) ([]byte, error) {
		if !s.OfFile() {
			return b, errNoFile
		}
		found, err := a.Assertions.Alike(c.Request.Context(), q)
		if err != nil {
			return b, err
		}
		s.read(found)
		return pages.Append(b, s.Share)
	})
}
