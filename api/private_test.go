package api_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/translog"
)

// chooses sets the visibility of the seller's future events.
func (s *seller) chooses(t *testing.T, visibility string) {
	t.Helper()
	answered(t, "the choice", s.post(t, "/issuers/"+s.id+"/events/key", `{"visibility":"`+visibility+`"}`), 200,
		`"visibility":"`+visibility+`"`)
}

// An event keeps the visibility with which it first arrived, whatever the shop does later.
func TestPrivateEventsAndSwitching(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.partner(t, "boots.example")
	keys := "/issuers/" + shop.id + "/events/key"
	answered(t, "a start without a choice", shop.post(t, keys, ""), 200, `"visibility":"public"`) // the earlier one stays
	answered(t, "a wrong choice", shop.post(t, keys, `{"visibility":"secret"}`), 400, "private or public")
	open, hidden := event("4711", "account.created", at), event("4711", "transaction.completed", at)
	answered(t, "a public event", shop.post(t, "/events", open), 201)

	shop.chooses(t, "private")
	w := shop.post(t, "/events", hidden)
	sent := decoded[client.Submitted](t, w)
	if w.Code != 201 || !sent.Private || len(sent.Salt) != 64 || w.Header().Get("Location") != "/events/"+sent.ClaimID {
		t.Fatalf("a private event: %d %v %s", w.Code, w.Header(), w.Body)
	}
	repeat := func(when string) {
		t.Helper()
		results := decoded[struct{ Results []client.BatchResult }](t, shop.post(t, "/events", "["+open+","+hidden+","+hidden+"]")).Results
		for i, r := range results {
			if r.Status != 200 || r.Private != (i > 0) || r.Private && (r.ClaimID != sent.ClaimID || r.Salt != sent.Salt || r.Receipt == "") {
				t.Errorf("%s, event %d: %+v", when, i, r)
			}
		}
		answered(t, when, shop.send(t, "GET", "/claims/"+sent.ClaimID, ""), 404)
	}
	repeat("while private")
	answered(t, "stop", shop.send(t, "DELETE", keys, ""), 200)
	restarted := decoded[client.EventKeys](t, shop.post(t, keys, ""))
	if restarted.Visibility != "private" || restarted.Warning != "" {
		t.Errorf("a new key without a choice: %+v", restarted)
	}
	shop.publishes(t, shop.eventKeys(t, "GET", "")...)
	repeat("with another key")
	shop.chooses(t, "public")
	repeat("after switching to public")

	page := decoded[client.ClaimPage](t, shop.send(t, "GET", "/events", ""))
	if len(page.Claims) != 2 || page.Claims[0].Private == page.Claims[1].Private {
		t.Errorf("the shop's list: %+v", page)
	}
	answered(t, "a wrong cursor", shop.send(t, "GET", "/events?cursor=x", ""), 400, "cursor")
	answered(t, "the shop shows it", shop.send(t, "GET", "/events/"+sent.ClaimID, ""), 200, sent.Salt, `"receipt":"c2sp`)
	buyer := f.partner(t, "boots.example") // the domain's next owner
	answered(t, "another issuer", buyer.send(t, "GET", "/events/"+sent.ClaimID, ""), 404)
	if list := buyer.send(t, "GET", "/events", "").Body.String(); strings.Contains(list, sent.ClaimID) {
		t.Errorf("the domain's next owner lists it: %s", list)
	}
}

func TestAListOfPrivateEventsSharesAnEntry(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.partner(t, "boots.example")
	shop.chooses(t, "private")
	var rows []string
	for _, user := range []string{"1", "2", "3", "1"} {
		rows = append(rows, event(user, "account.created", at))
	}
	check := func(what string, event client.PrivateEvent, index uint64) {
		t.Helper()
		claim, claimErr := protocol.ParseClaim(event.Claim)
		salt, saltErr := hex.DecodeString(event.Salt)
		receipt, receiptErr := translog.ParseReceipt([]byte(event.Receipt))
		entry, entryErr := protocol.ParseEntry(receipt.Entry)
		if err := errors.Join(claimErr, saltErr, receiptErr, entryErr); err != nil {
			t.Fatalf("reading the claim, salt and receipt of %s: %v, want no error", what, err)
		}
		err := translog.CheckCommitment(entry.Record, protocol.Commitment(salt, claim.RecordHash()), event.List)
		if err != nil || event.List == nil || event.List.Index != index || event.List.Size != 3 {
			t.Errorf("%s has the path %+v, %v, want a valid one for index %d of 3", what, event.List, err, index)
		}
	}
	list := "[" + strings.Join(rows, ",") + "]"
	for _, what := range []string{"a new row", "a known row"} {
		for i, result := range decoded[struct{ Results []client.PrivateEvent }](t, shop.post(t, "/events", list)).Results {
			check(what, result, uint64(i%3))
			check("a shown event", decoded[client.PrivateEvent](t, shop.send(t, "GET", "/events/"+result.ClaimID, "")), uint64(i%3))
		}
	}
	check("a known event that is sent alone", decoded[client.PrivateEvent](t, shop.post(t, "/events", rows[1])), 1)
	if body := shop.post(t, "/events?receipts=false", list).Body.String(); strings.Contains(body, `"list"`) {
		t.Errorf("an answer without receipts has a path: %s", body)
	}
}

