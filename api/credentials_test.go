package api_test

import (
	"slices"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

// TestCredentialsOfARemovedMember: the node knows which keys and webhooks an admin created, directly or
// through his keys, offers them when he is removed, and ends those and no others.
func TestCredentialsOfARemovedMember(t *testing.T) {
	w := newTeam(t, audited)
	anna, ben := w.members[accounts.RoleOwner], w.members[accounts.RoleAdmin]
	member, hook := "/orgs/"+w.id+"/members/"+ben.account(), `{"url":"`+w.receiver.URL+`"}`
	annas, bens := w.newIssuer(accounts.RoleOwner, "Shop"), w.newIssuer(accounts.RoleAdmin, "News")
	keys := "/issuers/" + annas.id + "/api-keys"
	direct := decoded[client.FreshAPIKey](t, ben.send("POST", keys, `{"label":"his","scopes":["manage"]}`))
	child := decoded[client.FreshAPIKey](t, w.post(t, keys, `{"label":"of his key","scopes":["manage"]}`, "x-api-key", direct.Secret))
	_, spare := annas.newAPIKey(t, "lookup")
	replaced := decoded[client.FreshAPIKey](t, ben.send("POST", keys+"/"+spare+"/rotate", ""))
	hooks := []string{
		decoded[client.Webhook](t, ben.send("POST", "/webhooks", hook, "x-issuer", annas.id)).ID,
		decoded[client.Webhook](t, bens.post(t, "/webhooks", hook)).ID,
	}
	kept := decoded[client.Webhook](t, annas.post(t, "/webhooks", hook))
	if direct.Key.CreatedBy != ben.account() || kept.CreatedBy != anna.account() {
		t.Errorf("the creators are %q and %q", direct.Key.CreatedBy, kept.CreatedBy)
	}
	first := decoded[struct{ APIKeys []client.APIKey }](t, bens.send(t, "GET", "/issuers/"+bens.id+"/api-keys", ""))
	his := append([]string{first.APIKeys[0].ID, direct.Key.ID, child.Key.ID, replaced.Key.ID}, hooks...)
	lists := func(all []client.Credential, want ...string) {
		t.Helper()
		var got []string
		for _, c := range all {
			got = append(got, c.ID)
		}
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			t.Errorf("%v, want %v", got, want)
		}
	}

	lists(decoded[client.Credentials](t, anna.send("GET", member+"/credentials", "")).Credentials, his...)
	lists(decoded[client.RemovedMember](t, anna.send("DELETE", member, "")).Credentials, his...)
	expect(t, w.get(t, keys, "x-api-key", child.Secret), 200, "apiKeys") // ending them is the owner's decision
	expect(t, anna.send("GET", "/portal/team", ""), 200, "of his key")
	expect(t, ben.send("DELETE", member+"/credentials", ""), 404, "not a member of this organisation")
	expect(t, anna.send("DELETE", "/orgs/"+w.id+"/members/ben/credentials", ""), 400, "acc_")

	late := bens.slowlyCreatesKey(`{"label":"late"}`, func() {
		lists(decoded[client.Credentials](t, anna.send("DELETE", member+"/credentials", "")).Credentials, his...)
	})
	expect(t, late, 401, "revoked")
	for _, key := range []string{bens.apiKey, direct.Secret, child.Secret, replaced.Secret} {
		expect(t, w.get(t, keys, "x-api-key", key), 401, "not known")
	}
	if left := decoded[client.Webhooks](t, annas.send(t, "GET", "/webhooks", "")).Webhooks; len(left) != 1 || left[0].ID != kept.ID {
		t.Errorf("the webhooks are %v", left)
	}
	lists(decoded[client.Credentials](t, anna.send("DELETE", member+"/credentials", "")).Credentials)
}

func TestLabelsAndWebhooksRefuseControlCharacters(t *testing.T) {
	f := newFixture(t, audited)
	news := f.publisher(t, "News")
	for _, odd := range []string{`\u202e`, `\u2066`, `\u2028`, `\u009b`} {
		expect(t, news.post(t, "/issuers/"+news.id+"/api-keys", `{"label":"a`+odd+`b"}`), 400, "control")
		expect(t, news.post(t, "/webhooks", `{"url":"`+f.receiver.URL+`/a`+odd+`b"}`), 400, "control")
		expect(t, f.operate(t, "POST", "/admin/issuers/"+news.id+"/plan", `{"plan":"a`+odd+`b"}`), 400, "control")
	}
}
