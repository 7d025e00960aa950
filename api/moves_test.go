package api_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

// adopt brings an issuer into the organisation, and takes the mail that its only owner gets.
func (w *team) adopt(p *publisher) {
	w.t.Helper()
	w.bringIn(p)
	<-w.mail
}

// bringIn moves an issuer into the organisation, and does not wait for the owner's email. That can take seconds,
// because the node pauses between a person's alerts.
func (w *team) bringIn(p *publisher) {
	w.t.Helper()
	answer := w.members[accounts.RoleOwner].send("POST", "/orgs/"+w.id+"/issuers", "", "x-api-key", p.apiKey)
	if answer.Code != http.StatusOK {
		w.t.Fatal(answer.Code, answer.Body)
	}
}

// newIssuer has a member create an issuer, and returns it with its first API key.
func (w *team) newIssuer(role accounts.Role, name string) *publisher {
	w.t.Helper()
	made := decoded[client.NewIssuer](w.t,
		w.members[role].send("POST", "/issuers", encoded(map[string]any{"name": name, "organisation": w.id})))
	return &publisher{f: w.fixture, id: made.ID, apiKey: made.APIKey}
}

// account returns the ID of the account that is logged in.
func (b *browser) account() string {
	b.p.t.Helper()
	return members(b.p.t, b.send("GET", "/auth/session", ""))["session"].(map[string]any)["account"].(string)
}

// mailed checks that the next mails go to exactly these people, and that each has all the parts.
func (w *team) mailed(to []string, parts ...string) {
	w.t.Helper()
	var got []string
	for range to {
		m := <-w.mail
		got = append(got, strings.TrimSuffix(m.To, "@example.org"))
		for _, part := range parts {
			if !strings.Contains(strings.Join(strings.Fields(m.Text), " "), part) || strings.Contains(m.Subject+m.Text, "evil") {
				w.t.Errorf("want %q in the mail to %s:\n%s", part, m.To, m.Text)
			}
		}
	}
	if slices.Sort(got); !slices.Equal(got, to) {
		w.t.Errorf("mails went to %v, want %v", got, to)
	}
}

func TestOnlyOwnersMoveIssuers(t *testing.T) {
	w := newTeam(t, audited)
	anna, ben, dan := w.members[accounts.RoleOwner], w.members[accounts.RoleAdmin], w.members[""]
	path := "/orgs/" + w.id
	expect(t, anna.send("PATCH", path+"/members/"+w.members[accounts.RoleMember].account(), `{"role":"owner"}`), 200, "")
	shop, outside := w.newIssuer(accounts.RoleAdmin, "See https://evil.example"), w.publisher(t, "Outside")
	expect(t, shop.post(t, "/webhooks", `{"url":"`+w.receiver.URL+`"}`), 201, "")

	expect(t, ben.send("DELETE", path+"/issuers/"+shop.id, ""), 403, "the role owner")
	expect(t, ben.send("POST", path+"/issuers", "", "x-api-key", outside.apiKey), 403, "the role owner")
	if t.Failed() {
		t.FailNow()
	}
	expect(t, anna.send("DELETE", path+"/issuers/"+shop.id, ""), 200, shop.id)
	w.mailed([]string{"anna", "cleo"}, "anna@example.org", "released", shop.id, "Example Shop")

	other := decoded[client.Organisation](t, dan.send("POST", "/orgs", `{"name":"Others"}`)).ID
	expect(t, dan.send("POST", "/orgs/"+other+"/issuers", "", "x-api-key", shop.apiKey), 200, shop.id)
	w.mailed([]string{"dan"}, "dan@example.org", "brought", shop.id, "verified domain: ", "API keys: 1", "Webhooks: 1")
}

func TestATeamLeavesNoKeyThatNobodyCanRevoke(t *testing.T) {
	w := newTeam(t)
	anna, team := w.members[accounts.RoleOwner], "/orgs/"+w.id
	created := anna.send("POST", "/issuers", encoded(object{"name": "Shop", "organisation": w.id, "apiKey": false}))
	shop := decoded[client.NewIssuer](t, created).ID
	keys := "/issuers/" + shop + "/api-keys"
	if page := anna.send("GET", "/portal/api-keys?issuer="+shop, "").Body.String(); strings.Contains(page, "<bdi>first") {
		t.Error("the page lists a key that the shop has never had")
	}
	server := decoded[client.FreshAPIKey](t, anna.send("POST", keys, `{"label":"server","scopes":["send"]}`))
	expect(t, anna.send("DELETE", team+"/issuers/"+shop, ""), 409, shop)
	expect(t, anna.send("DELETE", team, ""), 409, shop)
	expect(t, anna.send("DELETE", keys+"/"+server.Key.ID, ""), 200, "")
	expect(t, anna.send("DELETE", team, ""), 200, w.id)
}

