package webdirectory

import (
	"context"
	"strings"
	"unicode/utf8"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/internal/serving/rules/directory"
	"mirnode/internal/serving/services/audit"
	"mirnode/protocol"
)

var atomType = []string{"application/atom+xml; charset=utf-8"}

// viewOf parses which list of an issuer or a domain a request asks for.
func viewOf(c *gin.Context) (directory.View, error) {
	show := c.Query("show")
	view := directory.View{Denials: show == pages.ShowDenials, Others: show == pages.ShowOthers}
	if view.Cursor = c.Query("cursor"); view.Overview() && show+view.Cursor != "" {
		return view, errNoSuchPage
	}
	return view, nil
}

// IssuerPage is GET /issuers/{issuerId} for a browser.
func (a *API) IssuerPage(c *gin.Context) error {
	id, err := wire.IssuerParameter(c)
	if err != nil {
		return err
	}
	view, err := viewOf(c)
	if err != nil {
		return err
	}
	return a.show(c, func(ctx context.Context, site pages.Site) (pages.Page, error) {
		issuer, err := a.Directory.Issuer(ctx, id, view)
		if err != nil {
			return nil, err
		}
		return pages.NewIssuer(site, issuer, view), nil
	})
}

// namedPage is GET /issuers.
func (a *API) namedPage(c *gin.Context) error {
	name := strings.TrimSpace(c.Query("name"))
	if name == "" || !utf8.ValidString(name) || utf8.RuneCountInString(name) > protocol.MaxIssuerName {
		return wire.BadRequest("add the issuer's name, as in /issuers?name=The+Daily+Herald",
			"this link needs a name of up to %d characters", protocol.MaxIssuerName)
	}
	from, err := offsetOf(c)
	if err != nil {
		return err
	}
	return a.show(c, func(ctx context.Context, site pages.Site) (pages.Page, error) {
		found, err := a.Directory.Named(ctx, name, from)
		return pages.Named{Site: site, Sought: name, Found: found}, err
	})
}

// domainPage is GET /domains/{domain}.
func (a *API) domainPage(c *gin.Context) error {
	name, err := wire.DomainOf(c.Param("domain"))
	if err != nil {
		return err
	}
	view, err := viewOf(c)
	if err != nil {
		return err
	}
	return a.show(c, func(ctx context.Context, site pages.Site) (pages.Page, error) {
		domain, err := a.Directory.Domain(ctx, name, view)
		if err != nil {
			return nil, err
		}
		return pages.NewDomain(site, domain, view), nil
	})
}

// domainFeed is GET /domains/{domain}/feed.atom.
func (a *API) domainFeed(c *gin.Context) error {
	name, err := wire.DomainOf(c.Param("domain"))
	if err != nil {
		return err
	}
	view := directory.View{Denials: true, Others: c.Query("show") != pages.ShowDenials}
	return a.Wire.WritePage(c, atomType, wire.FoundReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		domain, err := a.Directory.Domain(ctx, name, view)
		if err != nil {
			return b, err
		}
		return pages.NewDomain(a.Wire.Site(c), domain, view).AppendFeed(b)
	})
}

// ClaimsPage is GET /claims for a browser.
func (a *API) ClaimsPage(c *gin.Context) error {
	query, reader, err := a.Claims.AskedClaims(c)
	if err != nil {
		return err
	}
	auth.NoteSubject(c, query.Subject, audit.AnswerRefused)
	found, err := a.Directory.Claims(c.Request.Context(), reader, query)
	if err != nil {
		return err
	}
	if len(found.Claims) == 0 {
		auth.NoteSubject(c, query.Subject, audit.AnswerNothing)
	} else {
		auth.NoteSubject(c, query.Subject, audit.AnswerClaims)
	}
	return a.show(c, func(_ context.Context, site pages.Site) (pages.Page, error) {
		return pages.Claims{Site: site, Found: found, Filter: pages.ClaimFilter{
			Subject: query.Subject, Domain: query.Domain, Type: query.Type, After: query.After, Before: query.Before,
		}, Continued: query.Cursor != ""}, nil
	})
}
