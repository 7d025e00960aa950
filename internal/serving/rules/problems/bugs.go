package problems

import (
	"cmp"
	"slices"

	"mirnode/client"
)

const (
	upgrade   = "Upgrade mir. Until then, answers may be incomplete."
	reportBug = "Please report the bug, with the stack trace from the node's output."
)

// bugs finds what the node cannot do because of a bug in its program.
func (f *finder) bugs() {
	m := &f.Machine
	if m.WriteBug {
		f.note(trouble{blocks: true, Problem: New(Bug, "the node has stopped writing, because "+m.WriteError,
			"Upgrade mir. Until then, try the steps at "+
				"/manual/guides/troubleshoot#a-bug-in-the-program", reportBug)})
	}
	for _, bug := range m.Bugs[:min(len(m.Bugs), maxLogs)] {
		f.addAbout(cmp.Or(bug.Log, bug.Node), Bug, "the node cannot read "+unreadable(bug), upgrade, reportBug)
	}
}

// AboutBug returns what a mirror tells its user about a bug.
func AboutBug(bug client.Bug) string {
	return oneLine("The mirror cannot read " + unreadable(bug) + ". " + upgrade)
}

// unreadable says what cannot be read, and why.
func unreadable(bug client.Bug) string {
	if bug.Log == "" {
		return "the descriptor of " + bug.Node + ": " + bug.Error
	}
	return "a record in the log " + bug.Log + ": " + bug.Error
}

// hasBug reports whether a bug holds up a log.
func (f *finder) hasBug(origin string) bool {
	return slices.ContainsFunc(f.Machine.Bugs, func(bug client.Bug) bool { return bug.Log == origin })
}
