package webportal

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/accounts"
)

// Routes returns the pages of the portal.
func (a *API) Routes() []wire.Route {
	// page shows the tab that the path names, or else the usual one.
	page := func(usual string) wire.Handler {
		return a.Wire.ForPeople(a.Auth.WithAccounts(func(c *gin.Context) error {
			err := a.portalPage(c, cmp.Or(c.Param("tab"), usual))
			if errors.Is(err, accounts.ErrSoldDomain) {
				c.Redirect(http.StatusSeeOther, "/account/domain")
				return nil
			}
			return err
		}))
	}
	return wire.Group(wire.Route{
		Pays: budget.RowOnly, Budget: a.Limit.LogIn, Deadline: a.Limit.Work.Deadline,
	}, []wire.Route{
		{Pattern: "GET /portal", Handle: page("overview")},
		{Pattern: "GET /portal/:tab", Handle: page("overview")},
		{Pattern: "GET /portal/dns", Handle: a.Wire.ForPeople(a.Auth.WithAccounts(a.recordsPage))},
		{Pattern: "GET /sign", Handle: page("sign")},
		{Pattern: "GET /sign/preview", Handle: a.Auth.WithAccounts(a.previewPage), Budget: a.Limit.Read},
	})
}
