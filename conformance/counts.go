package conformance

import (
	"cmp"
	"slices"
	"strings"

	"mirnode/conformance/cases"
)

// Counts are numbers of cases by status.
type Counts struct {
	Pass            int `json:"pass"`
	Fail            int `json:"fail"`
	Skip            int `json:"skip"`
	ExpectedFailure int `json:"expectedFailure"`
	UnexpectedPass  int `json:"unexpectedPass"`
	Choice          int `json:"choice"`
}

// Add counts one case.
func (c *Counts) Add(s Status) {
	switch s {
	case Pass:
		c.Pass++
	case Fail:
		c.Fail++
	case Skip:
		c.Skip++
	case ExpectedFailure:
		c.ExpectedFailure++
	case UnexpectedPass:
		c.UnexpectedPass++
	case Choice:
		c.Choice++
	}
}

// Total is the number of all cases.
func (c Counts) Total() int { return c.Ran() + c.Skip }

// Ran is the number of cases that ran.
func (c Counts) Ran() int { return c.Pass + c.Fail + c.ExpectedFailure + c.UnexpectedPass + c.Choice }

// Counts counts all outcomes.
func (r *Result) Counts() Counts {
	return r.count(func(*cases.Case) bool { return true })
}

// Untested counts the skipped cases that could not be tested because their preparation failed.
func (r *Result) Untested() int {
	untested := 0
	for i := range r.Outcomes {
		if r.Outcomes[i].Finding.Untested {
			untested++
		}
	}
	return untested
}

// LevelCounts are the counts of one level.
type LevelCounts struct {
	Level cases.Level
	Counts
}

// CountsByLevel counts each level, the strictest first, including those without a case.
func (r *Result) CountsByLevel() []LevelCounts {
	var by []LevelCounts
	for _, level := range cases.Levels() {
		by = append(by, LevelCounts{level, r.count(func(c *cases.Case) bool { return c.Requirement.Level == level })})
	}
	return by
}

// compareSections orders sections as [cases.Sections] does, with others after them.
func compareSections(a, b string) int {
	order := cases.Sections()
	rank := func(section string) int {
		if at := slices.Index(order, section); at >= 0 {
			return at
		}
		return len(order)
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), strings.Compare(a, b))
}

func (r *Result) count(which func(*cases.Case) bool) Counts {
	var counts Counts
	for i := range r.Outcomes {
		if which(r.Outcomes[i].Case) {
			counts.Add(r.Outcomes[i].Status)
		}
	}
	return counts
}

// The verdicts of a run, as exit codes of the program.
const (
	CodeConforms   = 0 // no MUST and no SHOULD failed
	CodeMustFailed = 1 // a MUST failed, an expected failure passed, or the target broke down
	CodeUnfinished = 3 // the run ended early, a case could not be tested, or nothing was tested
	CodeShouldOnly = 4 // only SHOULDs failed
)

// Code is the verdict on the run. Expected failures do not count.
func (r *Result) Code() int {
	switch {
	case r.Broke != "":
		return CodeMustFailed
	case r.Interrupted || r.Counts().Ran() == 0:
		return CodeUnfinished
	}
	code := CodeConforms
	for i := range r.Outcomes {
		o := &r.Outcomes[i]
		switch {
		case o.Status == UnexpectedPass, o.Status == Fail && o.Case.Requirement.Level == cases.Must:
			return CodeMustFailed
		case o.Status == Fail && o.Case.Requirement.Level == cases.Should:
			code = CodeShouldOnly
		}
	}
	if r.Untested() > 0 {
		return CodeUnfinished
	}
	return code
}
