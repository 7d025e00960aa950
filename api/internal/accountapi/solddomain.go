package accountapi

import (
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/rules/solddomain"
	"mirnode/pages/portal"
)

// soldDomainView is what the page about domains with a new owner shows.
type soldDomainView struct {
	portal.Person
	Signs []solddomain.Sign
	Back  *solddomain.Sign // the first that can be confirmed, or nil
	Now   time.Time
}

// soldDomainPage is GET /account/domain.
func (a *API) soldDomainPage(c *gin.Context) error {
	s, err := a.Auth.Person(c, false)
	if err != nil {
		return a.LogInFirst(c, err)
	}
	view := soldDomainView{Now: a.SoldDomains.Now()}
	if view.Person, err = a.DescribePerson(s); err != nil {
		return a.failPage(c, err)
	}
	if view.Signs, err = a.SoldDomains.Signs(c.Request.Context(), s); err != nil {
		return a.failPage(c, err)
	}
	for i := range view.Signs {
		if view.Signs[i].Issuer != "" {
			view.Back = &view.Signs[i]
			break
		}
	}
	return a.WritePage(c, http.StatusOK, "solddomain.html", view)
}

// confirmDomain is POST /auth/domain-back.
func (a *API) confirmDomain(c *gin.Context, s *accounts.Session) (any, error) {
	const hint = `{"issuerId":"…"}, optionally with "keyFingerprint", "time" and "signature"`
	var confirmation solddomain.Confirmation
	err := a.Wire.ReadMembers(c, hint, wire.Shape{
		{Name: "issuerId", Required: true, Take: wire.TakeText(&confirmation.Issuer)},
		{Name: "keyFingerprint", Take: wire.TakeText(&confirmation.Fingerprint)},
		{Name: "time", Take: wire.TakeTime(&confirmation.Time)},
		{Name: "signature", Take: wire.TakeText(&confirmation.Signature)},
	})
	if err != nil {
		return nil, err
	}
	cleared, err := a.SoldDomains.Confirm(c.Request.Context(), s, confirmation)
	if err != nil {
		return nil, err
	}
	auth.RowOf(c).Organisation = cleared.Team.ID
	return client.DomainBack{Domain: cleared.Domain}, nil
}
