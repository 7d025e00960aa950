package historyapi

import (
	"net/http"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/rules/personal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
)

// invite is POST /links.
func (a *API) invite(c *gin.Context) error {
	caller, err := a.Auth.CallerWhoMay(c, hosted.ScopeHistory, hosted.ActionHistory)
	if err != nil {
		return err
	}
	if err := a.Limit.Invitation.Charge(c.Writer.Header(), lookalike.Registrable(caller.Domain), 1); err != nil {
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
	if link.Linked {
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

// listPartnerLinks is GET /partners/links.
func (a *API) listPartnerLinks(c *gin.Context) error {
	caller, err := a.Auth.CallerFor(c, hosted.ScopeHistory)
	if err != nil {
		return err
	}
	values, err := wire.Parameters(c, "limit", "cursor")
	if err != nil {
		return err
	}
	limit, err := wire.PageSize(values)
	if err != nil {
		return err
	}
	page, err := a.Links.List(&caller, values.Get("cursor"), limit)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, page)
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
	var code string
	var consent accounts.Consent
	members := wire.Shape{
		{Name: "code", Required: true, Take: wire.TakeText(&code)},
		{Name: "shared", Take: wire.TakeBool(&consent.Shared)},
		{Name: "summary", Take: wire.TakeBool(&consent.Summary)},
	}
	if err := a.Wire.ReadMembers(c, codeHint, members); err != nil {
		return nil, err
	}
	return describeLink(a.Sharing.Accept(c.Request.Context(), s, code, consent))
}

// shareLink is PATCH /links/{linkId}.
func (a *API) shareLink(c *gin.Context, s *accounts.Session) (any, error) {
	var shared bool
	var summary *bool // stays nil if the request leaves that choice as it is
	members := wire.Shape{
		{Name: "shared", Required: true, Take: wire.TakeBool(&shared)},
		{Name: "summary", Take: func(v strictjson.Value, where string) error {
			summary = new(bool)
			return wire.TakeBool(summary)(v, where)
		}},
	}
	if err := a.Wire.ReadMembers(c, `{"shared":true}`, members); err != nil {
		return nil, err
	}
	links, err := a.Accounts.Subjects(s)
	if err != nil {
		return nil, err
	}
	sharesLess := func(link accounts.Subject) bool {
		becomesSummary := summary != nil && *summary && !link.Summary
		return link.ID == c.Param("linkId") && link.Shared && (!shared || becomesSummary)
	}
	if err := a.Auth.AdmitEnding(c, slices.ContainsFunc(links, sharesLess)); err != nil {
		return nil, err
	}
	return describeLink(a.Accounts.ChangeConsent(s, c.Param("linkId"), shared, summary))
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
