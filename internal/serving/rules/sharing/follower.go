package sharing

import (
	"context"
	"errors"
	"time"

	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/view"
)

const (
	// followEvery is how often the job looks for moves, which reads only the issuers' cached states.
	followEvery = 2 * time.Second
	// maxFollowPause bounds the pause before links that could not follow their shop are tried again.
	// The pause is a tenth of the time for which they have waited.
	maxFollowPause = time.Hour
	// maxFailures is the number of a shop's links after whose failure in a row the others wait too.
	maxFailures = 8
	followPage  = 1000
)

// Follower returns the job that takes links to the new home of a shop that has moved. A question from
// another shop does that too, but the moved shop itself cannot ask through a link until it has arrived.
func (e *Exchange) Follower() view.Job {
	f := &follower{Exchange: e, waiting: map[string]time.Time{}}
	return view.Job{
		Failure: "the links of a shop that has moved cannot be read", Role: view.Leader,
		Step: view.Every(followEvery, f.step),
	}
}

// follower derives its work from the stored links, at its first step and after each move.
type follower struct {
	*Exchange
	tried   time.Time            // when all links were last read
	waiting map[string]time.Time // since when the links of a moved issuer have waited
}

func (f *follower) step(ctx context.Context) error {
	now := f.Queries.Now()
	if !f.due(ctx, now) {
		return nil
	}
	for issuer := range f.waiting {
		f.linkedShops.Delete(issuer) // followAll adds it again if any of its links remain
	}
	f.tried = time.Time{}
	if err := f.followAll(ctx); err != nil {
		return err
	}
	f.tried = now
	return nil
}

func (f *follower) due(ctx context.Context, now time.Time) bool {
	due := f.tried.IsZero()
	for key := range f.linkedShops.Range {
		issuer, _ := key.(string)
		if f.movedTo(ctx, issuer) == nil {
			continue
		}
		if _, known := f.waiting[issuer]; !known {
			f.waiting[issuer] = now
		}
		due = due || now.Sub(f.tried) >= min(now.Sub(f.waiting[issuer])/10, maxFollowPause)
	}
	return due
}

func (f *follower) followAll(ctx context.Context) error {
	ofAccountHere := func(s *accounts.Subject) bool { return s.Node == "" }
	failures := map[string]int{}
	for cursor := []byte(nil); ; {
		links, next, err := f.Accounts.SubjectsPage(cursor, followPage, ofAccountHere)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		for _, link := range links {
			issuer := link.Issuer
			if canFollow := link.Home == "" || link.Ticket != ""; canFollow && failures[issuer] < maxFailures {
				failures[issuer]++
				if !errors.Is(f.follow(ctx, &link), CauseMoved) {
					failures[issuer] = 0
				}
			}
			f.linkedShops.Store(link.Issuer, true)
		}
		if cursor = next; cursor == nil {
			return nil
		}
	}
}
