package anchors

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

// stateSpace is the space of the store's state that has the facts, under each issuer's ID.
const stateSpace = "anchors"

// readRetry is the pause after the store could not be read.
const readRetry = 30 * time.Second

// Part saves what is learned, and has the leader ask the domains that nobody else asks.
func (r *Registry) Part() view.Part {
	readAll := func(ctx context.Context) error {
		return errors.Join(r.untimed.Drain(ctx, r.readEnds), r.unread.Drain(ctx, r.read))
	}
	return view.Part{
		Tables: r.tables, Learned: r.evidenceArrived,
		Follows: view.InSpace(stateSpace), Follow: view.EachValue(r.follow),
		Jobs: []view.Job{
			{
				Failure: "cannot bring the anchors of issuers' keys up to date", Role: view.Leader,
				Step: view.Once(readAll), Wake: &r.wake, Retry: readRetry,
			},
			{Role: view.Leader, Step: view.Once(view.Infallible(r.inquire))},
			{Role: view.Follower, Step: view.Once(view.Infallible(r.passInquiries))},
		},
	}
}

func (r *Registry) load(issuer string, value []byte) {
	var saved facts
	if err := json.Unmarshal(value, &saved); err != nil {
		r.o.Logger.Warn("cannot read an issuer's saved anchors", "issuer", issuer, "error", err)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.put(issuer, saved)
	r.retime(issuer)
	r.unread.Add(issuer) // a crash may have come between an endorsement and the saving of its effect
}

func (r *Registry) encode(issuer string) ([]byte, error) { return json.Marshal(&r.Of(issuer).facts) }

// follow replaces an issuer's facts by those that the leader has saved, but keeps its revocations.
func (r *Registry) follow(_, issuer string, value []byte) {
	var saved facts
	if json.Unmarshal(value, &saved) != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if known := r.sets[issuer]; known != nil {
		// The leader may have encoded these facts just before it learned of a revocation.
		for key, revoked := range known.facts.Revoked {
			if _, listed := saved.Revoked[key]; !listed {
				if saved.Revoked == nil {
					saved.Revoked = map[string]revocation{}
				}
				saved.Revoked[key] = revoked
			}
		}
	}
	r.put(issuer, saved)
}

// passInquiries passes a follower's inquiries to the leader, until the context ends.
func (r *Registry) passInquiries(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case i := <-r.inquiries:
			if i.domain != "" {
				r.o.AskLeader(i.issuer)
			} else {
				r.o.AskLeader(protocol.AssertionID(i.assertion))
			}
		}
	}
}
