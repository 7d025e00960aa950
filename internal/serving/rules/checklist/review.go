package checklist

import (
	"slices"
	"time"

	"mirnode/client"
)

// maxActs bounds the statements that a [Review] shows as signed, and those that it shows as withdrawn.
const maxActs = 5

// Review has what a key last did before it was revoked without a date of misuse.
type Review struct {
	client.TeamKey
	Acts []Act // the latest first
}

// Act is the signing or the withdrawal of a statement.
type Act struct {
	Key       string // its fingerprint
	Statement *client.Assertion
	Withdrew  bool
	At        time.Time
}

// NeedsReview reports whether a key has ended without anybody saying that it was misused.
func NeedsReview(key *client.TeamKey) bool {
	return key.State == client.TeamKeyRevoked && key.CompromisedAt.IsZero()
}

// ReviewsOf sorts acts by the keys that need a review. The key that has ended last comes first.
func ReviewsOf(keys []client.TeamKey, acts []Act) (reviews []Review) {
	acts = slices.SortedStableFunc(slices.Values(acts), func(a, b Act) int { return b.At.Compare(a.At) })
	for _, key := range keys {
		if !NeedsReview(&key) {
			continue
		}
		review := Review{TeamKey: key}
		shown := map[bool]int{} // by Withdrew, so that new statements cannot hide a withdrawal
		for _, act := range acts {
			if act.Key == key.Fingerprint && shown[act.Withdrew] < maxActs {
				shown[act.Withdrew]++
				review.Acts = append(review.Acts, act)
			}
		}
		reviews = append(reviews, review)
	}
	slices.SortStableFunc(reviews, func(a, b Review) int { return b.RevokedAt.Compare(a.RevokedAt) })
	return reviews
}
