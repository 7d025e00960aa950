package historyapi

import (
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/hosted"
	"mirnode/internal/rules/personal"
)

// invite is POST /links.
func (a *API) invite(c *gin.Context) error {
	caller, err := a.Auth.CallerWhoMay(c, hosted.ScopeHistory, hosted.ActionHistory)
	if err != nil {
		return err
	}
	if err := a.Auth.ChargeWrite(c, &caller); err != nil {
		return err
	}
	person, err := a.readPerson(c, true)
	if err != nil {
		return err
	}
	link, err := a.Links.Invite(c.Request.Context(), a.Wire.ClientKey(c), &caller, person)
	if err != nil {
		return err
	}
	if link.Code == "" {
		return wire.WriteValue(c, http.StatusOK, link)
	}
	return wire.WriteValue(c, http.StatusCreated, link)
}

// showLinkStatus is GET /links/status.
func (a *API) showLinkStatus(c *gin.Context) error {
	caller, person, err := a.askedAbout(c)
	if err != nil {
		return err
	}
	link, err := a.Links.Status(c.Request.Context(), &caller, person)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, link)
}

func describeLink(s *accounts.Subject, err error) (client.Link, error) {
	if err != nil {
		return client.Link{}, err
	}
	return personal.DescribeLinks([]accounts.Subject{*s})[0], nil
}

// listLinks is GET /links.
func (a *API) listLinks(_ *gin.Context, s *accounts.Session) (any, error) {
	subjects, err := a.Accounts.Subjects(s)
	return client.Links{Links: personal.DescribeLinks(subjects)}, err
}

const codeHint = `{"code":"7QW2-M4KD-0XRA-J9TB"}`

// showOffer is POST /links/show: whose code it is.
func (a *API) showOffer(c *gin.Context, _ *accounts.Session) (any, error) {
	var code string
	if err := a.Wire.ReadMembers(c, codeHint,
		wire.Shape{{Name: "code", Required: true, Take: wire.TakeText(&code)}}); err != nil {
		return nil, err
	}
	link, err := describeLink(a.Sharing.Offer(c.Request.Context(), code))
	link.Since = time.Time{}
	return link, err
}

// acceptLink is POST /links/accept.
func (a *API) acceptLink(c *gin.Context, s *accounts.Session) (any, error) {
	code, shared := "", false
	members := wire.Shape{
		{Name: "code", Required: true, Take: wire.TakeText(&code)},
		{Name: "shared", Take: wire.TakeBool(&shared)},
	}
	if err := a.Wire.ReadMembers(c, codeHint, members); err != nil {
		return nil, err
	}
	return describeLink(a.Sharing.Accept(c.Request.Context(), s, code, shared))
}

// shareLink is PATCH /links/{linkId}.
func (a *API) shareLink(c *gin.Context, s *accounts.Session) (any, error) {
	var shared bool
	members := wire.Shape{{Name: "shared", Required: true, Take: wire.TakeBool(&shared)}}
	if err := a.Wire.ReadMembers(c, `{"shared":true}`, members); err != nil {
		return nil, err
	}
	return describeLink(a.Accounts.ShareSubject(s, c.Param("linkId"), shared))
}

// endLink is DELETE /links/{linkId}, of the person or of the partner.
func (a *API) endLink(c *gin.Context) error {
	id := c.Param("linkId")
	ended := client.Ended{ID: id}
	if c.GetHeader(auth.APIKeyHeader)+c.GetHeader(auth.IssuerHeader) == "" {
		return a.Auth.OfPerson(func(_ *gin.Context, s *accounts.Session) (any, error) {
			return ended, a.Accounts.UnlinkSubject(s, id)
		}, false)(c)
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeHistory)
	if err == nil {
		err = a.Accounts.WithdrawSubject(caller.Issuer, id)
	}
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, ended)
}
