package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/accounts"
)

func TestWebhooksPageListsWhatWasNeverDelivered(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited, unlimited)
	shop, owner := w.publisher(t, "Shop"), w.members[accounts.RoleOwner]
	w.adopt(shop)
	h := &hooked{publisher: shop, t: t}
	expect(t, shop.post(t, "/webhooks", `{"url":"`+w.receiver.URL+`","types":["link.accepted"]}`), 201, "")
	if text := textOf(owner.send("GET", "/portal/webhooks", "")); strings.Contains(text, "never delivered") {
		t.Errorf("a new webhook is said to have missed events:\n%s", text)
	}
	w.receiver.down.Store(true)
	refused := h.test()
	w.receiver.choose.Store(new(func(id string) int {
		if id == refused {
			return 400
		}
		return 200
	}))
	until(t, func() bool {
		h.test()
		return len(h.state().PassedOver) > 0
	})
	owner.wantText("/portal/webhooks", "Events that were never delivered: 1",
		"test (ID "+refused+") was refused with the status 400.")
}

func TestAnExpiredAPIKeyIsMarked(t *testing.T) {
	t.Parallel()
	w := newTeam(t)
	shop, owner := w.publisher(t, "Shop"), w.members[accounts.RoleOwner]
	w.adopt(shop)
	key := map[string]any{"label": "Stall", "scopes": []string{"events"}, "expires": w.clock.Now().Add(2 * time.Minute)}
	expect(t, owner.send("POST", "/issuers/"+shop.id+"/api-keys", encoded(key)), 201, "")
	for _, expired := range []bool{false, true} {
		text := textOf(owner.send("GET", "/portal/api-keys", ""))
		if strings.Contains(text, "Stall Expired") != expired || strings.Contains(text, "· Expires") == expired {
			t.Errorf("want the key shown with expired = %t:\n%s", expired, text)
		}
		w.clock.advance(2 * time.Minute)
	}
}

func TestPartialTotalsSayHowToCountEverything(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited, unlimited)
	shop, owner := w.partner(t, "boots.example"), w.members[accounts.RoleOwner]
	w.adopt(shop.publisher)
	var events []string
	for customer := range 5001 {
		events = append(events, event(fmt.Sprint("c", customer), "transaction.completed", at))
	}
	for batch := range slices.Chunk(events, 1000) {
		expect(t, shop.post(t, "/events?receipts=false", "["+strings.Join(batch, ",")+"]"), 200, "")
	}
	owner.wantText("/portal/customers", "your latest 5000 events", "mir events list --all --type transaction.completed")
}