func TestOwnersHearOfIssuersReleasedByDeletion(t *testing.T) {
	w := newTeam(t)
	anna := w.members[accounts.RoleOwner]
	shop := w.newIssuer(accounts.RoleOwner, "Shop")
	expect(t, anna.send("PATCH", "/orgs/"+w.id+"/members/"+w.members[accounts.RoleAdmin].account(), `{"role":"owner"}`), 200, "")
	expect(t, anna.send("DELETE", "/orgs/"+w.id, ""), 200, w.id)
	w.mailed([]string{"anna", "ben"}, "released", shop.id)
}

// during is a request body that does something once the request has been authenticated.
type during struct {
	io.Reader
	do func()
}

func (d *during) Read(p []byte) (int, error) {
	if do := d.do; do != nil {
		d.do = nil
		do()
	}
	return d.Reader.Read(p)
}

// slowlyCreatesKey asks for an API key, and calls meanwhile before the body of the request arrives.
func (p *publisher) slowlyCreatesKey(body string, meanwhile func()) *httptest.ResponseRecorder {
	r := request("POST", "/issuers/"+p.id+"/api-keys", body, "x-api-key", p.apiKey)
	r.Body = io.NopCloser(&during{r.Body, meanwhile})
	answer := httptest.NewRecorder()
	p.f.api.Handler().ServeHTTP(answer, r)
	return answer
}

// TestKeysGainNothingByAMove: a key from before the move reaches its own issuer alone, and so does every
// key that it can obtain afterwards.
func TestKeysGainNothingByAMove(t *testing.T) {
	w := newTeam(t, audited, with(func(o *api.Options) { o.PartnersOnly = true }))
	owner := w.members[accounts.RoleOwner]
	shop, news := w.newIssuer(accounts.RoleOwner, "Shop"), w.publisher(t, "News")
	shop.verifies(t, "shop.example")
	news.verifies(t, "news.example")
	keys, wide := "/issuers/"+news.id+"/api-keys", `{"label":"wide","scopes":["audit","claims"]}`
	fresh := func(answer *httptest.ResponseRecorder) client.FreshAPIKey {
		t.Helper()
		return decoded[client.FreshAPIKey](t, answer)
	}
	old, second := fresh(news.post(t, keys, wide)), fresh(news.post(t, keys, wide))
	racing := fresh(news.slowlyCreatesKey(wide, func() {
		expect(t, owner.send("POST", "/orgs/"+w.id+"/issuers", "", "x-api-key", news.apiKey), 200, news.id)
	}))
	owners, taken := fresh(owner.send("POST", keys, wide)), fresh(owner.send("POST", keys, wide))
	shops, own := string(w.shop.claim(t).Raw()), string(w.publish("news.example", "news.example").claim(t).Raw())

	for name, c := range map[string]struct {
		key  client.FreshAPIKey
		wide bool
	}{
		"from before the move":              {key: old},
		"requested during the move":         {key: racing},
		"created by an old key":             {key: fresh(news.post(t, keys, wide))},
		"an old one, replaced":              {key: fresh(owner.send("POST", keys+"/"+second.Key.ID+"/rotate", ""))},
		"a new one, replaced by an old key": {key: fresh(news.post(t, keys+"/"+taken.Key.ID+"/rotate", ""))},
		"created by the owner afterwards":   {key: owners, wide: true},
		"created by the operator": {
			key: fresh(w.operate(t, "POST", "/admin/issuers/"+news.id+"/api-keys", wide)), wide: true,
		},
	} {
		for _, query := range []string{"limit=200", "format=csv", "format=ndjson&outcome=success&organisation=" + w.id} {
			log := w.get(t, "/audit/events?"+query, "x-api-key", c.key.Secret).Body.String()
			if strings.Contains(log, shop.id) != c.wide || strings.Contains(log, "/invitations") != c.wide ||
				!strings.Contains(log, old.Key.ID) || !strings.Contains(log, owners.Key.ID) {
				t.Errorf("the key %s reads other rows than it should with %s", name, query)
			}
		}
		if answer := w.post(t, "/claims", shops, "x-api-key", c.key.Secret); (answer.Code < 300) != c.wide {
			t.Errorf("the key %s submits a claim of the other issuer's domain: %d", name, answer.Code)
		}
		if answer := w.post(t, "/claims", own, "x-api-key", c.key.Secret); answer.Code >= 300 {
			t.Errorf("the key %s submits a claim of its own domain: %d %s", name, answer.Code, answer.Body)
		}
	}
	expect(t, owner.send("GET", keys, ""), 200, `"issuerOnly":true`)
}
