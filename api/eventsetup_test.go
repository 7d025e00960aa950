package api_test

import (
	"encoding/json"
	"testing"

	"mirnode/client"
)

func TestAKeyForADomainThatIsBeingVerified(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.newSeller(t, "boots.example")
	keyPath, first := "/issuers/"+shop.id+"/events/key", event("4711", "transaction.completed", at)
	const forBoots = `{"domain":"Boots.example"}`
	answered(t, "before the verification begins", shop.post(t, keyPath, forBoots), 403, "nor begun to verify")
	answered(t, "no domain", shop.post(t, keyPath, `{"domain":"not a domain"}`), 400)

	answered(t, "the beginning", shop.post(t, "/issuers/"+shop.id+"/domain", `{"domain":"boots.example"}`), 200)
	w := shop.post(t, keyPath, forBoots)
	answered(t, "a pending domain", w, 200, `"visibility":"private"`, `"state":"missing"`, "/domain/check")
	var pending struct{ Keys []map[string]any }
	must(t, json.Unmarshal(w.Body.Bytes(), &pending))
	shop.publishes(t, pending.Keys...)
	value := pending.Keys[0]["value"].(string)
	answered(t, "a repeat, which asks no DNS", shop.post(t, keyPath, forBoots), 200, value, `"state":"missing"`)
	answered(t, "an event before the verification", shop.post(t, "/events", first), 403, "no verified domain")

	shop.verifies(t, shop.domain)
	answered(t, "the verified domain", shop.post(t, keyPath, forBoots), 200, value, `"state":"published"`)
	answered(t, "an event", shop.post(t, "/events", first), 201, `"private":true`)
}

func TestAKeyForAPendingDomainChangesNothingElse(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	keyPath := "/issuers/" + shop.id + "/events/key"
	answered(t, "the choice", shop.post(t, keyPath, `{"visibility":"public"}`), 200)
	shop.publishes(t, shop.eventKeys(t, "GET", "")...)

	other := f.seller(t, "shoes.example")
	for _, s := range []*seller{shop, other} {
		answered(t, "a verification", s.post(t, "/issuers/"+s.id+"/domain", `{"domain":"boots.example"}`), 200)
	}
	answered(t, "another shop's key", other.post(t, "/issuers/"+other.id+"/events/key", `{"domain":"boots.example"}`), 200)
	answered(t, "a second domain", shop.post(t, "/issuers/"+shop.id+"/domain", `{"domain":"socks.example"}`), 200)
	answered(t, "a choice for it", shop.post(t, keyPath, `{"domain":"socks.example","visibility":"private"}`), 400)
	answered(t, "its key", shop.post(t, keyPath, `{"domain":"socks.example"}`), 200)

	w := shop.post(t, "/events", event("4711", "transaction.completed", at))
	answered(t, "an event", w, 201)
	answered(t, "its claim", f.get(t, "/claims/"+members(t, w)["claimId"].(string)), 200, `"domain":"boots.example"`)
	if keys := shop.erasureKeys(t); len(keys) != 1 || keys[0].Domain != "boots.example" {
		t.Errorf("the shop has %d keys to save, want only that of boots.example", len(keys))
	}
	if keys := other.erasureKeys(t); len(keys) != 0 {
		t.Errorf("the other shop has %d keys to save, want none", len(keys))
	}
}

func (s *seller) erasureKeys(t *testing.T) []client.ErasureKey {
	t.Helper()
	w := s.post(t, "/issuers/"+s.id+"/events/key/export", `{"forErasure":true}`)
	answered(t, "the keys for erasures", w, 200, `"erasureKeys":[`)
	var answer client.ExportedEventKeys
	must(t, json.Unmarshal(w.Body.Bytes(), &answer))
	return answer.ErasureKeys
}

func TestTheKeysThatEraseIncludeReplacedOnesAndEarlierDomains(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	keyPath := "/issuers/" + shop.id + "/events/key"
	wantKeys := func(when string, want int) []client.ErasureKey {
		t.Helper()
		keys := shop.erasureKeys(t)
		if len(keys) != want {
			t.Fatalf("%s, there are %d keys to save, want %d", when, len(keys), want)
		}
		return keys
	}
	wantKeys("before events have been started", 0)
	answered(t, "a start without a choice", shop.post(t, keyPath, ""), 200)
	shop.publishes(t, shop.eventKeys(t, "GET", "")...)
	answered(t, "a private event", shop.post(t, "/events", event("1", "account.created", at)), 201)
	wantKeys("with only private events", 0)

	answered(t, "public from now on", shop.post(t, keyPath, `{"visibility":"public"}`), 200)
	answered(t, "a public event", shop.post(t, "/events", event("2", "account.created", at)), 201)
	answered(t, "private again", shop.post(t, keyPath, `{"visibility":"private"}`), 200)
	old := wantKeys("after a public event", 1)[0]

	shop.publishes(t, shop.eventKeys(t, "POST", "/rotate")[1])
	if left := shop.eventKeys(t, "GET", ""); len(left) != 1 {
		t.Fatalf("the node shows %d keys, want the old one retired", len(left))
	}
	keys := wantKeys("after a rotation", 2)
	if keys[0].PrivateKey != old.PrivateKey || keys[0].Published || !keys[1].Published {
		t.Error("the keys are in another order or state, want the unpublished old key, and then the published one")
	}

	shop.verifies(t, "shoes.example")
	wantKeys("after a change of domain", 2)
	shop.badge(t, "UNVERIFIED")
	wantKeys("without a verified domain", 2)
	answered(t, "the stop", shop.send(t, "DELETE", keyPath, ""), 200)
	wantKeys("after the stop", 0)
}
