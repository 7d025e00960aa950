package words

import "mirnode/client"

// ReadDraft is [Read] for a look-up to which the caller has added an unpublished assertion. The
// node's own finding about conflicts is out of date then, except for what is on later pages.
func ReadDraft(l *client.Lookup, node string) *Reading {
	after := *l
	after.Conflicts = l.Conflicts && l.Truncated
	return Read(&after, node)
}
