package federation_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"

	"github.com/descope/virtualwebauthn"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/seam"
)

// This file has the browsers and the passkeys of the people in TestEveryWayOut.

type jsonObject = map[string]any

// teamBrowser is somebody's browser at the home node.
type teamBrowser struct {
	*client.Client
	m                *moving
	account, session string // the IDs, once the person has logged in
}

func (m *moving) newTeamBrowser() *teamBrowser {
	jar, err := cookiejar.New(nil)
	m.Must(err)
	transport := &http.Transport{DialContext: seam.DialContext, DisableKeepAlives: true}
	c, err := client.New(m.Node(oldHome).URL, client.Options{HTTP: &http.Client{Transport: transport, Jar: jar}, Patience: client.NoRetries})
	m.Must(err)
	return &teamBrowser{Client: c, m: m}
}

// try sends a request. The body and the answer may be nil.
func (b *teamBrowser) try(method, path string, body jsonObject, answer any) error {
	request := client.Request{Method: method, Path: path}
	if body != nil {
		request.Body = []byte(asJSON(body))
	}
	got, err := b.Do(b.m.t.Context(), request)
	switch {
	case err != nil:
		return err
	case got.Status >= http.StatusBadRequest:
		return &client.Error{Status: got.Status, Message: fmt.Sprintf("%s %s: %s", method, path, got.Body)}
	case answer == nil:
		return nil
	}
	return json.Unmarshal(got.Body, answer)
}

func (b *teamBrowser) send(method, path string, body jsonObject, answer any) {
	b.m.t.Helper()
	b.m.Must(b.try(method, path, body, answer))
}

var mailedToken = regexp.MustCompile(`/auth/link\?token=(?P<token>[\w-]+)`)

// logInByLink returns a new browser in which a person has logged in.
func (m *moving) logInByLink(email string) *teamBrowser {
	tokens := func() (found []string) {
		mails, err := cluster.ReadMails(cluster.MailDir(m.State().Dir), email)
		m.Must(err)
		for _, mail := range mails {
			if match := mailedToken.FindStringSubmatch(mail.Text); match != nil {
				found = append(found, match[mailedToken.SubexpIndex("token")])
			}
		}
		return found
	}
	earlier := len(tokens())
	b := m.newTeamBrowser()
	b.send("POST", "/auth/magic-link", jsonObject{"email": email}, nil)
	m.Await("a link reaches "+email, func(context.Context) error {
		if len(tokens()) == earlier {
			return errors.New("there is no new link")
		}
		return nil
	})
	var in client.LogIn
	b.send("POST", "/auth/magic-link/consume", jsonObject{"token": tokens()[earlier]}, &in)
	b.account, b.session = in.Session.Account, in.Session.ID
	return b
}

type teamPasskey struct {
	ID         string
	party      virtualwebauthn.RelyingParty
	device     virtualwebauthn.Authenticator
	credential virtualwebauthn.Credential
}

type passkeyCeremony struct {
	Ceremony string
	Options  json.RawMessage
}

func (c passkeyCeremony) answer(credential string) jsonObject {
	return jsonObject{"ceremony": c.Ceremony, "credential": json.RawMessage(credential)}
}

func (b *teamBrowser) addPasskey() *teamPasskey {
	origin, err := url.Parse(b.m.Node(oldHome).AccountsURL)
	b.m.Must(err)
	var asked passkeyCeremony
	b.send("POST", "/auth/passkeys/options", nil, &asked)
	options, err := virtualwebauthn.ParseAttestationOptions(string(asked.Options))
	b.m.Must(err)
	k := &teamPasskey{
		party:      virtualwebauthn.RelyingParty{ID: origin.Hostname(), Origin: origin.String()},
		device:     virtualwebauthn.NewAuthenticator(),
		credential: virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeEC2),
	}
	const wholeKey = 77 // bytes; virtualwebauthn drops the leading zeros of a coordinate
	for len(k.credential.Key.AttestationData()) < wholeKey {
		k.credential = virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeEC2)
	}
	k.device.Options.UserHandle = []byte(options.UserID)
	created := virtualwebauthn.CreateAttestationResponse(k.party, k.device, k.credential, *options)
	b.send("POST", "/auth/passkeys", asked.answer(created), k)
	return k
}

// usePasskey logs in, or confirms the browser's session.
func (b *teamBrowser) usePasskey(k *teamPasskey) error {
	var asked passkeyCeremony
	b.send("POST", "/auth/passkey/options", nil, &asked)
	options, err := virtualwebauthn.ParseAssertionOptions(string(asked.Options))
	b.m.Must(err)
	signed := virtualwebauthn.CreateAssertionResponse(k.party, k.device, k.credential, *options)
	return b.try("POST", "/auth/passkey", asked.answer(signed), nil)
}
