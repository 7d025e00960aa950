package anchors

import (
	"context"
	"encoding/json"

	"mirnode/protocol"
)

// Follows reports whether [Registry.Follow] needs the values in a space of the store's state.
func Follows(space string) bool { return space == stateSpace }

// Follow replaces an issuer's facts by those that the leader of a shared database has saved, and
// ignores the values of other spaces. It does no I/O.
func (r *Registry) Follow(space, issuer string, value []byte) {
	var saved facts
	if !Follows(space) || json.Unmarshal(value, &saved) != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if known := r.sets[issuer]; known == nil {
		r.ofHome[saved.Home]++
	} else {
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
	r.sets[issuer] = newSet(saved)
}

// PassInquiries takes the place of [Registry.Run] at a follower, which asks no domains. Until the
// context ends, it calls ask with the ID of each assertion or issuer whose look-up would make the
// leader ask one.
func (r *Registry) PassInquiries(ctx context.Context, ask func(id string)) {
	for {
		select {
		case <-ctx.Done():
			return
		case i := <-r.inquiries:
			if i.domain != "" {
				ask(i.issuer)
			} else {
				ask(protocol.AssertionID(i.assertion))
			}
		}
	}
}
