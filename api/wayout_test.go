package api_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/protocol"
)

// wantKeyState checks the state of the key with which a publisher signs.
func (p *publisher) wantKeyState(t *testing.T, want string) {
	t.Helper()
	got := "missing"
	for _, key := range decoded[client.TeamKeys](t, p.send(t, "GET", "/issuers/"+p.id+"/signing-keys", "")).Keys {
		if key.Fingerprint == p.fingerprint && key.CompromisedAt.IsZero() {
			got = key.State
		}
	}
	if got != want {
		t.Errorf("the key %.8s is %s, want it %s and not compromised", p.fingerprint, got, want)
	}
}

func TestARefusedWayOutRevokesNothing(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	anna := w.members[accounts.RoleOwner]
	hers := anna.approvedKey(t, w.newIssuer(accounts.RoleOwner, "News"), "Anna's")
	member := "/orgs/" + w.id + "/members/" + anna.account()

	expect(t, anna.send("DELETE", "/auth/account", ""), 403, "only owner")
	expect(t, anna.send("DELETE", member, ""), 403, "at least one owner")
	expect(t, w.members[accounts.RoleAdmin].send("DELETE", member, ""), 403, "ask an owner")
	expect(t, w.members[""].send("DELETE", member, ""), 404, "")
	hers.wantKeyState(t, client.TeamKeyActive)
}

func TestADepartureEndsOnlyTheKeysInThatTeam(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	cleo := w.members[accounts.RoleMember]
	forNews := cleo.approvedKey(t, w.newIssuer(accounts.RoleOwner, "News"), "for news")
	forSports := cleo.approvedKey(t, w.newIssuer(accounts.RoleOwner, "Sports"), "for sports")

	stranger := w.members[""]
	other := decoded[client.Organisation](t, stranger.send("POST", "/orgs", `{"name":"Other"}`)).ID
	expect(t, stranger.send("DELETE", "/orgs/"+other+"/members/"+cleo.account(), ""), 404, "no such member")
	forNews.wantKeyState(t, client.TeamKeyActive)

	expect(t, cleo.send("DELETE", "/orgs/"+w.id+"/members/"+cleo.account(), ""), 200, "")
	forNews.wantKeyState(t, client.TeamKeyRevoked)
	forSports.wantKeyState(t, client.TeamKeyRevoked)
}

// TestAnUnfinishedDeparture starts where a crash, or an earlier version, has ended only the membership.
func TestAnUnfinishedDeparture(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	anna, cleo := w.members[accounts.RoleOwner], w.members[accounts.RoleMember]
	news := cleo.approvedKey(t, w.newIssuer(accounts.RoleOwner, "News"), "Cleo's laptop")
	session, err := w.api.Accounts.Session(cleo.cookies["__Host-mir-session"])
	if err != nil {
		t.Fatal(err)
	}
	if err := w.api.Accounts.RemoveMember(session, w.id, session.Account); err != nil {
		t.Fatal(err)
	}
	news.needs(t, "former-key 0")
	expect(t, anna.send("GET", "/portal", ""), 200, "can still sign")
	expect(t, anna.send("GET", "/portal/departure", ""), 200, "These keys belong to former members")

	member := "/orgs/" + w.id + "/members/" + session.Account
	expect(t, anna.send("DELETE", member, ""), 200, "")
	news.wantKeyState(t, client.TeamKeyRevoked)
	news.needs(t)
	expect(t, anna.send("DELETE", member, ""), 404, "no such member")
}

func TestATeamIsWarnedBeforeItsLastKey(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	anna, news := w.members[accounts.RoleOwner], w.newIssuer(accounts.RoleOwner, "News")
	for count := 1; count <= protocol.MaxIssuerKeys; count++ {
		w.clock.advance(10 * time.Second) // to stay within the issuer's rate
		anna.approvedKey(t, news, fmt.Sprint("key ", count))
		if count != 23 && count != 24 {
			continue
		}
		for _, path := range []string{"/portal", "/portal/keys"} {
			warns := strings.Contains(anna.send("GET", path, "").Body.String(), "mir issuer migrate")
			if want := count == 24; warns != want {
				t.Errorf("with %d keys, %s warns = %v, want %v", count, path, warns, want)
			}
		}
	}
	last := decoded[client.TeamKey](t, anna.requestsKey(news.id, "one too many")).Fingerprint
	expect(t, news.post(t, "/issuers/"+news.id+"/key-requests/"+last+"/approve", ""), 400, "mir issuer migrate")
}
