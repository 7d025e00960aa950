package api_test

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/protocol"
)

func keyOf(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

// keyRequest is the body with which an account asks for the key that has a label.
func keyRequest(issuer, account, label string) string {
	key := keyOf(label)
	return encoded(map[string]any{
		"label": label, "publicKey": base64.StdEncoding.EncodeToString(key.Public().(ed25519.PublicKey)),
		"signature": base64.StdEncoding.EncodeToString(ed25519.Sign(key, protocol.PossessionText(issuer, account))),
	})
}

func (b *browser) requestsKey(issuer, label string) *httptest.ResponseRecorder {
	return b.send("POST", "/issuers/"+issuer+"/key-requests", keyRequest(issuer, b.account(), label))
}

// approvedKey gives a browser's person a key, and returns the issuer as it signs with that key.
func (b *browser) approvedKey(t *testing.T, p *publisher, label string) *publisher {
	t.Helper()
	signer := *p
	signer.key, signer.fingerprint = keyOf(label), decoded[client.TeamKey](t, b.requestsKey(p.id, label)).Fingerprint
	expect(t, p.post(t, "/issuers/"+p.id+"/key-requests/"+signer.fingerprint+"/approve", ""), 200, `"state":"active"`)
	return &signer
}

// mailTo returns the next mail to somebody that contains a text, and skips all others.
func (p people) mailTo(name, text string) *accounts.Mail {
	for {
		if m := <-p.mail; m.To == name+"@example.org" && strings.Contains(m.Text, text) {
			return m
		}
	}
}

// teamRoutes are the routes of teamapi for TestWhoMayDoWhat.
func (w *team) teamRoutes() []guardedRoute {
	const prefix = "/issuers/:issuerId"
	at := func(path, body string) func(*publisher, *testing.T) (string, string) {
		return func(p *publisher, _ *testing.T) (string, string) {
			return "/issuers/" + p.id + strings.ReplaceAll(path, ":fingerprint", p.fingerprint), body
		}
	}
	// The owner asks, so the member who is tried is never the key's owner.
	requests, waiting := 0, ""
	request := func(suffix string) func(*publisher, *testing.T) (string, string) {
		return func(p *publisher, t *testing.T) (string, string) {
			path := "/issuers/" + p.id + "/key-requests/"
			if waiting != "" {
				p.send(t, "DELETE", path+waiting, "")
			}
			requests++
			waiting = decoded[client.TeamKey](t, w.members[accounts.RoleOwner].requestsKey(p.id, fmt.Sprint(requests))).Fingerprint
			return path + waiting + suffix, ""
		}
	}
	return []guardedRoute{
		{"GET " + prefix + "/attention", at("/attention", "")},
		{"GET " + prefix + "/conflicts", at("/conflicts", "")},
		{"GET " + prefix + "/signing-keys", at("/signing-keys", "")},
		{"POST " + prefix + "/attention/dismiss", at("/attention/dismiss", `{"id":"domain-lost","asOf":"0"}`)},
		{"PATCH " + prefix + "/signing-keys/:fingerprint of a colleague's key", at("/signing-keys/:fingerprint", `{"label":"x"}`)},
		{"POST " + prefix + "/key-requests/:fingerprint/approve", request("/approve")},
		{"DELETE " + prefix + "/key-requests/:fingerprint of a colleague's key", request("")},
		{"POST " + prefix + "/key-requests", func(p *publisher, _ *testing.T) (string, string) {
			return "/issuers/" + p.id + "/key-requests", ownKeyRequest
		}},
	}
}

// ownKeyRequest stands for the body of a request for a key, which depends on who sends it.
const ownKeyRequest = `{"publicKey":"of the sender","signature":"of the sender"}`

func TestAMembersKeyNeedsApproval(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	anna, ben, cleo := w.members[accounts.RoleOwner], w.members[accounts.RoleAdmin], w.members[accounts.RoleMember]
	news := w.newIssuer(accounts.RoleOwner, "News")
	news.verifies(t, "news.example")
	path := "/issuers/" + news.id

	expect(t, ben.send("POST", path+"/key-requests", keyRequest(news.id, cleo.account(), "replayed")), 400, "does not prove")
	expect(t, cleo.requestsKey(news.id, "a\u202eb"), 400, "control")
	key := decoded[client.TeamKey](t, cleo.requestsKey(news.id, "secret label"))
	if m := w.mailTo("ben", "asks you to approve"); strings.Contains(m.Text, "secret label") {
		t.Errorf("the mail quotes the label:\n%s", m.Text)
	}
	expect(t, ben.requestsKey(news.id, "secret label"), 400, "a colleague has already asked")
	news.needs(t, "key-request 0")
	news.key = keyOf("secret label")
	if early := news.post(t, "/assertions", encoded(news.signed(news.payload("ISSUED_BY", file("early"))))); early.Code != 400 {
		t.Errorf("a key that is waiting signs: %d %s", early.Code, early.Body)
	}

	approve := path + "/key-requests/" + key.Fingerprint + "/approve"
	expect(t, cleo.send("POST", approve, ""), 403, "ask an admin")
	approved := decoded[client.TeamKey](t, ben.send("POST", approve, ""))
	if record := (client.TXTRecord{Name: "_mir-key.news.example", Value: "mir-key=" + key.Public}); approved.Record == nil || *approved.Record != record {
		t.Errorf("the approval says to publish %+v", approved.Record)
	}
	w.mailTo("cleo", "has approved")
	news.asserts(t, "ISSUED_BY", file("photo"))
	news.attention(t)
	listed := decoded[client.TeamKeys](t, ben.send("GET", path+"/signing-keys", "")).Keys[0]
	if listed.Label != "secret label" || listed.OwnerEmail != "cleo@example.org" || listed.LastUsed.IsZero() || listed.Session != "" {
		t.Errorf("an admin sees %+v", listed)
	}
	if byKey := news.send(t, "GET", path+"/signing-keys", "").Body.String(); strings.Contains(byKey, "cleo@") {
		t.Errorf("an API key sees an address: %s", byKey)
	}
	if public := w.get(t, path).Body.String() + w.get(t, path+"/assertions").Body.String(); strings.Contains(public, "secret label") || strings.Contains(public, "acc_") {
		t.Errorf("the note is public: %s", public)
	}

	note := path + "/signing-keys/" + key.Fingerprint
	expect(t, cleo.send("PATCH", note, `{"label":"desk"}`), 200, `"label":"desk"`)
	expect(t, cleo.send("PATCH", note, `{"owner":"`+ben.account()+`"}`), 403, "own keys")
	expect(t, ben.send("PATCH", note, `{"owner":"`+w.members[""].account()+`"}`), 404, "no such member")

	for _, label := range []string{"one", "two", "three"} {
		expect(t, cleo.requestsKey(news.id, label), 201, "waiting")
	}
	expect(t, cleo.requestsKey(news.id, "four"), 400, "already waiting")

	// A person who is removed loses their requests, and the team still knows what they signed.
	expect(t, anna.send("DELETE", "/orgs/"+w.id+"/members/"+cleo.account(), ""), 200, "")
	if keys := decoded[client.TeamKeys](t, ben.send("GET", path+"/signing-keys", "")).Keys; len(keys) != 1 || keys[0].Label != "desk" {
		t.Errorf("after the removal the keys are %+v", keys)
	}
	expect(t, ben.send("GET", "/portal/keys", ""), 200, "No longer in the team")
	if notes := decoded[client.AccountExport](t, cleo.send("POST", "/auth/export", "")).SigningKeys; len(notes) != 1 || notes[0].Label != "desk" {
		t.Errorf("the export has %+v", notes)
	}
	expect(t, cleo.send("DELETE", "/auth/account", ""), 200, "")
	if left := decoded[client.TeamKeys](t, ben.send("GET", path+"/signing-keys", "")).Keys[0]; left.Label+left.Owner+left.Device != "" {
		t.Errorf("after the account's deletion the key is %+v", left)
	}
}

func TestALostDevice(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	ben, laptop, phone := w.members[accounts.RoleAdmin], w.members[accounts.RoleMember], w.browser(phoneUA)
	phone.logsIn("cleo@example.org")
	news, sports := w.newIssuer(accounts.RoleOwner, "News"), w.newIssuer(accounts.RoleOwner, "Sports")
	lost, alsoLost := laptop.approvedKey(t, news, "laptop"), laptop.approvedKey(t, sports, "laptop for sports")
	kept, bens := phone.approvedKey(t, news, "phone"), ben.approvedKey(t, news, "Ben's")
	session := decoded[client.LogIn](t, laptop.send("GET", "/auth/session", "")).Session.ID

	before, hidden := lost.asserts(t, "ISSUED_BY", file("before")), lost.asserts(t, "NOT_ISSUED_BY", file("fake"))
	news.attention(t)
	w.clock.advance(2 * time.Minute)
	since := w.clock.Now()
	w.clock.advance(time.Minute)
	// The thief dates one assertion before the loss, revokes a denial, and asks for a further key.
	backdated := lost.payload("ISSUED_BY", file("forged"), "timestamp", since.Add(-time.Minute).UTC().Format(time.RFC3339))
	forged := decoded[client.Written](t, lost.post(t, "/assertions", encoded(lost.signed(backdated)))).Assertion.ID
	alsoForged := alsoLost.asserts(t, "ISSUED_BY", file("forged too"))
	expect(t, lost.post(t, "/assertions/"+hidden+"/revoke", encoded(lost.revocation(hidden, "REVOKE"))), 200, "")
	thiefs := decoded[client.TeamKey](t, laptop.requestsKey(news.id, "the thief's"))
	kept.asserts(t, "ISSUED_BY", file("honest"))
	news.attention(t)

	report := func(at time.Time, more string) *httptest.ResponseRecorder {
		return phone.send("POST", "/auth/lost-device", `{"since":"`+at.UTC().Format(time.RFC3339)+`","sessions":["`+session+`"]`+more+`}`)
	}
	expect(t, report(since.Add(time.Hour), ""), 400, "in the past")
	expect(t, report(since, `,"keys":["`+bens.fingerprint+`"]`), 403, "not yours")
	expect(t, laptop.send("GET", "/auth/session", ""), 200, session) // a refusal changes nothing

	for range 2 { // the same request again gives the same lists
		answer := decoded[client.LostDevice](t, report(since, ""))
		var signed []string
		for _, a := range answer.Assertions {
			signed = append(signed, a.ID)
		}
		if len(answer.Keys) != 2 || len(signed) != 2 || !slices.Contains(signed, forged) || !slices.Contains(signed, alsoForged) ||
			!slices.Equal(answer.Revoked, []string{hidden}) || answer.More {
			t.Fatalf("the answer is %+v", answer)
		}
	}
	expect(t, laptop.send("GET", "/auth/session", ""), 401, "")
	expect(t, ben.send("POST", "/issuers/"+news.id+"/key-requests/"+thiefs.Fingerprint+"/approve", ""), 404, "")
	if late := lost.post(t, "/assertions", encoded(lost.signed(lost.payload("ISSUED_BY", file("late"))))); late.Code < 400 {
		t.Errorf("the lost key still signs: %s", late.Body)
	}
	expect(t, w.get(t, "/assertions?hash="+file("forged")), 200, "had been stolen")
	audit := regexp.MustCompile(`<[^>]*>`).ReplaceAllString(ben.send("GET", "/portal/audit", "").Body.String(), "")
	for _, want := range []string{"asked for the signing key ", "reported a lost device, and revoked its signing key "} {
		if !strings.Contains(audit, want+lost.fingerprint[:8]) {
			t.Errorf("the audit page lacks %q with the key:\n%s", want, audit)
		}
	}
	news.needs(t, "lost-key 0") // the other keys were approved

	expect(t, ben.send("GET", "/portal/lost?issuer="+news.id, ""), 200, "ask them to log in on another device")
	listed := ben.send("GET", "/portal/assertions?issuer="+news.id, "").Body.String()
	if marked := strings.Count(listed, "Signed with a lost key"); marked != 1 {
		t.Errorf("%d assertions are marked, but only the forged one should be:\n%s", marked, listed)
	}

	page := func() string { return phone.send("GET", "/portal/lost?issuer="+news.id, "").Body.String() }
	if shown := page(); !strings.Contains(shown, forged) || strings.Contains(shown, before) || !strings.Contains(shown, hidden) {
		t.Errorf("the page lists the wrong assertions:\n%s", shown)
	}
	expect(t, kept.post(t, "/assertions/"+forged+"/revoke", encoded(kept.revocation(forged, "REVOKE"))), 200, `"revoked":true`)
	if strings.Contains(page(), forged) {
		t.Error("the page still lists a revoked assertion")
	}

	w.clock.advance(time.Hour)
	expect(t, report(since, `,"keys":["`+kept.fingerprint+`"]`), 403, `"confirm":true`)
}

func TestTheChecklistListsTheEditsSinceALoss(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	owner, news := w.members[accounts.RoleOwner], w.newIssuer(accounts.RoleOwner, "News")
	lost := owner.approvedKey(t, news, "laptop")
	edit := func(id, changes string) {
		t.Helper()
		expect(t, news.send(t, "PATCH", "/assertions/"+id, changes), 200, id)
	}
	defaced, noted := lost.asserts(t, "ISSUED_BY", file("defaced")), lost.asserts(t, "ISSUED_BY", file("noted"))
	edit(noted, `{"displayName":"An honest title"}`)
	w.clock.advance(time.Minute)
	since := w.clock.Now()
	w.clock.advance(time.Minute)
	edit(defaced, `{"displayName":"Staged by us","context":"We made this up."}`)
	edit(noted, `{"note":"This is not public."}`)
	report := encoded(map[string]any{"since": since, "keys": []string{lost.fingerprint}})
	expect(t, owner.send("POST", "/auth/lost-device", report), 200, lost.fingerprint)

	owner.wantText("/portal/lost", "Edited since the loss", "Staged by us", "We made this up.")
	if page := owner.send("GET", "/portal/lost", "").Body.String(); strings.Contains(page, noted) {
		t.Errorf("the checklist lists a statement whose public details are older than the loss:\n%s", page)
	}
}
