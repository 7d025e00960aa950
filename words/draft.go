package words

import "mirnode/client"

// ReadDraft is [Read] for a look-up to which the caller has added an unpublished assertion. The
// node's own finding about conflicts is out of date then, so it is worked out again.
func ReadDraft(l *client.Lookup, node string) *Reading {
	active := only(ordered(l.Assertions), isActive)
	after := *l
	unseen := l.Conflicts && l.Truncated
	after.Conflicts = unseen || conflicting(active)
	return Read(&after, node)
}
