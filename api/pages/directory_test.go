package pages_test

import (
	"html"
	"strings"
	"testing"
	"time"

	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/rules/directory"
	"mirnode/protocol"
	"mirnode/store"
)

func TestDomainSaysOnceSinceWhenItIsVerified(t *testing.T) {
	then := time.Date(2026, 3, 4, 5, 6, 0, 0, time.UTC)
	const plain, caution = "This domain has been verified since", "has been verified for less than 30 days"
	for name, test := range map[string]struct {
		holder         client.Verification
		plain, caution bool
	}{
		"an old domain":               {client.Verification{Since: then}, true, false},
		"a new domain":                {client.Verification{Since: then, Recent: true}, false, true},
		"a caution with another date": {client.Verification{Since: then.AddDate(1, 0, 0), Recent: true}, true, true},
	} {
		test.holder.By, test.holder.Domain = protocol.ByDomain, "news.example"
		issuer := client.Issuer{Status: protocol.IssuerVerified, Verified: true, Verification: &test.holder}
		page, err := pages.Append(nil, pages.NewDomain(pages.Site{}, &directory.Domain{
			Name: "news.example", Since: then, Holders: []directory.Profile{{Issuer: issuer}},
		}, directory.View{}))
		_, main, _ := strings.Cut(string(page), "<main")
		if err != nil || strings.Contains(main, plain) != test.plain || strings.Contains(main, caution) != test.caution {
			t.Errorf("%s: want the state: %t, and the caution: %t: %v\n%s", name, test.plain, test.caution, err, main)
		}
	}
}

// These are the states that take a failing federation, or a dishonest home, to bring about.
func TestDirectoryWarnsOfTrouble(t *testing.T) {
	then := time.Date(2026, 3, 4, 5, 6, 0, 0, time.UTC)
	issuer := client.Issuer{
		Home: "home.example", Status: protocol.IssuerVerified, Verified: true, HasAnchoredKey: true,
		Verification: &client.Verification{By: protocol.ByDomain, Domain: "news.example", Since: then},
	}
	stale := directory.Gaps{Coverage: &client.Coverage{State: client.CoverageStale, CurrentAsOf: then}}
	warning := words.Coverage(stale.Coverage)
	domain := func(s directory.Statements) pages.Page {
		return pages.NewDomain(pages.Site{}, &directory.Domain{
			Name: "news.example", Since: then, Holders: []directory.Profile{{Issuer: issuer}}, Statements: s,
		}, directory.View{})
	}
	forged := client.Assertion{Type: protocol.NotIssuedBy, Issuer: issuer, Anchor: "home", Scope: "We lied"}
	lostHome := directory.Gaps{Coverage: &client.Coverage{State: client.CoverageCurrent, StaleHomes: []string{"home.example"}}}
	frozen := directory.Log{LogStatus: store.LogStatus{Origin: "a.example/mir", Size: 1, Frozen: true}}
	unknown := &directory.Content{Entry: directory.Entry{Entry: protocol.Entry{Kind: "verified-by-police"}}}

	for name, test := range map[string]struct {
		page       pages.Page
		has, lacks string
	}{
		"a stale domain": {domain(directory.Statements{Gaps: stale}), warning, "No denials are on record"},
		"a stale issuer": {pages.NewIssuer(pages.Site{}, &directory.Issuer{Statements: directory.Statements{Gaps: stale}},
			directory.View{}), warning, "No denials are on record"},
		"stale claims":  {pages.Claims{Found: &directory.Claims{Gaps: stale}, Filter: pages.ClaimFilter{Subject: hash}}, warning, "are on record"},
		"a stale name":  {pages.Named{Found: &directory.Namesakes{Coverage: stale.Coverage}}, warning, "Verified since"},
		"a silent home": {domain(directory.Statements{Gaps: lostHome}), "home server of", "No denials are on record"},
		"a key of the home's": {domain(directory.Statements{Denials: directory.List{Assertions: []client.Assertion{forged}}}),
			"has not confirmed", "We lied"},
		"a frozen log":    {pages.Log{Log: frozen}, "two different histories", "up to date"},
		"an unknown kind": {pages.Entry{Log: frozen, Content: unknown}, "does not know this kind", "police"},
	} {
		page, err := pages.Append(nil, test.page)
		_, main, _ := strings.Cut(html.UnescapeString(string(page)), "<main")
		if err != nil || !strings.Contains(main, test.has) || strings.Contains(main, test.lacks) {
			t.Errorf("%s: want %q without %q: %v\n%s", name, test.has, test.lacks, err, main)
		}
	}
}
