package conformance

import "mirnode/conformance/cases"

// Selection says which of the cases for this kind of target were selected.
type Selection struct {
	Only, Skip []string // the patterns, as [Choose] takes them
	Chosen     int      // the number of selected cases
	All        int      // the number of cases for this kind of target; 0: unknown
	// Profile is the profile that was tested, or "" for the whole suite. All counts only its cases.
	Profile cases.Profile
}

// Extent returns how many cases ran, and how many there are for this kind of target. If they
// differ, the result is about a part.
func (r *Result) Extent() (ran, all int) {
	counts := r.Counts()
	return counts.Ran(), max(r.Selection.All, counts.Total())
}

// NotReached reports whether a case was skipped only because the run ended early.
func (r *Result) NotReached(o *Outcome) bool {
	return r.Interrupted && o.Status == Skip && o.Finding.Skipped == r.Stopped
}

// Tally counts the cases of one level. Expected failures are failures here.
type Tally struct {
	Ran        int
	Failed     int // including expected failures
	Listed     int // expected failures
	Passed     int // including unexpected passes
	Unexpected int // unexpected passes
}

// Tally counts the cases of a level.
func (r *Result) Tally(level cases.Level) Tally {
	counts := r.count(func(c *cases.Case) bool { return c.Requirement.Level == level })
	return Tally{
		Ran: counts.Ran(), Failed: counts.Fail + counts.ExpectedFailure, Listed: counts.ExpectedFailure,
		Passed: counts.Pass + counts.UnexpectedPass, Unexpected: counts.UnexpectedPass,
	}
}

// Conforms reports whether the target passed every MUST and SHOULD that was tested, at least one
// was, the run finished, and no case was left untested by its preparation. Expected failures count
// here, unlike in the exit code ([Result.Code]).
func (r *Result) Conforms() bool {
	must, should := r.Tally(cases.Must), r.Tally(cases.Should)
	finished := r.Broke == "" && !r.Interrupted && r.Untested() == 0
	return finished && must.Failed+should.Failed == 0 && must.Ran+should.Ran > 0
}
