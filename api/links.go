package api

import (
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/hosted"
	"mirnode/protocol"
)

// linkRoutes adds the routes by which people link a partner's subject to their account.
func (a *API) linkRoutes(engine *gin.Engine) {
	for _, path := range []string{"/links", "/partners/link/invite", "/partners/link/code"} {
		a.write(engine, http.MethodPost, path, a.withAccounts(a.invite))
	}
	for _, path := range []string{"/links/status", "/partners/link/status"} {
		a.get(engine, path, a.readBudget, a.withAccounts(a.showLinkStatus))
	}
	add := func(method, path string, h handlerFunc) {
		engine.Handle(method, path, a.limited(a.logInBudget), within(a.work.Deadline), a.handle(a.withAccounts(h)))
	}
	add(http.MethodGet, "/links", a.ofPerson(a.listLinks, false))
	add(http.MethodPost, "/links/show", a.ofPerson(a.showOffer, false))
	add(http.MethodPost, "/links/accept", a.ofPerson(a.acceptLink, false))
	add(http.MethodPatch, "/links/:linkId", a.ofPerson(a.shareLink, false))
	add(http.MethodDelete, "/links/:linkId", a.endLink)
}

// invite is POST /links.
func (a *API) invite(c *gin.Context) error {
	caller, err := a.callerFor(c, hosted.ScopeHistory)
	if err == nil {
		err = a.Hosted.May(caller.Issuer, hosted.ActionHistory)
	}
	if err == nil {
		err = a.chargeWrite(c, &caller)
	}
	if err != nil {
		return err
	}
	link, err := a.signedLink(c, &caller)
	if err == nil {
		err = a.Queries.CheckLink(c.Request.Context(), link, a.Domain)
	}
	if err != nil {
		return err
	}
	code, err := a.Accounts.OfferSubject(accounts.Subject{
		Domain: link.Domain, Subject: link.Subject, Issuer: caller.Issuer, Name: caller.Name,
		Signed:  string(link.Raw()),
		Expires: link.Expires,
	})
	if err != nil {
		return err
	}
	if code == "" {
		return a.writeLinkStatus(c, &caller, link.Subject)
	}
	return writeValue(c, http.StatusCreated, client.LinkStatus{
		Subject: link.Subject, Code: code, URL: a.Accounts.URL() + "/account#links-title",
		Expires: a.Now().Add(accounts.OfferLifetime),
	})
}

// signedLink returns the link of a request: the partner's own, or one by the key that signs its events.
func (a *API) signedLink(c *gin.Context, caller *hosted.Caller) (*protocol.Link, error) {
	p, err := a.readPerson(c, true)
	switch {
	case err != nil:
		return nil, err
	case a.Queries == nil:
		return nil, errNoAudit
	case caller.Domain == "":
		return nil, refuse(http.StatusForbidden, "prove that it is yours: POST /issuers/"+caller.Issuer+"/domain",
			"the issuer has no verified domain, and links are for the subjects of that")
	case p.Link != "" && p.Subject+p.User != "":
		return nil, badRequest("send the link alone", "the link names the subject")
	case p.Link != "":
		link, err := protocol.ParseLink([]byte(p.Link))
		if err == nil && link.Domain != caller.Domain {
			err = badRequest("sign it for "+caller.Domain, "the link is of %s, which the issuer has not verified",
				link.Domain)
		}
		return link, err
	case len(a.Events.Keys(caller.Issuer, caller.Domain)) == 0:
		return nil, badRequest("sign the link with your own key: mir link invite --key FILE --domain DOMAIN --subject SUBJECT",
			"this node has no key of %s to sign the link with", caller.Domain)
	}
	signer, err := a.eventSigner(c, caller.Issuer, caller.Domain) // it makes the subject secret final
	if err != nil {
		return nil, err
	}
	subject, err := a.subjectOf(caller, p)
	if err != nil {
		return nil, err
	}
	now := a.Now()
	return signer.SignLink(protocol.LinkDraft{
		Domain: caller.Domain, Subject: subject, Node: a.Domain, Network: a.Origin.Network, Issued: now,
		Expires: now.Add(protocol.MaxLinkLife),
	}, signer.key)
}

