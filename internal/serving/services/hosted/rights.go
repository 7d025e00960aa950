package hosted

import "slices"

// NeedAny returns nil if the caller has the scope or one of the alternatives. Otherwise it returns
// the error of [Caller.Need], which recommends the first scope.
func (c Caller) NeedAny(scope Scope, alternatives ...Scope) error {
	if slices.ContainsFunc(alternatives, c.Has) {
		return nil
	}
	return c.Need(scope)
}

// ReadsNotes reports whether the caller may read its issuer's private notes. A key that can neither
// write nor manage may not: such keys are given to machines that only look files up.
func (c Caller) ReadsNotes() bool { return c.Has(ScopeWrite) || c.Has(ScopeManage) }
