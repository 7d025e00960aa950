package lease

import (
	"fmt"
	"slices"
	"strings"

	"mirnode/store/kv/postgres"
)

// setting is one of the shared settings.
type setting struct {
	name  string
	value *string
}

// settingsOf lists the shared settings.
func settingsOf(s *postgres.Shared) []setting {
	return []setting{
		{"the log", &s.Log},
		{"node_key", &s.NodeKey},
		{"master key", &s.MasterKey},
		{"submission", &s.Submission},
		{"store.merge_claims", &s.MergeClaims},
	}
}

// LogOf returns the name of the log that a holder has signed, or "". A stored lease may have only
// a sentence, which begins like "the log a.example/mir, node_key 3f…".
func LogOf(holder postgres.Holder) string {
	if rest, found := strings.CutPrefix(holder.Settings, "the log "); found && holder.Shared.Log == "" {
		name, _, _ := strings.Cut(rest, " ")
		return strings.TrimSuffix(name, ",")
	}
	return holder.Shared.Log
}

// differences describes the settings that a process does not share with the leader, or returns "".
// It skips a setting that the leader does not announce, so that a later version can add one.
func differences(leader, own postgres.Shared) string {
	var found []string
	theirs := settingsOf(&leader)
	for i, ours := range settingsOf(&own) {
		if other := *theirs[i].value; other != "" && other != *ours.value {
			found = append(found, fmt.Sprintf("the leader has %[1]s %[2]s where this one has %[1]s %[3]s",
				ours.name, other, *ours.value))
		}
	}
	slices.Sort(found)
	return strings.Join(found, "; ")
}
