package federation_test

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/seam"
	"mirnode/protocol"
)

// leavingTeam is a newsroom whose admin has every kind of credential, and is about to lose them. Its own
// client has the owner's API key.
type leavingTeam struct {
	*newsroom
	m                           *moving
	domain, organisation, email string
	owner, admin                *teamBrowser
	ownersKey, colleaguesKey    issuerKey // the admin's endorsed key has endorsed the colleague's
	files                       int       // how many the team has denied

	// These are the admin's.
	passkey                      *teamPasskey
	endorsed, published, waiting issuerKey
	laptop, server               client.FreshAPIKey
	webhook                      string
}

func (m *moving) newLeavingTeam(domain string) *leavingTeam {
	key := func(name string) issuerKey { return newIssuerKey(name + " of " + domain) }
	l := &leavingTeam{
		m: m, domain: domain, email: "admin@mail-" + domain, ownersKey: key("owner"), colleaguesKey: key("colleague"),
		endorsed: key("endorsed"), published: key("published"), waiting: key("waiting"),
	}
	l.createTeam()
	l.createSigningKeys()
	l.admin.send("POST", l.path("/api-keys"), jsonObject{"label": "laptop", "scopes": []string{"lookup", "write", "manage"}}, &l.laptop)
	l.admin.send("POST", l.path("/api-keys"), jsonObject{"label": "server", "scopes": []string{"lookup", "write", "manage"}}, &l.server)
	webhook, err := l.home.WithAPIKey(l.laptop.Secret).AddWebhook(m.t.Context(), l.startReceiver(), nil, true)
	m.Must(err)
	l.webhook = webhook.ID
	l.passkey = l.admin.addPasskey()
	m.Must(l.admin.usePasskey(l.passkey))
	m.assert(l.newsroom, l.endorsed, "an early fake of "+domain, protocol.NotIssuedBy)
	return l
}

func (l *leavingTeam) path(rest string) string { return "/issuers/" + l.id + rest }

func (l *leavingTeam) createTeam() {
	l.owner = l.m.logInByLink("owner@mail-" + l.domain)
	l.admin = l.m.logInByLink(l.email)
	var team client.Organisation
	l.owner.send("POST", "/orgs", jsonObject{"name": "News"}, &team)
	l.organisation = "/orgs/" + team.ID
	l.owner.send("POST", l.organisation+"/invitations", jsonObject{"email": l.email, "role": "admin"}, nil)
	l.admin.send("POST", l.organisation+"/invitations/answer", jsonObject{"accept": true}, nil)
	var issuer client.NewIssuer
	l.owner.send("POST", "/issuers", jsonObject{"name": "News", "organisation": team.ID}, &issuer)
	l.newsroom = &newsroom{id: issuer.ID, home: l.m.Client(oldHome).WithAPIKey(issuer.APIKey)}
}

func (l *leavingTeam) createSigningKeys() {
	m := l.m
	m.addKeys(l.newsroom, l.ownersKey, l.colleaguesKey)
	for _, key := range []issuerKey{l.endorsed, l.published, l.waiting} {
		l.admin.send("POST", l.path("/key-requests"), jsonObject{
			"publicKey": key.public(), "signature": key.sign(protocol.PossessionText(l.id, l.admin.account)),
		}, nil)
	}
	for _, key := range []issuerKey{l.endorsed, l.published} {
		l.owner.send("POST", l.path("/key-requests/"+key.fingerprint()+"/approve"), nil, nil)
	}
	m.Publish(l.domain, l.ownersKey.public())
	m.Publish(l.domain, l.published.public())
	m.verify(l.newsroom, l.domain, l.published)
	m.Must(l.endorse(oldHome, l.ownersKey, l.endorsed), l.endorse(oldHome, l.endorsed, l.colleaguesKey))
	m.awaitIssuer(l.id, "the endorsements count", func(r *client.IssuerRecord) bool {
		return keyOf(r, l.colleaguesKey).Anchor == client.AnchorEndorsement
	})
}

func (l *leavingTeam) endorse(node int, by, key issuerKey) error {
	signature := by.sign(protocol.EndorsementText(l.id, key.fingerprint()))
	record, err := protocol.NewEndorsement(l.id, key.fingerprint(), by.fingerprint(), signature)
	l.m.Must(err)
	_, err = l.m.Client(node).Declare(l.m.t.Context(), record)
	return err
}

// startReceiver returns the address of a server at the team's domain that accepts a webhook.
func (l *leavingTeam) startReceiver() string {
	certificate, err := l.m.Certificate(l.domain)
	l.m.Must(err)
	listener, err := seam.Listen(l.m.t.Context(), "127.0.0.1:0")
	l.m.Must(err)
	server := &http.Server{ReadHeaderTimeout: time.Minute}
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var event struct{ Data struct{ Challenge string } }
		json.NewDecoder(r.Body).Decode(&event)
		io.WriteString(w, event.Data.Challenge)
	})
	go server.Serve(tls.NewListener(listener, &tls.Config{Certificates: []tls.Certificate{*certificate}}))
	l.m.t.Cleanup(func() { server.Close() })
	return "https://" + strings.Replace(listener.Addr().String(), "127.0.0.1", l.domain, 1)
}

func (l *leavingTeam) newFile() string {
	l.files++
	return fmt.Sprint("fake ", l.files, " of ", l.domain)
}

// followChecklist removes the admin's key from DNS, and ends all that he made except the server's API key.
func (l *leavingTeam) followChecklist() {
	ctx := l.m.t.Context()
	l.m.Must(cluster.UpdatePublished(l.m.State().Dir, func(p *cluster.Published) error {
		everywhere := []protocol.Channel{protocol.DNS, protocol.WellKnown}
		return p.Domain(l.domain).RemoveKeys(protocol.EncodePublicKey(l.published.public()), everywhere)
	}))
	l.m.Must(l.home.RevokeAPIKey(ctx, l.id, l.laptop.Key.ID), l.home.RemoveWebhook(ctx, l.webhook))
	l.owner.send("POST", l.path("/keys/"+l.colleaguesKey.fingerprint()+"/revoke"), nil, nil)
	l.awaitRevocation(l.colleaguesKey)
}

func (l *leavingTeam) awaitRevocation(key issuerKey) {
	l.m.awaitIssuer(l.id, "a key of "+l.domain+" is revoked", func(r *client.IssuerRecord) bool {
		return !keyOf(r, key).RevokedAt.IsZero()
	})
}
