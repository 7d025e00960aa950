package words_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

func TestHeadlinesStateCoverage(t *testing.T) {
	said := []client.Assertion{{ID: "assertion_1", Type: protocol.IssuedBy, Issuer: client.Issuer{Home: "home.test"}}}
	stale := client.Coverage{State: client.CoverageStale, CurrentAsOf: time.Date(2027, 3, 1, 9, 30, 0, 0, time.UTC)}
	partial := client.Coverage{State: client.CoveragePartial}
	forked := client.Coverage{State: client.CoveragePartial, Reasons: []string{client.ReasonFork, client.ReasonHeldBack}}
	const fork = "two different histories, so this server may have missed records, such as a denial or a withdrawal."
	aside := client.Coverage{State: client.CoverageCurrent, SetAside: 1, StaleHomes: []string{"home.test"}}
	silent := stale
	silent.Silent = &client.Silence{Nodes: 1, Of: 100, Since: stale.CurrentAsOf}
	silentHome, cutOff := silent, silent
	silentHome.StaleHomes = aside.StaleHomes
	cutOff.State, cutOff.CutOff = client.CoverageCurrent, true
	for _, c := range []struct {
		said              []client.Assertion
		coverage          client.Coverage
		headline, caution string
	}{
		{nil, silent, "No statement about this file was found", ""},
		{said, silent, "is theirs", ""},
		{said, silentHome, "is theirs", "so it may have missed a withdrawal."},
		{said, cutOff, "is theirs", "such as a denial or a withdrawal."},
		{nil, aside, "Nobody has said anything about this file", ""},
		{nil, stale, "out of date since 1 March 2027, 09:30 UTC, so it may have missed statements about this file", ""},
		{nil, partial, "lacks some records, so it may have missed statements about this file", ""},
		{said, stale, "is theirs (as of 1 March 2027, 09:30 UTC)", "such as a denial or a withdrawal."},
		{said, partial, "is theirs (from incomplete records)", "such as a denial or a withdrawal."},
		{nil, forked, "may have missed statements about this file", fork},
		{said, forked, "is theirs (from incomplete records)", fork},
		{said, aside, "is theirs", "so it may have missed a withdrawal."},
	} {
		l := &client.Lookup{Assertions: c.said, Coverage: &c.coverage}
		similar, _ := words.ReadSimilar(l, &client.Similar{Code: "ISCC:EE"}, "node.test")
		for _, r := range []*words.Reading{words.Read(l, "node.test"), badgeOn(l, ""), similar} {
			var cautions string
			for _, caution := range r.Cautions {
				cautions += caution.String()
			}
			noted := strings.Contains(r.Caveat, "One of 100 servers has been silent since 1 March 2027, 09:30 UTC")
			if want := c.said == nil && c.coverage.Silent != nil; noted != want {
				t.Errorf("%+v has the caveat %q, want it to mention the silence: %v", c.coverage, r.Caveat, want)
			}
			headline := strings.Replace(r.Headline.String(), "this exact file", "this file", 1)
			if !strings.HasSuffix(headline, c.headline) || !strings.HasSuffix(cautions, c.caution) {
				t.Errorf("%+v reads %q, %q; want %q, %q", c.coverage, r.Headline, cautions, c.headline, c.caution)
			}
		}
	}
}

func TestTheOwnLogIsNotCalledACopy(t *testing.T) {
	log := client.CoveredLog{Source: client.SourceOwn, Health: client.HealthCatchingUp, Cause: client.ReasonMissingLog}
	if _, got := words.LogHealth(&log); !strings.Contains(got, "its own log") {
		t.Errorf("the cause is %q, want a sentence about the node's own log", got)
	}
}
