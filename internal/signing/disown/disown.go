// Package disown helps a domain's owner report a key that is not theirs. The commands and the portal
// both use it, so that they suggest the same key and date, and explain a report in the same words.
// Whether a report counts is the node's decision, which package timeline makes.
package disown

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/reading/words"
)

// margin is how long before a key's first trace the suggested date lies. An intruder can endorse
// further keys before any node sees this one. An early date costs nothing, as the key was never the owner's.
const margin = 30 * 24 * time.Hour

// SuggestedDate returns a date for the report about a key whose first trace is from a time.
func SuggestedDate(first time.Time) time.Time { return first.Add(-margin).UTC().Truncate(time.Minute) }

// Signers returns the fingerprints of the published keys that can sign a report, the oldest first.
func Signers(report *client.KeyReport, reported string, now time.Time) (signers []string) {
	usable := slices.DeleteFunc(slices.Clone(report.KeyFacts), func(f client.KeyFacts) bool {
		return hasEnded(f) || f.Fingerprint == reported || !isCurrent(report, f.Fingerprint, now)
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

// isCurrent reports whether the domain publishes a key, and the key has not expired.
func isCurrent(report *client.KeyReport, fingerprint string, now time.Time) bool {
	at := indexOf(report.Keys, fingerprint)
	if at < 0 {
		return false
	}
	expires := report.Keys[at].Expires
	return expires.IsZero() || expires.After(now)
}

// Successors returns the keys that continue a key, directly or not, without those that are revoked or stolen.
func Successors(report *client.KeyReport, fingerprint string) []string {
	line := []string{fingerprint}
	for i := 0; i < len(line); i++ {
		for _, f := range report.KeyFacts {
			if slices.Contains(f.Continues, line[i]) && !slices.Contains(line, f.Fingerprint) {
				line = append(line, f.Fingerprint)
			}
		}
	}
	return slices.DeleteFunc(line[1:], func(key string) bool { return hasEnded(FactsOf(report, key)) })
}

func hasEnded(f client.KeyFacts) bool {
	_, stolen := f.Theft("")
	return stolen || !f.RevokedAt.IsZero()
}

// FactsOf returns what a node knows about one key, or the zero value if it does not list the key.
func FactsOf(report *client.KeyReport, fingerprint string) client.KeyFacts {
	for _, f := range report.KeyFacts {
		if f.Fingerprint == fingerprint {
			return f
		}
	}
	return client.KeyFacts{}
}

// IsPublished reports whether the node finds a key in the domain's DNS or on its website.
func IsPublished(report *client.KeyReport, fingerprint string) bool {
	return indexOf(report.Keys, fingerprint) >= 0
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
