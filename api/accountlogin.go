package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/client"
)

// mailRate is for each client: enough for the people of an office, too few to bother strangers.
var mailRate = Rate{PerSecond: 1.0 / 60, Burst: 20}

// requestLink is POST /auth/magic-link. The answer is the same whether the address has an account or
// not.
func (a *API) requestLink(c *gin.Context) error {
	email, form, err := a.readField(c, "email")
	r := accounts.LinkRequest{Email: email, Device: device(c), Requester: a.clientKey(c), Mark: readCookie(c, markCookie)}
	if err == nil && !a.Accounts.KnowsBrowser(r) { // whose network address a stranger may share
		err = a.mailBudget.spend(r.Requester, 1)
	}
	if err == nil {
		r.Nonce = nonce(c)
		err = a.Accounts.RequestLink(r)
	}
	switch {
	case form && err != nil:
		return a.logInAgain(c, email, err)
	case form:
		return a.writePageOf(c, http.StatusOK, pageSent, email)
	case err != nil:
		return err
	}
	return writeValue(c, http.StatusAccepted, map[string]any{"expiresIn": int(accounts.LinkLifetime / time.Second)})
}

// useLink is POST /auth/magic-link/consume.
func (a *API) useLink(c *gin.Context) error {
	token, form, err := a.readField(c, "token")
	var s *accounts.Session
	if err == nil {
		s, err = a.Accounts.UseLink(token, readCookie(c, browserCookie), device(c))
	}
	switch {
	case form && err != nil:
		return a.failPage(c, err)
	case err != nil:
		return err
	}
	if err := a.endReplaced(c, s); err != nil {
		return err
	}
	a.keepSession(c, s)
	if form {
		page := returnPage(c)
		if s.Confirmed.After(s.Created) {
			page = "/account#confirmed" // the page where the person came from goes on
		}
		c.Redirect(http.StatusSeeOther, page)
		return nil
	}
	return a.loggedIn(c, s)
}

// endReplaced ends the session that the browser had: its cookie gives way to that of s.
func (a *API) endReplaced(c *gin.Context, s *accounts.Session) error {
	old, err := a.Accounts.Session(readCookie(c, sessionCookie))
	if err != nil || old.ID == s.ID {
		return nil //nolint:nilerr // there was none, or it goes on
	}
	return a.Accounts.EndSession(old, old.ID)
}

// readField reads the only member of a request: JSON, or the form of a page, which wants a page as the
// answer. curl labels JSON as a form. Requests that other sites have a browser send are refused.
func (a *API) readField(c *gin.Context, name string) (value string, form bool, err error) {
	if err := a.crossOrigin.Check(c.Request); err != nil {
		return "", false, refuse(http.StatusForbidden, "open /login on this node", "another site sent this request")
	}
	if _, err := parameters(c); err != nil {
		return "", false, err
	}
	body, err := a.readBody(c, maxAccountBody)
	if err != nil {
		return "", false, err
	}
	form = strings.HasPrefix(c.GetHeader("Content-Type"), formType) &&
		!bytes.HasPrefix(bytes.TrimSpace(body), []byte("{"))
	if form {
		values, err := readForm(body)
		return values.Get(name), true, err
	}
	err = readShape(body, accountLimits, `{"`+name+`":"…"}`,
		shape{{name: name, required: true, take: takeText(&value)}})
	return value, false, err
}

func (a *API) loggedIn(c *gin.Context, s *accounts.Session) error {
	answer, err := a.showSession(c, s)
	if err != nil {
		return err
	}
	return writeValue(c, http.StatusOK, answer)
}

// requestConfirmation is POST /auth/confirm: a link by mail that confirms this session.
func (a *API) requestConfirmation(c *gin.Context, s *accounts.Session) (any, error) {
	return map[string]any{"expiresIn": int(accounts.LinkLifetime / time.Second)},
		a.Accounts.RequestConfirmation(s, nonce(c), device(c))
}

