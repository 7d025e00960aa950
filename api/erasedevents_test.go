package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/format/eventtraits"
	"mirnode/internal/serving/services/events"
	"mirnode/protocol"
)

// erases sends an event, has the operator erase its claim, and returns that claim.
func (s *seller) erases(t *testing.T, event string) *protocol.Claim {
	t.Helper()
	id := members(t, s.post(t, "/events", event))["claimId"].(string)
	hash, err := protocol.ParseClaimID(id)
	must(t, err)
	record, err := s.f.store.Claim(t.Context(), hash)
	must(t, err)
	claim, err := protocol.ParseClaim(record.Raw)
	must(t, err)
	s.f.operated(t, "POST", "/admin/claims/"+id+"/erase", `{"reason":"the customer asked"}`, 200)
	return claim
}

// rotates replaces the key that signs events, and has the node retire the old key.
func (s *seller) rotates(t *testing.T) {
	t.Helper()
	s.publishes(t, s.eventKeys(t, "POST", "/rotate")[1])
	s.eventKeys(t, "GET", "")
}

func TestErasureOutlivesTheSigningKey(t *testing.T) {
	t.Parallel()
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	gone, kept := event("4711", "transaction.completed", at), event("4712", "transaction.completed", at)
	erased := shop.erases(t, gone)
	answered(t, "another event", shop.post(t, "/events", kept), 201)
	staysErased := func(when string) {
		t.Helper()
		answered(t, when, shop.post(t, "/events", gone), 410, "the customer asked")
		respelt := event("4711", "mir.transaction.completed", "2026-11-22T10:30:00.000+01:00")
		answered(t, when+", in a list", shop.post(t, "/events", "["+respelt+","+kept+"]"), 200,
			`"index":0,"status":410`, `"index":1,"status":200`)
	}
	shop.rotates(t)
	staysErased("after a rotation")
	answered(t, "stopping", shop.send(t, "DELETE", "/issuers/"+shop.id+"/events/key", ""), 200)
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	staysErased("after the node has forgotten its keys")

	own := f.publish(shop.domain, "the shop's own key").sign(t, fmt.Sprintf(
		`{"mir":1,"type":%q,"domain":"boots.example","subject":%q,"timestamp":"2026-11-22T10:30:00+01:00"}`, erased.Type, erased.Subject))
	answered(t, "signed by the shop", f.post(t, "/claims", string(own.Raw())), 410, "the customer asked")
	answered(t, "and in a batch", f.post(t, "/claims/batch", "["+string(own.Raw())+"]"), 200, `"status":410`)
	answered(t, "the subject", f.get(t, "/claims?subject="+erased.Subject), 200, `"claims":[]`)
	answered(t, "a later event", shop.post(t, "/events", event("4711", "transaction.completed", "2026-11-22T09:30:01Z")), 201)
}

// A node that was restored from a backup knows only the record hash of a later claim that was erased,
// just as the release knew only the hashes of what it erased.
func TestErasureKnownByItsHashAlone(t *testing.T) {
	t.Parallel()
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	signer, err := f.api.Events.Signer(shop.id, shop.domain)
	must(t, err)
	secret, err := f.api.Events.ExportSecret(shop.id, shop.domain)
	must(t, err)
	claimType, when, err := signer.Check(events.Event{User: "4711", Type: "transaction.completed", At: at})
	must(t, err)
	claim, err := signer.Sign(protocol.SubjectHMAC([]byte(secret), shop.domain, "4711"), claimType, when,
		eventtraits.Traits{}, 0)
	must(t, err)
	must(t, f.store.EraseMirrored(t.Context(), claim.RecordHash(), "the customer asked"))
	answered(t, "another event", shop.post(t, "/events", event("4712", "transaction.completed", at)), 201)
	gone := event("4711", "transaction.completed", at)
	answered(t, "with the same key", shop.post(t, "/events", gone), 410, "the customer asked")
	shop.send(t, "DELETE", "/issuers/"+shop.id+"/events/key", "")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	answered(t, "once it has been recognised", shop.post(t, "/events", gone), 410, "the customer asked")
}

func TestRotationBeforeTheFirstEventMakesNoDuplicate(t *testing.T) {
	t.Parallel()
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	both, first := shop.eventKeys(t, "POST", "/rotate"), event("4711", "transaction.completed", at)
	id := members(t, shop.post(t, "/events", first))["claimId"].(string)
	for _, published := range [][]map[string]any{both, both[1:]} {
		shop.publishes(t, published...)
		shop.eventKeys(t, "GET", "")
		answered(t, "with the new key", shop.post(t, "/events", first), 200, id)
	}
}

