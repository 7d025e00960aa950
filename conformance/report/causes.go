package report

import (
	"cmp"
	"slices"

	"mirnode/conformance"
	"mirnode/internal/base/amount"
)

// cause is something that has kept cases from being tested.
type cause struct {
	Text     string
	Untested []*conformance.Outcome // at least one
	Failed   []*conformance.Outcome // cases whose rule has failed for want of the same thing
}

// causes groups the cases that could not be tested, with the most frequent cause first.
func causes(r *conformance.Result) []cause {
	var list []cause
	find := func(o *conformance.Outcome) int {
		return slices.IndexFunc(list, func(c cause) bool { return c.Text == o.Finding.Cause })
	}
	for _, o := range withStatus(r, conformance.Skip) {
		if !o.Finding.Untested {
			continue
		}
		if find(o) < 0 {
			list = append(list, cause{Text: o.Finding.Cause})
		}
		shared := &list[find(o)]
		shared.Untested = append(shared.Untested, o)
	}
	for _, o := range withStatus(r, conformance.Fail) {
		if at := find(o); at >= 0 {
			list[at].Failed = append(list[at].Failed, o)
		}
	}
	slices.SortStableFunc(list, func(a, b cause) int {
		return cmp.Compare(len(b.Untested)+len(b.Failed), len(a.Untested)+len(a.Failed))
	})
	return list
}

// untested says how many cases could not be tested, and mostly why. It is "" if there are none.
func untested(r *conformance.Result) string {
	all := causes(r)
	if len(all) == 0 {
		return ""
	}
	return amount.Count(r.Untested(), "case") + " could not be tested, " +
		pick(len(all), "because ", "partly because ") + all[0].Text
}

func idsOf(outcomes []*conformance.Outcome) []string {
	ids := make([]string, len(outcomes))
	for i, o := range outcomes {
		ids[i] = o.Case.ID
	}
	return ids
}
