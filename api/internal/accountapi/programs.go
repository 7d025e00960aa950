package accountapi

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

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
	if refused := wire.RefusalOf(err); refused != nil && refused.Status == http.StatusBadRequest {
		return oauthError(c, "invalid_request", refused.Message)
	}
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, client.DeviceCodes{
		DeviceCode: codes.Device, UserCode: codes.User, VerificationURI: a.Accounts.URL() + "/account",
		ExpiresInSeconds: int(accounts.ClientLifetime / time.Second),
		IntervalSeconds:  int(accounts.PollInterval / time.Second),
	})
}

// oauthError answers with an error of OAuth 2.0 (RFC 6749 section 5.2).
func oauthError(c *gin.Context, code, hint string) error {
	return wire.WriteValue(c, http.StatusBadRequest, client.OAuthError{Code: code, Hint: hint})
}

// clientHints tell people what the errors of RFC 8628 mean.
var clientHints = map[accounts.ClientState]string{
	accounts.ClientPending: "the person has not decided yet, so ask again shortly",
	accounts.ClientTooFast: "wait longer between requests",
	accounts.ClientDenied:  "the person denied the request",
	accounts.ClientExpired: "start again; the codes expire after ten minutes, and can be exchanged for only one token",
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
	return wire.WriteValue(c, http.StatusOK, client.AccessToken{
		Token: token, Type: "Bearer", ExpiresInSeconds: int(accounts.IdleLifetime / time.Second),
	})
}

// showClient is POST /auth/device/show: which program shows a code.
func (a *API) showClient(c *gin.Context, s *accounts.Session) (any, error) {
	var code string
	if err := a.Wire.ReadMembers(c, `{"code":"WDJB-MJHT"}`,
		wire.Shape{{Name: "code", Required: true, Take: wire.TakeText(&code)}}); err != nil {
		return nil, err
	}
	program, err := a.Accounts.ClientOf(s, code)
	if err != nil {
		return nil, err
	}
	return client.Program{Name: program.Name, Scopes: wire.Texts(program.Scopes)}, nil
}

// decideClient is POST /auth/device/decide.
func (a *API) decideClient(c *gin.Context, s *accounts.Session) (any, error) {
	var code string
	var allow bool
	err := a.Wire.ReadMembers(c, `{"code":"WDJB-MJHT","allow":true}`, wire.Shape{
		{Name: "code", Required: true, Take: wire.TakeText(&code)},
		{Name: "allow", Required: true, Take: wire.TakeBool(&allow)},
	})
	if err != nil {
		return nil, err
	}
	return client.ProgramDecision{Allowed: allow}, a.Accounts.DecideClient(s, code, allow)
}

// oauthForm reads a request of RFC 8628. Without a form it has answered, or returns why not.
func (a *API) oauthForm(c *gin.Context) (url.Values, error) {
	body, err := a.Wire.ReadBody(c)
	if err != nil {
		return nil, err
	}
	form, err := readForm(body)
	if err != nil || bytes.HasPrefix(bytes.TrimSpace(body), []byte("{")) {
		return nil, oauthError(c, "invalid_request", "send a form: "+formType)
	}
	return form, nil
}
