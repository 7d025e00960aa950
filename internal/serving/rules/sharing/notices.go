package sharing

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/view"
)

const (
	// retryEvery is the pause before a notice is sent again.
	retryEvery = 15 * time.Second
	// noticeLifetime is how long a silent peer is tried. If it returns later, it finds out at the
	// link's next use.
	noticeLifetime = 30 * day
)

// Feed tells this node's shops about their links.
type Feed interface {
	LinkChanged(issuer, domain, reference string, ended bool) error
}

// Notifier returns the job that delivers the accounts' notices to feeds and peers. Each receiver gets
// its notices in order, and at least once. changed wakes the job.
func (e *Exchange) Notifier(feed Feed, changed *view.Signal) view.Job {
	return view.Job{
		Failure: "a change of a link has not been passed on yet", Role: view.Leader, Wake: changed,
		Step: view.Every(retryEvery, func(ctx context.Context) error { return e.deliverAll(ctx, feed) }),
	}
}

func (e *Exchange) deliverAll(ctx context.Context, feed Feed) error {
	notices, err := e.Accounts.LinkNotices()
	if err != nil {
		return err
	}
	queues := map[string][]accounts.LinkNotice{}
	for _, n := range notices {
		queues[n.To] = append(queues[n.To], n)
	}
	receivers := slices.Sorted(maps.Keys(queues))
	failures := make([]error, len(receivers))
	inParallel(len(receivers), func(i int) {
		for _, n := range queues[receivers[i]] {
			if failures[i] = e.deliver(ctx, feed, n); failures[i] != nil {
				return
			}
		}
	})
	return errors.Join(failures...)
}

func (e *Exchange) deliver(ctx context.Context, feed Feed, n accounts.LinkNotice) error {
	if n.To != "" {
		return e.tellPeer(ctx, n)
	}
	if err := feed.LinkChanged(n.Issuer, n.Domain, Reference(n.ID), n.Ended); err != nil {
		return err
	}
	return e.Accounts.DismissLinkNotice(n)
}

// tellPeer delivers a notice to another node, and dismisses it. The error wraps a [Cause] if that node
// has not answered.
func (e *Exchange) tellPeer(ctx context.Context, n accounts.LinkNotice) error {
	switch {
	case e.Queries.Now().Sub(n.Time) >= noticeLifetime:
	case n.Ended:
		end := request{Action: actionEnd, Issuer: n.Issuer, ID: n.ID, Erased: n.Erased, Replaced: n.Replaced}
		if _, err := e.call(ctx, n.To, end); err != nil {
			return fmt.Errorf("%s: %w", n.To, causeOf(err))
		}
	default:
		if err := e.redeem(ctx, n); err != nil {
			return fmt.Errorf("%s: %w", n.To, err)
		}
	}
	return e.Accounts.DismissLinkNotice(n)
}