// showLinkStatus is GET /links/status.
func (a *API) showLinkStatus(c *gin.Context) error {
	caller, subject, err := a.askedAbout(c)
	if err != nil {
		return err
	}
	return a.writeLinkStatus(c, &caller, subject)
}

func (a *API) writeLinkStatus(c *gin.Context, caller *hosted.Caller, subject string) error {
	linked, err := a.Accounts.LinkedSubjects(caller.Issuer, subject)
	if err != nil {
		return err
	}
	status := client.LinkStatus{Subject: subject, Linked: len(linked) > 0}
	if status.Linked {
		status.ID, status.RenewBy = linked[0].ID, linked[0].Expires
	}
	return writeValue(c, http.StatusOK, status)
}

func describeLinks(subjects []accounts.Subject) (links []client.Link) {
	for _, s := range subjects {
		links = append(links, client.Link{
			ID: s.ID, Domain: s.Domain, Name: s.Name, Subject: s.Subject, Shared: s.Shared, Since: s.Since,
			RenewBy: s.Expires,
		})
	}
	return links
}

func describeLink(s *accounts.Subject, err error) (client.Link, error) {
	if err != nil {
		return client.Link{}, err
	}
	return describeLinks([]accounts.Subject{*s})[0], nil
}

// listLinks is GET /links.
func (a *API) listLinks(_ *gin.Context, s *accounts.Session) (any, error) {
	subjects, err := a.Accounts.Subjects(s)
	return map[string]any{"links": describeLinks(subjects)}, err
}

const codeHint = `{"code":"7QW2-M4KD-0XRA-J9TB"}`

// showOffer is POST /links/show: whose code it is.
func (a *API) showOffer(c *gin.Context, _ *accounts.Session) (any, error) {
	var code string
	if err := a.accountBody(c, codeHint, shape{{name: "code", required: true, take: takeText(&code)}}); err != nil {
		return nil, err
	}
	link, err := describeLink(a.Accounts.Offer(code))
	link.Since = time.Time{}
	return link, err
}

// acceptLink is POST /links/accept.
func (a *API) acceptLink(c *gin.Context, s *accounts.Session) (any, error) {
	code, shared := "", false
	members := shape{{name: "code", required: true, take: takeText(&code)}, {name: "shared", take: takeBool(&shared)}}
	if err := a.accountBody(c, codeHint, members); err != nil {
		return nil, err
	}
	return describeLink(a.Accounts.AcceptSubject(s, code, shared))
}

// shareLink is PATCH /links/{linkId}.
func (a *API) shareLink(c *gin.Context, s *accounts.Session) (any, error) {
	var shared bool
	members := shape{{name: "shared", required: true, take: takeBool(&shared)}}
	if err := a.accountBody(c, `{"shared":true}`, members); err != nil {
		return nil, err
	}
	return describeLink(a.Accounts.ShareSubject(s, c.Param("linkId"), shared))
}

// endLink is DELETE /links/{linkId}, of the person or of the partner.
func (a *API) endLink(c *gin.Context) error {
	id := c.Param("linkId")
	ended := map[string]string{"ended": id}
	if c.GetHeader(apiKeyHeader)+c.GetHeader(issuerHeader) == "" {
		return a.ofPerson(func(_ *gin.Context, s *accounts.Session) (any, error) {
			return ended, a.Accounts.UnlinkSubject(s, id)
		}, false)(c)
	}
	caller, err := a.callerFor(c, hosted.ScopeHistory)
	if err == nil {
		err = a.Accounts.WithdrawSubject(caller.Issuer, id)
	}
	if err != nil {
		return err
	}
	return writeValue(c, http.StatusOK, ended)
}
