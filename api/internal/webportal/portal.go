package webportal

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/accounts"
)

// portalPage is GET /portal, GET /portal/{tab} and GET /sign.
func (a *API) portalPage(c *gin.Context, tab string) error {
	parts, known := portalTabs[tab]
	if !known && tab != notOursTab {
		return wire.Refuse(http.StatusNotFound, "see /portal", "the portal has no such page")
	}
	if a.Hosted == nil || a.Assertions == nil {
		return refusal.ErrNoHome
	}
	s, err := a.Auth.Person(c, false)
	if err != nil {
		auth.SetCookie(c, auth.ReturnCookie, c.Request.URL.RequestURI(), accounts.LinkLifetime)
		return a.People.LogInFirst(c, err)
	}
	v := &portal.View{Origin: a.Accounts.URL(), Tab: tab, Query: c.Request.URL.Query(), Now: a.Now()}
	if v.Person, err = a.People.DescribePerson(s); err != nil {
		return err
	}
	if err := a.findChoices(c, v); err != nil {
		return err
	}
	hasNoIssuer := len(v.Choices) == 0
	isNewcomer := hasNoIssuer && !v.Query.Has("issuer")
	switch {
	case tab == "invitation", tab != "new" && hasNoIssuer && len(v.Invitations) > 0:
		return a.People.WritePage(c, http.StatusOK, "invitation.html", v)
	case tab == "sign" && isNewcomer:
		return a.People.WritePage(c, http.StatusOK, "setup.html", v)
	case tab == "new", isNewcomer:
		return a.People.WritePage(c, http.StatusOK, "new.html", v)
	}
	if err := a.chooseIssuer(c, v); err != nil {
		return err
	}
	if tab == notOursTab {
		return a.notOursPage(c, v)
	}
	for _, read := range parts {
		if err := read(a, c, v); err != nil {
			return err
		}
	}
	return a.People.WritePage(c, http.StatusOK, tab+".html", v)
}

// findChoices finds the issuers of the person's organisations.
func (a *API) findChoices(c *gin.Context, v *portal.View) error {
	for _, o := range v.Organisations {
		for _, id := range a.Organisations.IssuersOf(o.ID) {
			state, err := a.Issuers.IssuerState(c.Request.Context(), id)
			if err != nil {
				return err
			}
			v.Choices = append(v.Choices, portal.Choice{ID: id, Name: state.Record.Name, Organisation: o.ID})
		}
	}
	slices.SortStableFunc(v.Choices, func(a, b portal.Choice) int { return cmp.Compare(a.Name, b.Name) })
	return nil
}

// chooseIssuer reads the issuer that the query names, or else the first. It refuses who may not see the tab.
func (a *API) chooseIssuer(c *gin.Context, v *portal.View) (err error) {
	ctx, named := c.Request.Context(), v.Query.Get("issuer")
	at := slices.IndexFunc(v.Choices, func(i portal.Choice) bool { return named == "" || i.ID == named })
	if at < 0 {
		return wire.Refuse(http.StatusForbidden, "ask an owner to invite you",
			"the issuer belongs to none of your teams")
	}
	id := v.Choices[at].ID
	if v.Organisation, err = a.Accounts.Organisation(v.Session, v.Choices[at].Organisation); err != nil {
		return err
	}
	if v.Caller, err = a.Organisations.ActFor(ctx, v.Session, id); err != nil {
		return err
	}
	if !v.Allowed() {
		return organisation.ErrOnlyMember
	}
	if v.Hosted, err = a.Hosted.Issuer(ctx, id); err != nil {
		return err
	}
	state, err := a.Issuers.IssuerState(ctx, id)
	if err != nil {
		return err
	}
	v.Issuer = state.Describe()
	v.HasEventKeys = a.Events != nil && len(a.Events.Service.Keys(id, v.Caller.Domain)) > 0
	v.IsShop = a.Events != nil && a.Events.Service.CanWithdraw(id)
	return nil
}
