// Package disown helps a domain's owner report a key that is not theirs. The commands and the portal
// both use it, so that they suggest the same key and date, and explain a report in the same words.
// Whether a report counts is the node's decision, which package timeline makes.
package disown

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/trust/keyend"
	"mirnode/words"
)

// margin is how long before a key's first trace the suggested date lies. An intruder can endorse
// further keys before any node sees this one. An early date costs nothing, as the key was never the owner's.
const margin = 30 * 24 * time.Hour

// SuggestedDate returns a date for the report about a key whose first trace is from a time.
func SuggestedDate(first time.Time) time.Time { return first.Add(-margin).UTC().Truncate(time.Minute) }

// Signers returns the fingerprints of the published keys that can sign a report, the oldest first.
func Signers(report *client.KeyReport, reported string) (signers []string) {
	usable := slices.DeleteFunc(slices.Clone(report.KeyFacts), func(f client.KeyFacts) bool {
		ended := !f.RevokedAt.IsZero() || slices.ContainsFunc(f.Compromises, client.CompromiseNotice.Counts)
		return ended || f.Fingerprint == reported || indexOf(report.Keys, f.Fingerprint) < 0
	})
	never := time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)
	firstSeen := func(f client.KeyFacts) time.Time {
		return keyend.Earliest(keyend.Earliest(f.FirstSeen, f.LinkedSince), never)
	}
	slices.SortStableFunc(usable, func(a, b client.KeyFacts) int { return firstSeen(a).Compare(firstSeen(b)) })
	for _, f := range usable {
		signers = append(signers, f.Fingerprint)
	}
	return signers
}

// Reports returns the notices about a key, in the order of their logging.
func Reports(facts []client.KeyFacts, reported string) []client.CompromiseNotice {
	for _, f := range facts {
		if f.Fingerprint == reported {
			return f.Compromises
		}
	}
	return nil
}

// Explain says whether a report counts, and otherwise why not and what to do.
func Explain(n client.CompromiseNotice) string {
	switch {
	case n.Counts():
		return words.Text("not-ours.counts")
	case n.SignerRevoked:
		return words.Text("not-ours.unmet." + client.UnmetSignerEnded)
	case words.Has("not-ours.unmet." + n.Unmet):
		return words.Text("not-ours.unmet." + n.Unmet)
	}
	return words.Text("not-ours.unlinked")
}

// Misses reports whether a report disowns a key, but has a date that leaves out some of what the key
// has signed. use may be nil.
func Misses(n client.CompromiseNotice, use *client.KeyUse) bool {
	return n.Disowns && use != nil && len(use.Records) > 0 && use.Records[0].LoggedAt.Before(n.Since)
}

// Places returns a sentence for each channel that still publishes a key, or that gives no answer.
func Places(report *client.KeyReport, fingerprint string) (sentences []string) {
	describe := func(channel *client.ChannelReport, text string) {
		if at := indexOf(channel.Keys, fingerprint); at >= 0 {
			sentences = append(sentences, words.Text(text, channel.Where, channel.Keys[at].Public))
		} else if channel.Status == string(discovery.StatusUnreachable) {
			sentences = append(sentences, words.Text("not-ours.silent", channel.Where))
		}
	}
	describe(&report.DNS, "not-ours.in.dns")
	describe(&report.WellKnown, "not-ours.in.well-known")
	return sentences
}

func indexOf(keys []client.DomainKey, fingerprint string) int {
	return slices.IndexFunc(keys, func(key client.DomainKey) bool { return key.Fingerprint == fingerprint })
}