func TestPrivateEventsCountAgainstTheQuota(t *testing.T) {
	f := newFixture(t, tiers(t, map[string]string{"default": "events=2/day"}))
	shop := f.partner(t, "boots.example")
	shop.chooses(t, "private")
	list := "[" + event("1", "account.created", at) + "," + event("2", "account.created", at) + "," + event("3", "account.created", at) + "]"
	for _, want := range []string{"[201 201 429]", "[200 200 429]"} {
		if got := statuses(t, shop.post(t, "/events", list)); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestWhoSeesPrivateEvents(t *testing.T) {
	t.Parallel()
	p := newPeople(t, audited)
	anna, ben := p.browser(browserUA), p.browser(browserUA)
	anna.logsIn("anna@example.org")
	ben.logsIn("ben@example.org")
	shop, bank := p.partner(t, "boots.example"), p.partner(t, "bank.example")
	shop.chooses(t, "private")
	hers := decoded[client.PrivateEvent](t, shop.post(t, "/events", event("4711", "transaction.completed", at)))
	shop.post(t, "/events", event("4711", "transaction.refunded", at))
	other := decoded[client.PrivateEvent](t, shop.post(t, "/events", event("4712", "transaction.completed", at)))
	code := decoded[client.LinkStatus](t, shop.post(t, "/links", `{"userExternalId":"4711"}`)).Code
	link := decoded[client.Link](t, anna.send("POST", "/links/accept", `{"code":"`+code+`"}`))

	events := "/links/" + link.ID + "/events"
	first := decoded[client.PrivateEvents](t, anna.send("GET", events+"?limit=1", ""))
	if len(first.Events) != 1 || first.NextCursor == nil {
		t.Fatalf("her first page: %+v", first)
	}
	expect(t, anna.send("GET", events+"?limit=1&cursor="+*first.NextCursor, ""), 200, hers.Salt)
	expect(t, anna.send("GET", events+"?cursor=x", ""), 400, "cursor")
	expect(t, anna.send("GET", events+"/"+hers.ClaimID, ""), 200, hers.Salt)
	expect(t, anna.send("GET", "/account", ""), 200, events+"/"+hers.ClaimID)
	expect(t, anna.send("GET", events+"/"+other.ClaimID, ""), 404, "no private event")
	expect(t, ben.send("GET", events, ""), 404, "no such link")
	expect(t, ben.send("GET", events+"/"+hers.ClaimID, ""), 404, "no such link")

	counts := func(when string, public uint64) {
		t.Helper()
		h := decoded[client.History](t, bank.post(t, "/resolve", `{"subject":"`+link.Subject+`"}`))
		if h.Events != public {
			t.Errorf("%s: another partner counts %d events, want %d", when, h.Events, public)
		}
		h = decoded[client.History](t, shop.post(t, "/resolve", `{"subject":"`+link.Subject+`"}`))
		if h.Events != 2 || len(h.Counts) != 2 || h.FirstLogged.IsZero() {
			t.Errorf("%s: the history is %+v, want two events of two kinds, with the time of the first", when, h)
		}
	}
	counts("both are private", 0)
	expect(t, p.post(t, "/claims", string(hers.Claim)), 201, `"duplicate":false`)
	counts("somebody has published one", 1)

	// The shop signs the other event again, with a key of its own.
	public, key, err := ed25519.GenerateKey(nil)
	must(t, err)
	shop.publishes(t, append(shop.eventKeys(t, "GET", ""),
		map[string]any{"value": "mir-key=" + base64.RawURLEncoding.EncodeToString(public)})...)
	draft := protocol.Draft{Type: "mir.transaction.refunded", Domain: shop.domain, Subject: link.Subject, Timestamp: at}
	twin, err := draft.Sign(key)
	must(t, err)
	expect(t, p.post(t, "/claims", string(twin.Raw())), 201, `"duplicate":false`)
	counts("another key has signed the other", 2)
}

// newPrivateEvent returns the ID of a private event of a user, and leaves the issuer's events public.
func (p *publisher) newPrivateEvent(t *testing.T, user string) string {
	p.post(t, "/issuers/"+p.id+"/events/key", `{"visibility":"private"}`)
	defer p.post(t, "/issuers/"+p.id+"/events/key", `{"visibility":"public"}`)
	id, _ := members(t, p.post(t, "/events", event(user, "account.created", at)))["claimId"].(string)
	return id
}
