package api_test

import "testing"

func TestErasuresAndInvitationsWithoutAPublishedKey(t *testing.T) {
	t.Parallel()
	const user = `{"userExternalId":"4711"}`
	shop := newPeople(t, audited).partner(t, "boots.example")
	erase := "/issuers/" + shop.id + "/events/erase"
	answered(t, "a public event", shop.post(t, "/events", event("4711", "transaction.completed", at)), 201)

	shop.publishes(t)
	record := shop.eventKeys(t, "GET", "")[0]["value"].(string) // the node now knows that the key is gone
	answered(t, "an invitation", shop.post(t, "/links", user), 403, "KEY_NOT_FOUND", record)
	answered(t, "an erasure", shop.post(t, erase, user), 403, "KEY_NOT_FOUND", record)

	shop.verifies(t, "shoes.example")
	shop.domain = "shoes.example"
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	answered(t, "an erasure after a change of domain", shop.post(t, erase, user), 201, `"kept":1`)
}