func TestErasedSubjectKeepsItsOwner(t *testing.T) {
	t.Parallel()
	p := newPeople(t, audited)
	boots, nosy, bank := p.partner(t, "boots.example"), p.partner(t, "nosy.example"), p.partner(t, "bank.example")
	subject := boots.erases(t, event("4711", "transaction.completed", at)).Subject
	person := `{"subject":"` + subject + `"}`
	answered(t, "the bank asks", bank.post(t, "/resolve", person), 200)
	links := func(s *seller, email string) *browser {
		b := p.browser(browserUA)
		b.logsIn(email)
		code := decoded[client.LinkStatus](t, s.post(t, "/links", person)).Code
		expect(t, b.send("POST", "/links/accept", `{"code":"`+code+`"}`), 200, subject)
		return b
	}
	spy := links(nosy, "spy@example.org") // while there is no claim, the subject looks like an unknown one
	claim := p.publish(nosy.domain, "nosy").sign(t,
		`{"mir":1,"type":"mir.account.created","domain":"nosy.example","subject":"`+subject+`","timestamp":"`+at+`"}`)
	answered(t, "another domain's claim", p.post(t, "/claims", string(claim.Raw())), 201)
	answered(t, "its link", nosy.post(t, "/links", person), 400, "does not belong to nosy.example")
	if seen := spy.send("GET", "/audit/queries", "").Body.String(); strings.Contains(seen, bank.domain) {
		t.Errorf("another domain sees who asked: %s", seen)
	}
	expect(t, links(boots, "anna@example.org").send("GET", "/audit/queries", ""), 200, bank.domain)
}

func TestAShopCannotHideASharedHistoryByErasingTheCustomer(t *testing.T) {
	t.Parallel()
	p := newPeople(t, audited)
	anna := p.browser(browserUA)
	anna.logsIn("anna@example.org")
	const user = `{"userExternalId":"4711"}`
	boots, books, bank := p.partner(t, "boots.example"), p.partner(t, "books.example"), p.partner(t, "bank.example")
	links := map[*seller]client.Link{}
	for _, s := range []*seller{boots, books, bank} {
		s.post(t, "/events", event("4711", "transaction.completed", at))
		code := decoded[client.LinkStatus](t, s.post(t, "/links", user)).Code
		links[s] = decoded[client.Link](t, anna.send("POST", "/links/accept", `{"code":"`+code+`"}`))
		expect(t, anna.send("PATCH", "/links/"+links[s].ID, `{"shared":true}`), 200, "")
	}
	asked := func() (issuers []string) {
		for _, q := range decoded[client.Queries](t, anna.send("GET", "/audit/queries", "")).Queries {
			issuers = append(issuers, q.Issuer)
		}
		return issuers
	}
	answered(t, "the first history", boots.post(t, "/resolve", user), 200, `"linked":true`)
	answered(t, "the second history", bank.post(t, "/resolve", user), 200, `"linked":true`)
	expect(t, anna.send("DELETE", "/links/"+links[bank].ID, ""), 200, "ended")
	want := []string{bank.id, boots.id}
	if got := asked(); !slices.Equal(got, want) {
		t.Fatalf("before the erasures, %v have asked, want %v", got, want)
	}
	for _, s := range []*seller{boots, bank} { // as a node does when it erases a user
		must(t, p.api.Audit.Forget(t.Context(), links[s].Subject))
		must(t, p.api.Accounts.ForgetSubject(s.domain, links[s].Subject))
		if own := s.send(t, "GET", "/audit/events", "").Body.String(); strings.Contains(own, "linked-history") {
			t.Errorf("the log of %s still has the question: %s", s.domain, own)
		}
	}
	if got := asked(); !slices.Equal(got, want) {
		t.Errorf("after the erasures, %v have asked, want %v", got, want)
	}
}

func TestErasedEventsTakeNothingFromTheQuota(t *testing.T) {
	t.Parallel()
	f := newFixture(t, tiers(t, map[string]string{"default": "events=2/day"}))
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	gone := event("4711", "transaction.completed", at)
	shop.erases(t, gone)
	shop.send(t, "DELETE", "/issuers/"+shop.id+"/events/key", "")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	if got := statuses(t, shop.post(t, "/events", "["+gone+","+event("4712", "transaction.completed", at)+"]")); got != "[410 201]" {
		t.Errorf("with room for one event: %s", got)
	}
	answered(t, "with no room", shop.post(t, "/events", gone), 410)
}
