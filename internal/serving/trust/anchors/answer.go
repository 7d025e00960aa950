package anchors

import (
	"context"
	"errors"
	"sync"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/verifier"
)

// Answer sorts the fingerprints of an issuer's keys by what a domain says about them.
type Answer struct {
	Published []string
	Gone      []string // not published, expired or revoked
	Undecided []string // a channel that may have them did not answer
	// FetchedAt has the time at which the domain gave each published key, which a cache may have kept.
	FetchedAt map[string]time.Time
	// NextExpiry is when the first of the published keys expires. It is zero if none does.
	NextExpiry time.Time
}

// Ask asks a domain about each Ed25519 key in an issuer's record. If only one channel answers, some
// keys can be decided although others cannot.
func Ask(ctx context.Context, source verifier.KeySource, domain string, record *protocol.Issuer, now time.Time) Answer {
	type result struct {
		fingerprint string
		found       protocol.FoundKey
		err         error
	}
	var results []*result
	var asking sync.WaitGroup
	for i := range record.Keys {
		if key := &record.Keys[i]; key.Algorithm == protocol.Ed25519 {
			r := &result{fingerprint: key.Fingerprint}
			results = append(results, r)
			// Concurrent questions share a look-up, so a slow domain's delays do not add up.
			asking.Go(func() { r.found, r.err = source.FindKey(ctx, domain, r.fingerprint) })
		}
	}
	asking.Wait()

	answer := Answer{FetchedAt: map[string]time.Time{}}
	for _, r := range results {
		_, rejected := errors.AsType[*protocol.Error](r.err)
		switch {
		case rejected, keyend.Published(r.found.Key).At(now) != "":
			answer.Gone = append(answer.Gone, r.fingerprint)
		case r.err != nil:
			answer.Undecided = append(answer.Undecided, r.fingerprint)
		default:
			answer.Published = append(answer.Published, r.fingerprint)
			answer.FetchedAt[r.fingerprint] = r.found.FetchedAt
			expires := r.found.Key.Expires
			if answer.NextExpiry.IsZero() || (!expires.IsZero() && expires.Before(answer.NextExpiry)) {
				answer.NextExpiry = expires
			}
		}
	}
	return answer
}
