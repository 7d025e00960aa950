package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/client"
)

// withPast returns an issuer whose domain has a public claim from an earlier issuer, and that one's export.
func (f *fixture) withPast(t *testing.T) (next *seller, exported string) {
	t.Helper()
	former := f.seller(t, "boots.example")
	former.publishes(t, former.eventKeys(t, "POST", "")...)
	answered(t, "the former issuer's event", former.post(t, "/events", event("ann", "account.created", at)), 201)
	exported = members(t, former.post(t, "/issuers/"+former.id+"/events/subject-secret/export", ""))["secret"].(string)
	next = f.seller(t, former.domain)
	next.publishes(t, next.eventKeys(t, "POST", "")...)
	return next, exported
}

func TestADomainWithAPastChoosesItsSecret(t *testing.T) {
	for name, repeated := range map[string]int{"import": 200, "new": 201} {
		t.Run(name, func(t *testing.T) {
			shop, secret := newFixture(t, unlimited).withPast(t)
			path, again := "/issuers/"+shop.id+"/events/", event("ann", "account.created", at)
			answered(t, "the keys", shop.send(t, "GET", path+"key", ""), 200, `"secretState":"needed"`, "newSecret")
			waiting := shop.post(t, "/events", "["+again+"]")
			answered(t, "a list", waiting, 503, "subject-secret/import")
			if waiting.Header().Get("Retry-After") == "" {
				t.Error("the list's answer has no Retry-After")
			}
			for _, order := range []string{`{"userExternalId":"ann"}`, `{"subject":"` + strings.Repeat("ab", 32) + `"}`} {
				answered(t, "an erasure", shop.post(t, path+"erase", order), 409, "choose its subject secret")
			}

			if name == "import" {
				answered(t, "the import", shop.post(t, path+"subject-secret/import", `{"secret":"`+secret+`"}`), 200)
			}
			answered(t, "a new secret", shop.post(t, path+"key", `{"newSecret":true}`), 200, `"secretState":"chosen"`)
			answered(t, "the event again", shop.post(t, "/events", again), repeated)
			erased := shop.post(t, path+"erase", `{"userExternalId":"ann"}`)
			if _, warns := members(t, erased)["warning"]; erased.Code != 201 || warns != (name == "new") {
				t.Errorf("the erasure = %d %s, want 201, with a warning only after a new secret", erased.Code, erased.Body)
			}
		})
	}
}

func TestErasedUsersTravelInPages(t *testing.T) {
	shop, secret := newFixture(t, unlimited).withPast(t)
	path := "/issuers/" + shop.id + "/events/subject-secret/"
	erasedAt := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	users := make([]client.ErasedUser, client.MaxErasedUsers+1)
	for i := range users {
		users[i] = client.ErasedUser{Digest: fmt.Sprintf("%032x", i), ErasedAt: erasedAt}
	}
	list := func(users ...client.ErasedUser) string { return encoded(map[string]any{"erasedUsers": users}) }
	for body, want := range map[string]string{
		list(users...): "several requests",
		list(client.ErasedUser{Digest: "ann", ErasedAt: erasedAt}): "32 hex digits",
		`{}`: "no secret",
	} {
		answered(t, "a wrong import", shop.post(t, path+"import", body), 400, want)
	}
	answered(t, "a wrong cursor", shop.post(t, path+"export", `{"cursor":"1"}`), 400, "nextCursor")

	answered(t, "a full page", shop.post(t, path+"import", list(users[1:]...)), 200)
	answered(t, "an event in between", shop.post(t, "/events", event("ben", "account.created", at)), 503)
	users[0].ErasedAt = erasedAt.AddDate(100, 0, 0)
	users[1].ErasedAt = erasedAt.Add(-time.Hour)
	last := encoded(map[string]any{"secret": secret, "erasedUsers": users[:2]})
	answered(t, "the last page", shop.post(t, path+"import", last), 200)

	var first, second client.ExportedSecret
	must(t, json.Unmarshal(shop.post(t, path+"export", "").Body.Bytes(), &first))
	must(t, json.Unmarshal(shop.post(t, path+"export", `{"cursor":"`+first.NextCursor+`"}`).Body.Bytes(), &second))
	if len(first.ErasedUsers) != client.MaxErasedUsers || len(second.ErasedUsers) != 1 || second.NextCursor != "" {
		t.Fatalf("the pages have %d and %d users, and then the cursor %q, want %d, 1 and none", len(first.ErasedUsers),
			len(second.ErasedUsers), second.NextCursor, client.MaxErasedUsers)
	}
	if got := first.ErasedUsers[0].ErasedAt; !got.Before(users[0].ErasedAt) {
		t.Errorf("an erasure in the future is exported as %v, want the time of its import", got)
	}
	if got := first.ErasedUsers[1].ErasedAt; !got.Equal(erasedAt) {
		t.Errorf("a user with two times is exported with %v, want the later, %v", got, erasedAt)
	}
}
