package api_test

import (
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/feed"
)

func TestWebhooksRecordTheirCreator(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	owner, admin := w.members[accounts.RoleOwner], w.members[accounts.RoleAdmin]
	issuer := members(t, owner.send("POST", "/issuers", `{"name":"Shop","organisation":"`+w.id+`"}`))["id"].(string)
	add := func(b *browser) client.Webhook {
		return decoded[client.Webhook](t, b.send("POST", "/webhooks", `{"url":"`+w.receiver.URL+`"}`, "x-issuer", issuer))
	}
	owners, admins := add(owner), add(admin)
	if !strings.HasPrefix(admins.CreatedBy, "acc_") || admins.CreatedBy == owners.CreatedBy {
		t.Fatalf("the owner created %+v, and the admin %+v", owners, admins)
	}
	_, err := w.api.Feed.AddWebhook(t.Context(), issuer, "", w.receiver.URL, feed.Filter{})
	must(t, err)
	expect(t, owner.send("DELETE", "/orgs/"+w.id+"/members/"+admins.CreatedBy+"/credentials", ""), 200, admins.ID)
	left := owner.send("GET", "/webhooks", "", "x-issuer", issuer)
	expect(t, left, 200, `"createdBy":"`+owners.CreatedBy+`"`)
	if hooks := decoded[client.Webhooks](t, left).Webhooks; len(hooks) != 2 {
		t.Errorf("left: %+v", hooks)
	}
}
