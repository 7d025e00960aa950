package api_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestNearDuplicates(t *testing.T) {
	for _, visibility := range []string{"public", "private"} {
		shop := newFixture(t, unlimited).seller(t, "boots.example")
		shop.chooses(t, visibility)
		shop.publishes(t, shop.eventKeys(t, "POST", "")...)
		for i, c := range []struct {
			first, second, kind string
			warns               bool
		}{
			{"10.250", "10", "completed", true},
			{"10.750", "11", "completed", true},
			{"10", "10.250", "completed", true},
			{"37.123456789", "37.123457", "completed", true},
			{"37.123457", "37.123", "completed", true},
			{"37.123", "37.123456789", "completed", true},
			{"37.1996", "37.200", "completed", true},
			{"37.123456", "37.124", "completed", false},
			{"37.123", "37.124", "completed", false},
			{"10.250", "10.750", "completed", false},
			{"10.250", "12", "completed", false},
			{"10", "11", "completed", false},
			{"10.250", "10", "fulfilled", false},
		} {
			user, minute := fmt.Sprint("user", i), "2026-11-22T09:30:"
			answered(t, "the first", shop.post(t, "/events", event(user, "transaction.completed", minute+c.first+"Z")), 201)
			body := event(user, "transaction."+c.kind, minute+c.second+"Z")
			if i%2 == 0 {
				body = "[" + body + "]"
			}
			got := shop.post(t, "/events?receipts=false", body).Body.String()
			if !strings.Contains(got, `"duplicate":false`) || strings.Contains(got, `"warning"`) != c.warns {
				t.Errorf("%s, %s after :%s: got %s, want a new claim with warning = %t", visibility, body, c.first, got, c.warns)
			}
		}
	}
}
