package quorum_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/trust/quorum"
)

var observers = strings.Fields("a.test www.a.test b.test c.test one.co.uk two.co.uk a.github.io b.github.io")

func TestWhoMakesAQuorum(t *testing.T) {
	for name, c := range map[string]struct {
		size            int
		nodes           string
		usual, stricter bool
	}{
		"nobody":                       {2, "", false, false},
		"two owners":                   {2, "a.test b.test", true, true},
		"one observer twice":           {2, "a.test a.test", false, false},
		"two names of one owner":       {2, "a.test www.a.test", false, false},
		"an observer and a stranger":   {2, "a.test stranger.test", false, false},
		"a stranger below an observer": {2, "a.test www.b.test", false, false},
		"two owners below a suffix":    {2, "one.co.uk two.co.uk", true, true},
		"two names at one company":     {2, "a.github.io b.github.io", true, false},
		"one observer is never enough": {1, "a.test", false, false},
		"no size means two":            {0, "a.test b.test", true, true},
		"too few for a larger quorum":  {3, "a.test www.a.test b.test", false, false},
		"enough for a larger quorum":   {3, "a.test b.test c.test", true, true},
	} {
		for rule, want := range map[quorum.Rule]bool{quorum.ByRegistrableDomain: c.usual, quorum.ByZone: c.stricter} {
			e := quorum.New(c.size, rule, observers...)
			for _, e := range []*quorum.Electorate{e, quorum.From(e.Describe())} {
				if got := e.Reached(strings.Fields(c.nodes)); got != want {
					t.Errorf("%s: under rule %d, Reached(%s) = %t, want %t", name, rule, c.nodes, got, want)
				}
			}
		}
	}
}

func TestVotersAsksOnlyThoseWhoCouldAddAVote(t *testing.T) {
	e := quorum.New(2, quorum.ByRegistrableDomain, observers...)
	for _, c := range []struct{ statements, voters, asked string }{
		{"b.test=yes a.test=yes", "b.test a.test", "b.test a.test"},
		{"a.test=yes www.a.test=yes", "a.test", "a.test"},
		{"a.test=no www.a.test=yes", "www.a.test", "a.test www.a.test"},
		{"a.test=no a.test=yes a.test=yes", "a.test", "a.test a.test"},
		{"stranger.test=yes b.test=no", "", "b.test"},
	} {
		var asked []string
		author := func(statement string) string { return strings.Split(statement, "=")[0] }
		voters := quorum.Voters(e, strings.Fields(c.statements), author, func(statement string) bool {
			asked = append(asked, author(statement))
			return strings.HasSuffix(statement, "=yes")
		})
		if !slices.Equal(voters, strings.Fields(c.voters)) || !slices.Equal(asked, strings.Fields(c.asked)) {
			t.Errorf("%s: got the voters %q after asking %q, want %q after %q", c.statements, voters, asked, c.voters, c.asked)
		}
	}
}

func TestTheTimesThatAQuorumSupports(t *testing.T) {
	day := func(n int) time.Time {
		if n == 0 {
			return time.Time{}
		}
		return time.Date(2026, 1, n, 0, 0, 0, 0, time.UTC)
	}
	for name, c := range map[string]struct {
		size             int
		votes            map[string]int
		earliest, latest int
	}{
		"no votes":                      {2, nil, 0, 0},
		"one owner":                     {2, map[string]int{"a.test": 1, "www.a.test": 2}, 0, 0},
		"two owners":                    {2, map[string]int{"a.test": 1, "b.test": 2}, 2, 1},
		"one outlier on each side":      {2, map[string]int{"a.test": 1, "b.test": 5, "c.test": 30}, 5, 5},
		"an owner's boldest vote":       {2, map[string]int{"a.test": 1, "www.a.test": 9, "b.test": 5}, 5, 5},
		"an owner cannot second itself": {2, map[string]int{"a.test": 8, "www.a.test": 9, "b.test": 5}, 8, 5},
		"a stranger":                    {2, map[string]int{"a.test": 1, "b.test": 5, "stranger.test": 9}, 5, 1},
		"a larger quorum":               {3, map[string]int{"a.test": 1, "b.test": 5, "c.test": 30}, 30, 1},
	} {
		votes := make(map[string]time.Time)
		for node, n := range c.votes {
			votes[node] = day(n)
		}
		e := quorum.New(c.size, quorum.ByRegistrableDomain, observers...)
		if got := e.Earliest(votes); !got.Equal(day(c.earliest)) {
			t.Errorf("%s: Earliest = %v, want %v", name, got, day(c.earliest))
		}
		if got := e.Latest(votes); !got.Equal(day(c.latest)) {
			t.Errorf("%s: Latest = %v, want %v", name, got, day(c.latest))
		}
	}
}

func TestEqualVotesKeepTheOrderOfTheObservers(t *testing.T) {
	e := quorum.New(2, quorum.ByRegistrableDomain, "c.test", "www.a.test", "c.test", "a.test", "b.test")
	votes := map[string]string{"a.test": "aa", "www.a.test": "ww", "b.test": "b", "c.test": "cc"}
	got, _ := quorum.Agreed(e, votes, func(a, b string) int { return cmp.Compare(len(a), len(b)) })
	if want := "cc"; got != want {
		t.Errorf("Agreed by length = %q, want %q", got, want)
	}
}

func TestElectoratesAreEqualIfTheyCountAlike(t *testing.T) {
	e := quorum.New(2, quorum.ByRegistrableDomain, "b.test", "a.github.io")
	for name, c := range map[string]struct {
		other *quorum.Electorate
		want  bool
	}{
		"another order":   {quorum.New(2, quorum.ByRegistrableDomain, "a.github.io", "b.test"), true},
		"a follower's":    {quorum.From(e.Describe()), true},
		"another size":    {quorum.New(3, quorum.ByRegistrableDomain, e.Observers()...), false},
		"another rule":    {quorum.New(2, quorum.ByZone, "b.test", "a.github.io"), false},
		"fewer observers": {quorum.New(2, quorum.ByRegistrableDomain, "b.test"), false},
	} {
		if got := e.Equal(c.other); got != c.want {
			t.Errorf("%s: Equal = %t, want %t", name, got, c.want)
		}
	}
}
