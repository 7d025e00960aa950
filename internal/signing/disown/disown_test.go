package disown

import (
	"slices"
	"testing"
	"time"

	"mirnode/client"
)

// A replaced key stays published with an expiry time, but its reports do not count.
func TestAnExpiredKeyIsNotSuggestedAsASigner(t *testing.T) {
	now := time.Date(2026, time.December, 1, 12, 0, 0, 0, time.UTC)
	report := &client.KeyReport{
		Keys: []client.DomainKey{
			{Fingerprint: "expired", Expires: now.Add(-time.Hour)},
			{Fingerprint: "expiring", Expires: now.Add(time.Hour)},
			{Fingerprint: "current"},
			{Fingerprint: "intruder"},
		},
		KeyFacts: []client.KeyFacts{
			{Fingerprint: "current", FirstSeen: now.AddDate(-1, 0, 0)},
			{Fingerprint: "expiring", FirstSeen: now.AddDate(-2, 0, 0)},
			{Fingerprint: "expired", FirstSeen: now.AddDate(-3, 0, 0)},
			{Fingerprint: "removed", FirstSeen: now.AddDate(-4, 0, 0)},
			{Fingerprint: "intruder", FirstSeen: now},
		},
	}
	want := []string{"expiring", "current"}
	if got := Signers(report, "intruder", now); !slices.Equal(got, want) {
		t.Errorf("Signers(intruder) = %v, want %v", got, want)
	}
}
