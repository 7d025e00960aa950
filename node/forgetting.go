package node

import (
	"context"

	"mirnode/internal/serving/view"
	"mirnode/store"
)

// Each process has its own cache of the keys that domains publish. The leader carries out
// `mir admin forget`, and passes the domain on to the followers through the store's state.

// forgetSpace is the space of the state whose keys are such domains.
const forgetSpace = "forget"

// openForgetting has a follower forget the keys that the leader was told to forget.
func (p *parts) openForgetting(context.Context) (view.Part, error) {
	return view.Part{
		Follows: view.InSpace(forgetSpace),
		Follow:  view.EachValue(func(_, domain string, _ []byte) { p.discoverer.Forget(domain) }),
	}, nil
}

// forgetAtFollowers deletes its value in the commit that writes it, so the space stays empty. Followers
// learn the key from the commit's note, and one that has missed notes starts with an empty cache.
func (p *parts) forgetAtFollowers(ctx context.Context, domain string) error {
	return p.store.PutStates(ctx, []store.StateValue{
		{Space: forgetSpace, Key: domain, Value: []byte{1}},
		{Space: forgetSpace, Key: domain},
	})
}
