package feedapi

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/hosted"
)

// feedHandler answers a request about an issuer's feed with a value for JSON.
type feedHandler func(c *gin.Context, caller *hosted.Caller) (any, error)

// feedCaller returns the issuer of a request. Who may manage it could have all events sent to a webhook,
// and so may read them too.
func (a *API) feedCaller(c *gin.Context, scope hosted.Scope) (hosted.Caller, error) {
	caller, err := a.Auth.CallerConfirming(c, scope == hosted.ScopeManage && !wire.Reads(c.Request.Method))
	if err != nil {
		return caller, err
	}
	if a.Feed == nil {
		return caller, refusal.ErrNoHome
	}
	if err := caller.NeedAny(scope, hosted.ScopeManage); err != nil {
		return caller, a.Auth.ChargeRefused(c, err)
	}
	return caller, nil
}

func (a *API) ofFeed(status int, scope hosted.Scope, h feedHandler) wire.Handler {
	return func(c *gin.Context) error {
		if _, err := wire.Parameters(c); err != nil {
			return err
		}
		caller, err := a.feedCaller(c, scope)
		if err == nil && c.Request.Method == http.MethodPost {
			err = a.Auth.ChargeWrite(c, &caller)
		}
		if err != nil {
			return err
		}
		answer, err := h(c, &caller)
		if err != nil {
			return err
		}
		return wire.WriteValue(c, status, answer)
	}
}

// feedReader returns the reader that a request asks for. Without a cursor it begins with the events to
// come if fromNow is set, and else with the first that is kept.
func (a *API) feedReader(c *gin.Context, fromNow bool) (*feed.Reader, *hosted.Caller, error) {
	values, err := wire.Parameters(c, "cursor", "types", "subject", "alerts")
	if err != nil {
		return nil, nil, err
	}
	caller, err := a.feedCaller(c, hosted.ScopeAudit)
	if err != nil {
		return nil, nil, err
	}
	filter := feed.Filter{Alerts: values.Get("alerts") == "true"}
	if values.Has("types") {
		filter.Types = strings.Split(values.Get("types"), ",")
	}
	if values.Has("subject") {
		filter.Subject, err = wire.SubjectParameter(values.Get("subject"))
	}
	// A browser that connects again keeps the URL, and says in the header how far it came.
	text := cmp.Or(c.GetHeader("Last-Event-Id"), values.Get("cursor"))
	cursor, wrong := wire.CursorNumber(cmp.Or(text, "0"))
	if text == "" && fromNow {
		cursor = a.Feed.End()
	}
	return a.Feed.Reader(caller.Issuer, cursor, filter), &caller,
		cmp.Or(err, wrong, a.Feed.CheckCursor(cursor), filter.Check(), values.OneOf("alerts", "true", "false"))
}

// streamFeed is GET /feed: Server-Sent Events.
func (a *API) streamFeed(c *gin.Context) error {
	reader, caller, err := a.feedReader(c, true)
	if err != nil {
		return err
	}
	s, err := a.Auth.OpenStream(c, caller.Payer, "text/event-stream")
	if err != nil {
		return err
	}
	defer s.Close()
	// A message without data only moves the cursor, so that a client misses nothing before its first event.
	sent := reader.Cursor
	for open := s.Send(fmt.Appendf(nil, "retry: 1000\nid: %d\n\n", sent)); open && s.Await(reader.Ready(), ":\n\n"); {
		events, err := reader.Read(s.Ctx)
		if err != nil {
			return err
		}
		// This comes after the reading, so that nothing is sent that happened after access ended.
		if !a.mayStillRead(c, caller) {
			return nil
		}
		var piece []byte
		for _, e := range events {
			piece, sent = fmt.Appendf(piece, "id: %s\ndata: %s\n\n", e.ID, e.JSON), e.Cursor
		}
		if sent != reader.Cursor {
			piece, sent = fmt.Appendf(piece, "id: %d\n\n", reader.Cursor), reader.Cursor
		}
		open = len(piece) == 0 || s.Send(piece)
	}
	return nil
}

// mayStillRead reports whether the request of an open stream would be admitted again, for the same payer.
func (a *API) mayStillRead(c *gin.Context, admitted *hosted.Caller) bool {
	caller, err := a.feedCaller(c, hosted.ScopeAudit)
	return err == nil && caller.Payer == admitted.Payer
}