func writeCeremony(c *gin.Context, ceremony *accounts.Ceremony, err error) error {
	if err != nil {
		return err
	}
	return writeValue(c, http.StatusOK, describeCeremony(ceremony))
}

func describeCeremony(ceremony *accounts.Ceremony) any {
	return map[string]any{"ceremony": ceremony.ID, "options": ceremony.Options}
}

// beginPasskey is POST /auth/passkey/options.
func (a *API) beginPasskey(c *gin.Context) error {
	ceremony, err := a.Accounts.BeginPasskey()
	return writeCeremony(c, ceremony, err)
}

const passkeyHint = `{"ceremony":"…","credential":{…}}, with what navigator.credentials returned` //nolint:gosec // names of members

// usePasskey is POST /auth/passkey. It logs in, or confirms the session of a person who is logged in.
func (a *API) usePasskey(c *gin.Context) error {
	var ceremony string
	var credential json.RawMessage
	err := a.accountBody(c, passkeyHint, shape{
		{name: "ceremony", required: true, take: takeText(&ceremony)},
		{name: "credential", required: true, take: takeObject(&credential)},
	})
	if err != nil {
		return err
	}
	var current *accounts.Session
	if readCookie(c, sessionCookie) != "" {
		current, _ = a.session(c) // one that has ended is replaced
	}
	s, err := a.Accounts.UsePasskey(ceremony, credential, current, device(c))
	if err != nil {
		return err
	}
	a.keepSession(c, s)
	return a.loggedIn(c, s)
}

// beginNewPasskey is POST /auth/passkeys/options.
func (a *API) beginNewPasskey(_ *gin.Context, s *accounts.Session) (any, error) {
	ceremony, err := a.Accounts.BeginNewPasskey(s)
	if err != nil {
		return nil, err
	}
	return describeCeremony(ceremony), nil
}

// addPasskey is POST /auth/passkeys.
func (a *API) addPasskey(c *gin.Context, s *accounts.Session) (any, error) {
	var ceremony, name string
	var credential json.RawMessage
	err := a.accountBody(c, passkeyHint, shape{
		{name: "ceremony", required: true, take: takeText(&ceremony)},
		{name: "name", take: takeText(&name)},
		{name: "credential", required: true, take: takeObject(&credential)},
	})
	if err != nil {
		return nil, err
	}
	k, err := a.Accounts.AddPasskey(s, ceremony, name, credential)
	if err != nil {
		return nil, err
	}
	a.keepSession(c, s)
	return describePasskeys([]accounts.Passkey{*k})[0], nil
}

func describePasskeys(passkeys []accounts.Passkey) []client.Passkey {
	shown := make([]client.Passkey, len(passkeys))
	for i, k := range passkeys {
		shown[i] = client.Passkey(k)
	}
	return shown
}

func (a *API) listPasskeys(_ *gin.Context, s *accounts.Session) (any, error) {
	all, err := a.Accounts.Passkeys(s)
	return map[string]any{"passkeys": describePasskeys(all)}, err
}

func (a *API) removePasskey(c *gin.Context, s *accounts.Session) (any, error) {
	id := c.Param("passkeyId")
	return map[string]string{"removed": id}, a.Accounts.RemovePasskey(s, id)
}

// askAsClient is POST /auth/device: the device authorization request of RFC 8628, a form.
func (a *API) askAsClient(c *gin.Context) error {
	form, err := a.oauthForm(c)
	if form == nil {
		return err
	}
	var scopes []accounts.Scope
	for _, s := range strings.Fields(form.Get("scope")) {
		if scopes = append(scopes, accounts.Scope(s)); !slices.Contains(accounts.Scopes, accounts.Scope(s)) {
			return oauthError(c, "invalid_scope", fmt.Sprintf("the scopes are %q", accounts.Scopes))
		}
	}
	codes, err := a.Accounts.AskAsClient(form.Get("client_id"), scopes)
	if refused, ok := errors.AsType[*accounts.Refusal](err); ok && refused.Kind == accounts.Invalid {
		return oauthError(c, "invalid_request", refused.Message)
	}
	if err != nil {
		return err
	}
	return writeValue(c, http.StatusOK, map[string]any{
		"device_code": codes.Device, "user_code": codes.User, "verification_uri": a.Accounts.URL() + "/account",
		"expires_in": int(accounts.ClientLifetime / time.Second), "interval": int(accounts.PollInterval / time.Second),
	})
}

