package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/internal/base/amount"
)

// Verdict is the result in one line: whether the target conforms, and how much was tested. Expected
// failures count as failures: the list is for exit codes. If only a part ran, the verdict says so.
func Verdict(r *conformance.Result) string {
	if r.Selection.Profile != "" {
		return fmt.Sprintf("%s (%s profile)", verdictOf(r), r.Selection.Profile)
	}
	return verdictOf(r)
}

func verdictOf(r *conformance.Result) string {
	must, should := r.Tally(cases.Must), r.Tally(cases.Should)
	fails := failures(must, should)
	switch {
	case r.Broke != "":
		why, _, _ := strings.Cut(r.Broke, "\n") // the rest is the end of its log
		return fmt.Sprintf("does not conform: %s; until then, %s", why, soFar(r, fails)) + notes(r)
	case r.Interrupted:
		return fmt.Sprintf("not finished, %s; so far, %s", cmp.Or(r.Stopped, "the run was interrupted"),
			soFar(r, fails)) + notes(r)
	case r.Untested() > 0 && must.Failed == 0:
		return "no verdict: " + soFar(r, fails) + notes(r)
	case must.Ran+should.Ran == 0:
		return "no MUST or SHOULD requirement was tested" + notes(r)
	case must.Failed > 0:
		return "does not conform: " + fails + partOf(r, "; %s were run") + notes(r)
	case should.Failed > 0:
		return "conforms" + partOf(r, " in what was run, %s,") + " but for " + countFailed(should, "SHOULD", "") +
			": every MUST that was tested holds" + notes(r)
	case partial(r):
		return "conforms in what was run: " + partOf(r, "%s") + notes(r)
	}
	return fmt.Sprintf("conforms: %d of %d passed", must.Passed+should.Passed, must.Ran+should.Ran) + notes(r)
}

// partial reports whether cases for this kind of target did not run, selected or not.
func partial(r *conformance.Result) bool {
	ran, all := r.Extent()
	return ran < all
}

// partOf says how much ran, if that is not all.
func partOf(r *conformance.Result, format string) string {
	if !partial(r) {
		return ""
	}
	ran, all := r.Extent()
	return fmt.Sprintf(format, fmt.Sprintf("%d of %s", ran, amount.Count(all, "case")))
}

// soFar is the verdict on an unfinished run, which is never that the target conforms.
func soFar(r *conformance.Result, fails string) string {
	ran, all := r.Extent()
	return fmt.Sprintf("in %d of %s, %s", ran, amount.Count(all, "case"), cmp.Or(fails, "nothing failed"))
}

// failures says how many MUST and SHOULD cases failed; "": none.
func failures(must, should conformance.Tally) string {
	var got []string
	if must.Failed > 0 {
		got = append(got, countFailed(must, "MUST", " fail"))
	}
	if should.Failed > 0 {
		got = append(got, countFailed(should, "SHOULD", " fail"))
	}
	return strings.Join(got, "; ")
}

// countFailed counts the failures of a level, and the expected ones among them.
func countFailed(t conformance.Tally, level, verb string) string {
	got := fmt.Sprintf("%d of %d %s%s", t.Failed, t.Ran, level, verb)
	switch {
	case t.Listed == 0:
		return got
	case t.Listed < t.Failed:
		return fmt.Sprintf("%s, %d of them listed as known", got, t.Listed)
	case t.Failed == 1:
		return got + ", listed as known"
	}
	return got + ", all of them listed as known"
}

// notes are what a verdict must mention: cases that did not run, and unexpected passes.
func notes(r *conformance.Result) string {
	var got strings.Builder
	if why := untested(r); why != "" {
		got.WriteString("; " + why)
	}
	unreached := 0
	for i := range r.Outcomes {
		if r.NotReached(&r.Outcomes[i]) {
			unreached++
		}
	}
	counts := r.Counts()
	for _, more := range []struct {
		n    int
		what string
	}{{unreached, "not run"}, {counts.Skip - unreached - r.Untested(), "skipped"}, {counts.UnexpectedPass,
		"passed though listed: take " + pick(counts.UnexpectedPass, "it", "them") +
			" off the list of expected failures"}} {
		if more.n > 0 {
			fmt.Fprintf(&got, "; %d %s", more.n, more.what)
		}
	}
	return got.String()
}

