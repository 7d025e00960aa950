package disown

import (
	"slices"
	"strings"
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

func TestAReportSaysFromWhenItCounts(t *testing.T) {
	day := func(n int) time.Time { return time.Date(2026, time.December, n, 12, 0, 0, 0, time.UTC) }
	use := &client.KeyUse{Records: []client.SignedRecord{{LoggedAt: day(5)}, {LoggedAt: day(9)}}}
	for name, c := range map[string]struct {
		given, counted   time.Time
		basis            string
		verdict, uncover string
	}{
		"all is covered": {day(1), day(1), client.BasisOlder, "since 2026-12-01T12:00:00Z is given", ""},
		"the owner's key was seen later": {day(1), day(3).Add(time.Millisecond), client.BasisOlder,
			"since 2026-12-03T12:00:01Z is given as your domain's word, and histories leave out those claims. It does not count", ""},
		"and later than a record": {day(1), day(7), client.BasisOlder, "since 2026-12-07T12:00:00Z",
			"logged before 2026-12-07T12:00:00Z, and an earlier date would not change that"},
		"the date is too late": {day(7), day(7), client.BasisOlder, "since 2026-12-07T12:00:00Z", "again with an earlier date"},
		"a theft":              {day(7), day(7), client.BasisLinked, "since 2026-12-07T12:00:00Z", "logged before 2026-12-07T12:00:00Z."},
	} {
		report := Report{
			CompromiseNotice: client.CompromiseNotice{Since: c.given}, Theft: &client.Theft{Since: c.counted, Basis: c.basis},
		}
		if got := report.Explain(); !strings.Contains(got, c.verdict) {
			t.Errorf("%s: Explain() = %q, want it to contain %q", name, got, c.verdict)
		}
		if got := report.Uncovered(use); !strings.Contains(got, c.uncover) || (got == "") != (c.uncover == "") {
			t.Errorf("%s: Uncovered() = %q, want %q in it", name, got, c.uncover)
		}
	}
}
