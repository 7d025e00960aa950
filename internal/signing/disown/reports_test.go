package disown_test

import (
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/signing/disown"
)

func TestWhichReportsStand(t *testing.T) {
	reported := time.Date(2026, 12, 18, 15, 0, 0, 0, time.UTC)
	corrected := reported.Add(time.Hour)
	byFirst := client.Theft{SignedBy: "first", Since: reported, LoggedAt: reported}
	bySecond := client.Theft{SignedBy: "second", Since: corrected, LoggedAt: corrected}
	forOneIssuer := bySecond
	forOneIssuer.Issuers = []string{"issuer_1"}
	const waiting, younger = client.UnmetStillPublished, client.UnmetNotOlder
	for _, c := range []struct {
		name          string
		first, second string // the unmet condition of the report, and that of its correction
		thefts        []client.Theft
		want          []string
	}{
		{"the correction counts", "", "", []client.Theft{bySecond}, []string{"second"}},
		{"a younger key corrects", "", younger, []client.Theft{byFirst}, []string{"first"}},
		{"both wait for the removal", waiting, waiting, nil, []string{"first", "second"}},
		{"only the correction waits", "", waiting, []client.Theft{byFirst}, []string{"first"}},
		{"the correction covers one issuer", "", younger, []client.Theft{byFirst, forOneIssuer}, []string{"first"}},
		{"neither can count", younger, younger, nil, nil},
	} {
		facts := client.KeyFacts{Thefts: c.thefts, Compromises: []client.CompromiseNotice{
			{SignedBy: "first", Since: reported, LoggedAt: reported, Unmet: c.first},
			{SignedBy: "second", Since: corrected, LoggedAt: corrected, Unmet: c.second},
		}}
		var got []string
		for _, report := range disown.Reports(facts, true) {
			if report.Stands() {
				got = append(got, report.SignedBy)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the reports of %v, want those of %v", c.name, got, c.want)
		}
	}
}
