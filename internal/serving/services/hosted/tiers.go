package hosted

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Use is something that a plan limits, and that is counted for each payer.
type Use string

// The uses.
const (
	UseLookups Use = "lookups" // requests that look up many files
	UseWrites  Use = "writes"  // assertions, revocations with a successor, and edits
	UseEvents  Use = "events"
	UseClaims  Use = "claims"  // that partners submit, at a node that takes claims from them alone
	UseHistory Use = "history" // requests for the history of a subject
)

// Uses returns all of them.
func Uses() []Use { return []Use{UseLookups, UseWrites, UseEvents, UseClaims, UseHistory} }

// Period is the time in which a number of uses is allowed.
type Period string

// The periods. Limits of the first three refill steadily. Those of a day and a month are quotas, which
// begin anew at midnight UTC.
const (
	Second Period = "second"
	Minute Period = "minute"
	Hour   Period = "hour"
	Day    Period = "day"
	Month  Period = "month"
)

var (
	steady = map[Period]time.Duration{Second: time.Second, Minute: time.Minute, Hour: time.Hour}
	quotas = []Period{Day, Month}
)

// Steady returns how long a period that refills steadily takes, or 0 for a quota.
func (p Period) Steady() time.Duration { return steady[p] }

// DefaultTier is the name of the tier of all that have no plan. There need not be one.
const DefaultTier = "default"

// maxLimit bounds a limit's number, so that sums of them cannot overflow.
const maxLimit = 1_000_000_000

// Limit allows so many uses in a period.
type Limit struct {
	Use   Use    `json:"use"`
	Count int    `json:"limit"`
	Per   Period `json:"per"`
}

// Tier has the limits of a plan: for each use at most one that refills steadily, and one of each
// quota.
type Tier []Limit

// ParseTier reads limits such as "lookups=30/minute events=1000/day". The error says what is wrong.
func ParseTier(text string) (Tier, error) {
	var tier Tier
	for _, word := range strings.Fields(text) {
		use, rest, _ := strings.Cut(word, "=")
		count, per, ok := strings.Cut(rest, "/")
		n, err := strconv.Atoi(count)
		l := Limit{Use: Use(use), Count: n, Per: Period(per)}
		switch {
		case !ok || err != nil:
			return nil, fmt.Errorf("%q: write it like lookups=30/minute or events=1000/day", word)
		case n < 1 || n > maxLimit:
			return nil, fmt.Errorf("%q: write a number from 1 to %d, or leave it out for no limit", word, maxLimit)
		case !slices.Contains(Uses(), l.Use):
			return nil, fmt.Errorf("%q: %q is not one of lookups, writes, events, claims, history", word, use)
		case steady[l.Per] == 0 && !slices.Contains(quotas, l.Per):
			return nil, fmt.Errorf("%q: %q is not one of second, minute, hour, day, month", word, per)
		}
		for _, earlier := range tier {
			if earlier.Use == l.Use && (earlier.Per == l.Per || earlier.Per.Steady() > 0 && l.Per.Steady() > 0) {
				return nil, fmt.Errorf("%q: there is already a limit on %s per %s", word, use, earlier.Per)
			}
		}
		tier = append(tier, l)
	}
	if len(tier) == 0 {
		return nil, fmt.Errorf("%q has no limits: add some, such as lookups=30/minute events=1000/day", text)
	}
	return tier, nil
}

// String returns the limits in the form that ParseTier reads.
func (t Tier) String() string {
	words := make([]string, len(t))
	for i, l := range t {
		words[i] = fmt.Sprintf("%s=%d/%s", l.Use, l.Count, l.Per)
	}
	return strings.Join(words, " ")
}

// quota returns a tier's quota, or 0 for none.
func (t Tier) quota(use Use, per Period) int {
	for _, l := range t {
		if l.Use == use && l.Per == per {
			return l.Count
		}
	}
	return 0
}
