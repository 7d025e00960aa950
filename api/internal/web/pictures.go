package web

import (
	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/internal/format/language"
)

// qrCode is GET /a/{id}/qr.svg.
func (a *API) qrCode(c *gin.Context) error {
	return a.Wire.WriteRendered(c, wire.SVG, wire.ManyReserve, wire.NamedLanguage(c),
		func(in language.Choice) (wire.Rendering, error) {
			q, err := questionOf(c)
			if err == nil && (q.IsOfClaim() || q.IsOfAssertion()) { // a code must not lead to a missing record
				_, err = a.findShared(c, in)
			}
			if err != nil {
				return wire.Rendering{}, err
			}
			code := pages.QRCode(in.Keep(q.Link(a.Wire.Site(c).URL)))
			ofCopy := len(q.Matches) > 0 || q.Search != "" // the link then has the hash of a reader's file
			return wire.Rendering{From: code, Append: code.Append, Private: ofCopy}, nil
		})
}

// preview is GET /a/{id}/preview.png. The picture names no file, so all links with the same sentences share it.
func (a *API) preview(c *gin.Context) error {
	if err := a.Wire.Charge(c, a.Limit.Read, costlyRead-1); err != nil {
		return err
	}
	in := wire.NamedLanguage(c)
	if !pages.CanPreview(in.Language) {
		in.Language = language.English
	}
	return a.Wire.WriteRendered(c, wire.PNG, wire.ManyReserve, in, func(in language.Choice) (wire.Rendering, error) {
		s, err := a.findShared(c, in)
		if err != nil {
			return wire.Rendering{}, err
		}
		picture := s.Picture()
		return wire.Rendering{From: picture, Append: picture.Append}, nil
	})
}
