package mirror

// PostponedAssertions returns the origins of the logs with assertions, or their codes or edits, that
// wait for a storage budget.
func (m *Mirror) PostponedAssertions() []string { return m.store.PostponedStatements() }
