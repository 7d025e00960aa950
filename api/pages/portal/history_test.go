package portal_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

func TestAPreviewClaimsOnlyWhatIsKnown(t *testing.T) {
	rounded := time.Date(2017, time.December, 31, 0, 0, 0, 0, time.UTC)
	page := portal.Page{Template: "linking.html", Data: map[string]any{
		"Person": &portal.Person{Session: &accounts.Session{}},
		"Offer":  &accounts.Subject{Domain: "old.test"},
		"Preview": &client.History{
			Linked: true, Summary: true, SameAccount: 2, Events: 50, FirstSeen: rounded, LastSeen: rounded,
			Counts:     []client.HistoryCount{{Domain: "far.test", Type: "other", Events: 50}},
			Platforms:  []client.HistoryPlatform{{Domain: "far.test", Summary: true}, {Domain: "old.test"}},
			Unanswered: []client.Unanswered{{Node: "node4.test", About: "old.test", Cause: "version"}},
		},
	}}
	html, err := page.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	_, preview, _ := strings.Cut(string(html), `id="answer"`)
	for text, want := range map[string]bool{
		"When they happened: 2017.": true, "old.test cannot read summaries": true,
		"old.test will also see that 2": true, "a higher tier": true,
		"December": false, "at least 0": false, "No events": false, "are missing": false,
	} {
		if got := strings.Contains(preview, text); got != want {
			t.Errorf("the preview contains %q: %t, want %t", text, got, want)
		}
	}
}
