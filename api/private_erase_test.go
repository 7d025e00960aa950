package api_test

import (
	"testing"

	"mirnode/client"
)

func TestTheOperatorErasesAPrivateEvent(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.partner(t, "boots.example")
	shop.chooses(t, "private")
	send := func(user string) client.PrivateEvent {
		return decoded[client.PrivateEvent](t, shop.post(t, "/events", event(user, "account.created", at)))
	}
	hidden, published, kept := send("1"), send("2"), send("3")
	answered(t, "somebody publishes one", f.post(t, "/claims", string(published.Claim)), 201)

	for _, id := range []string{hidden.ClaimID, published.ClaimID} {
		f.operated(t, "POST", "/admin/claims/"+id+"/erase", `{"reason":"court order"}`, 200)
		f.operated(t, "POST", "/admin/claims/"+id+"/erase", `{"reason":"court order"}`, 410)
		answered(t, "the shop's copy", shop.send(t, "GET", "/events/"+id, ""), 404)
	}
	answered(t, "sending it again", shop.post(t, "/events", event("1", "account.created", at)), 410, "operator")
	answered(t, "a stranger learns nothing", f.get(t, "/claims/"+hidden.ClaimID), 404)
	answered(t, "the public copy", f.get(t, "/claims/"+published.ClaimID), 410, "court order")
	answered(t, "another event", shop.send(t, "GET", "/events/"+kept.ClaimID, ""), 200)
}
