package accountapi

import (
	"encoding/json"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

func writeCeremony(c *gin.Context, ceremony *accounts.Ceremony, err error) error {
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, describeCeremony(ceremony))
}

func describeCeremony(ceremony *accounts.Ceremony) client.Ceremony {
	return client.Ceremony{ID: ceremony.ID, Options: ceremony.Options}
}

// beginPasskey is POST /auth/passkey/options.
func (a *API) beginPasskey(c *gin.Context) error {
	ceremony, err := a.Accounts.BeginPasskey()
	return writeCeremony(c, ceremony, err)
}

const passkeyHint = `{"ceremony":"…","credential":{…}}, with what navigator.credentials returned` //nolint:gosec // names of members

// readPasskeyAnswer reads a browser's answer to POST /auth/passkey/options.
func (a *API) readPasskeyAnswer(c *gin.Context) (ceremony string, credential json.RawMessage, err error) {
	err = a.Wire.ReadMembers(c, passkeyHint, wire.Shape{
		{Name: "ceremony", Required: true, Take: wire.TakeText(&ceremony)},
		{Name: "credential", Required: true, Take: wire.TakeObject(&credential)},
	})
	return ceremony, credential, err
}

// object is POST /auth/passkey/object.
func (a *API) object(c *gin.Context) error {
	ceremony, credential, err := a.readPasskeyAnswer(c)
	if err != nil {
		return err
	}
	account, at, err := a.Accounts.Object(ceremony, credential, auth.Device(c))
	if err != nil {
		return err
	}
	auth.RowOf(c).Account = account
	return wire.WriteValue(c, http.StatusOK, client.Objection{Account: account, Time: at})
}

// usePasskey is POST /auth/passkey. It logs in, or confirms the session of a person who is logged in.
func (a *API) usePasskey(c *gin.Context) error {
	ceremony, credential, err := a.readPasskeyAnswer(c)
	if err != nil {
		return err
	}
	var current *accounts.Session
	if auth.ReadCookie(c, auth.SessionCookie) != "" {
		current, _ = a.Auth.Session(c) // one that has ended is replaced
	}
	s, err := a.Accounts.UsePasskey(ceremony, credential, current, auth.Device(c))
	if err != nil {
		return err
	}
	a.Auth.KeepSession(c, s)
	return a.loggedIn(c, s)
}

// beginNewPasskey is POST /auth/passkeys/options. The body is optional.
func (a *API) beginNewPasskey(c *gin.Context, s *accounts.Session) (any, error) {
	var name string
	document, err := a.Wire.ReadBody(c)
	if err == nil && len(document) > 0 {
		err = wire.ReadShape(document, wire.AccountLimits, `send {"name":"my phone"}, or an empty body`,
			wire.Shape{{Name: "name", Take: wire.TakeText(&name)}})
	}
	if err != nil {
		return nil, err
	}
	if err := accounts.CheckPasskeyName(name); err != nil {
		return nil, err
	}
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
	err := a.Wire.ReadMembers(c, passkeyHint, wire.Shape{
		{Name: "ceremony", Required: true, Take: wire.TakeText(&ceremony)},
		{Name: "name", Take: wire.TakeText(&name)},
		{Name: "credential", Required: true, Take: wire.TakeObject(&credential)},
	})
	if err != nil {
		return nil, err
	}
	k, err := a.Accounts.AddPasskey(s, ceremony, name, credential)
	if err != nil {
		return nil, err
	}
	a.Auth.KeepSession(c, s)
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
	return client.Passkeys{Passkeys: describePasskeys(all)}, err
}

func (a *API) removePasskey(c *gin.Context, s *accounts.Session) (any, error) {
	id := c.Param("passkeyId")
	return client.Removed{ID: id}, a.Accounts.RemovePasskey(s, id)
}

// cancelReport is POST /auth/passkeys/restore.
func (a *API) cancelReport(c *gin.Context, s *accounts.Session) (any, error) {
	ceremony, credential, err := a.readPasskeyAnswer(c)
	if err != nil {
		return nil, err
	}
	restored, err := a.Accounts.CancelReport(s, ceremony, credential)
	if err != nil {
		return nil, err
	}
	return client.Passkey(*restored), nil
}

// declinePasskey is POST /auth/passkeys/decline.
func (a *API) declinePasskey(c *gin.Context, s *accounts.Session) (any, error) {
	if err := a.Wire.NoBody(c); err != nil {
		return nil, err
	}
	if err := a.Accounts.DeclinePasskey(s); err != nil {
		return nil, err
	}
	return a.showSession(c, s)
}
