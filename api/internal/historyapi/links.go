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
	"mirnode/protocol"
)

// invite is POST /links.
func (a *API) invite(c *gin.Context) error {
	caller, err := a.Auth.CallerFor(c, hosted.ScopeHistory)
	if err == nil {
		err = a.Partners.May(caller.Issuer, hosted.ActionHistory)
	}
	if err == nil {
		err = a.Auth.ChargeWrite(c, &caller)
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
	return wire.WriteValue(c, http.StatusCreated, client.LinkStatus{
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
		return nil, wire.ErrNoAudit
	case caller.Domain == "":
		return nil, wire.Refuse(http.StatusForbidden, "prove that it is yours: POST /issuers/"+caller.Issuer+"/domain",
			"the issuer has no verified domain, and links are for the subjects of that")
	case p.Link != "" && p.Subject+p.User != "":
		return nil, wire.BadRequest("send the link alone", "the link names the subject")
	case p.Link != "":
		link, err := protocol.ParseLink([]byte(p.Link))
		if err == nil && link.Domain != caller.Domain {
			err = wire.BadRequest("sign it for "+caller.Domain, "the link is of %s, which the issuer has not verified",
				link.Domain)
		}
		return link, err
	case len(a.Events.Keys(caller.Issuer, caller.Domain)) == 0:
		return nil, wire.BadRequest(
			"sign the link with your own key: mir link invite --key FILE --domain DOMAIN --subject SUBJECT",
			"this node has no key of %s to sign the link with", caller.Domain)
	}
	signer, err := a.Signers.EventSigner(c, caller.Issuer, caller.Domain) // it makes the subject secret final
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
	}, signer.Key)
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
	return wire.WriteValue(c, http.StatusOK, status)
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
	return client.Links{Links: describeLinks(subjects)}, err
}

const codeHint = `{"code":"7QW2-M4KD-0XRA-J9TB"}`

// showOffer is POST /links/show: whose code it is.
func (a *API) showOffer(c *gin.Context, _ *accounts.Session) (any, error) {
	var code string
	if err := a.Wire.ReadMembers(c, codeHint,
		wire.Shape{{Name: "code", Required: true, Take: wire.TakeText(&code)}}); err != nil {
		return nil, err
	}
	link, err := describeLink(a.Accounts.Offer(code))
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
	return describeLink(a.Accounts.AcceptSubject(s, code, shared))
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