// oauthError answers with an error of OAuth 2.0 (RFC 6749 section 5.2).
func oauthError(c *gin.Context, code, hint string) error {
	return writeValue(c, http.StatusBadRequest, map[string]string{"error": code, "hint": hint})
}

// clientHints tell people what the errors of RFC 8628 mean.
var clientHints = map[accounts.ClientState]string{
	accounts.ClientPending: "ask again in a while: the person has not decided yet",
	accounts.ClientTooFast: "wait longer between two questions",
	accounts.ClientDenied:  "the person denied it",
	accounts.ClientExpired: "begin anew: the codes are good for ten minutes, and for one token",
}

const deviceGrant = "urn:ietf:params:oauth:grant-type:device_code"

// clientToken is POST /auth/token: the device access token request of RFC 8628, a form.
func (a *API) clientToken(c *gin.Context) error {
	form, err := a.oauthForm(c)
	if form == nil {
		return err
	}
	if form.Get("grant_type") != deviceGrant {
		return oauthError(c, "unsupported_grant_type", "send "+deviceGrant)
	}
	if form.Get("device_code") == "" {
		return oauthError(c, "invalid_request", "send device_code, as POST /auth/device returned it")
	}
	token, state := a.Accounts.ClientToken(form.Get("device_code"))
	if state != "" {
		return oauthError(c, string(state), clientHints[state])
	}
	return writeValue(c, http.StatusOK, map[string]any{
		"access_token": token, "token_type": "Bearer", "expires_in": int(accounts.IdleLifetime / time.Second),
	})
}

// showClient is POST /auth/device/show: which program shows a code.
func (a *API) showClient(c *gin.Context, s *accounts.Session) (any, error) {
	var code string
	if err := a.accountBody(c, `{"code":"WDJB-MJHT"}`,
		shape{{name: "code", required: true, take: takeText(&code)}}); err != nil {
		return nil, err
	}
	program, err := a.Accounts.ClientOf(s, code)
	if err != nil {
		return nil, err
	}
	return map[string]any{"name": program.Name, "scopes": program.Scopes}, nil
}

// decideClient is POST /auth/device/decide.
func (a *API) decideClient(c *gin.Context, s *accounts.Session) (any, error) {
	var code string
	var allow bool
	err := a.accountBody(c, `{"code":"WDJB-MJHT","allow":true}`, shape{
		{name: "code", required: true, take: takeText(&code)}, {name: "allow", required: true, take: takeBool(&allow)},
	})
	if err != nil {
		return nil, err
	}
	return map[string]bool{"allowed": allow}, a.Accounts.DecideClient(s, code, allow)
}

const formType = "application/x-www-form-urlencoded"

func readForm(body []byte) (url.Values, error) {
	values, err := url.ParseQuery(string(body))
	if err != nil {
		return nil, badRequest("send "+formType, "the form cannot be read")
	}
	return values, nil
}

// oauthForm reads a request of RFC 8628. Without a form it has answered, or returns why not.
func (a *API) oauthForm(c *gin.Context) (url.Values, error) {
	body, err := a.readBody(c, maxAccountBody)
	if err != nil {
		return nil, err
	}
	form, err := readForm(body)
	if err != nil || bytes.HasPrefix(bytes.TrimSpace(body), []byte("{")) {
		return nil, oauthError(c, "invalid_request", "send a form: "+formType)
	}
	return form, nil
}