// pageFeed is GET /feed/events.
func (a *API) pageFeed(c *gin.Context) error {
	reader, _, err := a.feedReader(c, false)
	if err != nil {
		return err
	}
	page, err := reader.Page(c.Request.Context())
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, page)
}

var errNoAlerts = refusal.New(refusal.NotFound, "name a node that has a domain",
	"a mirror keeps no alerts, nor does any other node without a domain")

// pageAlerts is GET /issuers/{issuerId}/alerts, which anybody may read.
func (a *API) pageAlerts(c *gin.Context) error {
	issuer, err := wire.IssuerParameter(c)
	if err != nil {
		return err
	}
	values, err := wire.Parameters(c, "cursor")
	if err != nil {
		return err
	}
	if a.Feed == nil {
		return errNoAlerts
	}
	cursor := a.Feed.End()
	if text := values.Get("cursor"); text != "now" {
		cursor, err = wire.CursorNumber(cmp.Or(text, "0"))
	}
	if err := cmp.Or(err, a.Feed.CheckCursor(cursor)); err != nil {
		return err
	}
	page, err := a.Feed.PublicPage(c.Request.Context(), issuer, cursor)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, page)
}

func (a *API) watchedKeys(_ *gin.Context, caller *hosted.Caller) (any, error) {
	return a.Feed.Keys(caller.Issuer), nil
}

func (a *API) testFeed(c *gin.Context, caller *hosted.Caller) (any, error) {
	if err := a.Wire.NoBody(c); err != nil {
		return nil, err
	}
	return a.Feed.Test(caller.Issuer)
}

func (a *API) acknowledge(c *gin.Context, caller *hosted.Caller) (any, error) {
	var fingerprint string
	err := a.Wire.ReadMembers(c, `{"fingerprint":"…"}`,
		wire.Shape{{Name: "fingerprint", Required: true, Take: wire.TakeText(&fingerprint)}})
	if err != nil {
		return nil, err
	}
	fingerprint = strings.ToLower(fingerprint)
	if _, ok := wire.ParseHash(fingerprint); !ok {
		return nil, wire.BadRequest("a fingerprint is 64 hex digits, as shown in the alert",
			"this is not the fingerprint of a key")
	}
	if _, err := a.Domains.Domain(c.Request.Context(), caller.Issuer); err != nil {
		return nil, err
	}
	auth.RowOf(c).Target = fingerprint
	err = a.Feed.Acknowledge(c.Request.Context(), caller.Issuer, fingerprint)
	return a.Feed.Keys(caller.Issuer), err
}

func (a *API) listWebhooks(_ *gin.Context, caller *hosted.Caller) (any, error) {
	all, err := a.Feed.Webhooks(caller.Issuer)
	return client.Webhooks{Webhooks: all}, err
}

func (a *API) addWebhook(c *gin.Context, caller *hosted.Caller) (any, error) {
	var address string
	var filter feed.Filter
	err := a.Wire.ReadMembers(c, `{"url":"https://shop.example/hooks/mir"}`, wire.Shape{
		{Name: "url", Required: true, Take: wire.TakeText(&address)},
		{Name: "types", Take: wire.TakeTexts(&filter.Types, 16)},
		{Name: "alerts", Take: wire.TakeBool(&filter.Alerts)},
	})
	if err != nil {
		return nil, err
	}
	made, err := a.Feed.AddWebhook(c.Request.Context(), caller.Issuer, caller.Account, address, filter)
	if err == nil {
		auth.RowOf(c).Target = made.ID
	}
	return made, err
}

func (a *API) removeWebhook(c *gin.Context, caller *hosted.Caller) (any, error) {
	id := c.Param("webhookId")
	return client.Removed{ID: id}, a.Feed.RemoveWebhook(caller.Issuer, id)
}

func (a *API) enableWebhook(c *gin.Context, caller *hosted.Caller) (any, error) {
	if err := a.Wire.NoBody(c); err != nil {
		return nil, err
	}
	return a.Feed.EnableWebhook(c.Request.Context(), caller.Issuer, c.Param("webhookId"))
}
