package lease

import (
	"fmt"
	"slices"
	"strings"

	"mirnode/store/kv/postgres"
)

// A holder announces its shared settings twice: as data in Holder.Shared, and as a sentence in
// Holder.Settings. Processes of release d074ff23 know only the sentence, and may run beside newer
// ones during a rolling upgrade:
//
//	the log a.example/mir, node_key 3f…, master key 5c…, submission open, store.merge_claims 1000

// setting is one of the shared settings.
type setting struct {
	name  string // as in the sentence, so it must not change
	value *string
}

// settingsOf lists the settings in the order of the sentence.
func settingsOf(s *postgres.Shared) []setting {
	return []setting{
		{"the log", &s.Log},
		{"node_key", &s.NodeKey},
		{"master key", &s.MasterKey},
		{"submission", &s.Submission},
		{"store.merge_claims", &s.MergeClaims},
	}
}

// SharedBy returns the settings that a holder of any version announces.
func SharedBy(holder postgres.Holder) postgres.Shared {
	if holder.Shared != (postgres.Shared{}) {
		return holder.Shared
	}
	return parseSentence(holder.Settings)
}

// differences describes the settings that a process does not share with the leader, or returns "".
// It skips a setting that the leader does not announce, because the leader may be of an older version.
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

// sentence writes the settings for processes of release d074ff23.
func sentence(shared postgres.Shared) string {
	var phrases []string
	for _, s := range settingsOf(&shared) {
		phrases = append(phrases, s.name+" "+*s.value)
	}
	return strings.Join(phrases, ", ")
}

// parseSentence reads the settings of a holder that wrote only the sentence. Builds before the first
// release wrote " and " before the last setting.
func parseSentence(text string) (shared postgres.Shared) {
	for phrase := range strings.SplitSeq(strings.Replace(text, " and ", ", ", 1), ", ") {
		for _, s := range settingsOf(&shared) {
			if value, found := strings.CutPrefix(phrase, s.name+" "); found {
				*s.value = value
			}
		}
	}
	return shared
}