// extent says how many of the cases were selected, and by which patterns.
func extent(r *conformance.Result) string {
	s := &r.Selection
	if s.All == 0 {
		return ""
	}
	if s.Chosen >= s.All {
		return fmt.Sprintf("all %s for this kind of target", amount.Count(s.All, "case"))
	}
	got := fmt.Sprintf("a selection: %d of %s for this kind of target", s.Chosen, amount.Count(s.All, "case"))
	var by []string
	for _, pattern := range s.Only {
		by = append(by, "--only "+visibleLine(pattern))
	}
	for _, pattern := range s.Skip {
		by = append(by, "--skip "+visibleLine(pattern))
	}
	if len(by) > 0 {
		got += " (" + strings.Join(by, " ") + ")"
	}
	return got
}

// section is the outcomes of one section.
type section struct {
	Name     string
	Counts   conformance.Counts
	Outcomes []*conformance.Outcome // by level, failures first
}

// sections groups the outcomes by section, in the result's order.
func sections(r *conformance.Result) []section {
	var list []section
	for i := range r.Outcomes {
		o := &r.Outcomes[i]
		if last := len(list) - 1; last < 0 || list[last].Name != o.Case.Section() {
			list = append(list, section{Name: o.Case.Section()})
		}
		s := &list[len(list)-1]
		s.Outcomes = append(s.Outcomes, o)
		s.Counts.Add(o.Status)
	}
	for _, s := range list {
		slices.SortStableFunc(s.Outcomes, byLevelAndStatus)
	}
	return list
}

func byLevelAndStatus(a, b *conformance.Outcome) int {
	return cmp.Or(cmp.Compare(levelRank(a), levelRank(b)), cmp.Compare(statusRank(a), statusRank(b)),
		strings.Compare(a.Case.ID, b.Case.ID))
}

func levelRank(o *conformance.Outcome) int {
	return slices.Index(cases.Levels(), o.Case.Requirement.Level)
}

func statusRank(o *conformance.Outcome) int { return slices.Index(conformance.Statuses(), o.Status) }

// withStatus returns the outcomes of a status by level, and otherwise in the run's order.
func withStatus(r *conformance.Result, status conformance.Status) []*conformance.Outcome {
	var list []*conformance.Outcome
	for i := range r.Outcomes {
		if r.Outcomes[i].Status == status {
			list = append(list, &r.Outcomes[i])
		}
	}
	slices.SortStableFunc(list, func(a, b *conformance.Outcome) int { return cmp.Compare(levelRank(a), levelRank(b)) })
	return list
}

// skipped is a reason for skipping cases, and which.
type skipped struct {
	Reason string
	IDs    []string
}

// skips groups the skipped cases by reason, the most frequent first; if reached is false, the cases
// that the run did not reach instead. Cases that could not be tested are left to causes.
func skips(r *conformance.Result, reached bool) []skipped {
	var list []skipped
	for _, o := range withStatus(r, conformance.Skip) {
		if r.NotReached(o) == reached || o.Finding.Untested {
			continue
		}
		i := slices.IndexFunc(list, func(s skipped) bool { return s.Reason == o.Finding.Skipped })
		if i < 0 {
			i, list = len(list), append(list, skipped{Reason: o.Finding.Skipped})
		}
		list[i].IDs = append(list[i].IDs, o.Case.ID)
	}
	slices.SortStableFunc(list, func(a, b skipped) int { return cmp.Compare(len(b.IDs), len(a.IDs)) })
	return list
}

func pick(n int, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}
