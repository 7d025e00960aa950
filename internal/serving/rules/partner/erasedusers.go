package partner

import (
	"context"
	"time"

	"mirnode/internal/serving/services/events"
	"mirnode/store"
)

// findErased refuses the unanswered rows whose user has been erased since, here or at an earlier home.
//
// Only the domain's list of erased users follows a move. It lacks the erasures that peers have returned after a
// restore, and those of earlier releases, because the node has forgotten their subjects. A row names the subject
// again, so such a user is then added.
func (s *Sender) findErased(ctx context.Context, users []*user) error {
	subjectsOf := func(i int) []events.Subject { return users[i].subjects }
	listed, err := s.events.Service.FindErased(ctx, s.issuer, s.secrets, len(users), subjectsOf)
	if err != nil {
		return err
	}
	for i, u := range users {
		var inList store.UserErasure
		if listed != nil {
			inList = listed[i]
		}
		if until := s.refuseErasedHere(u); until.After(inList.At) {
			if err := s.events.Service.RecordErased(ctx, s.issuer, s.secrets, u.subjects, until); err != nil {
				return err
			}
		}
		for _, r := range u.open {
			r.refuse(inList.Erasure(r.at))
		}
	}
	return nil
}

// refuseErasedHere refuses the rows of a user whom this home has erased, and returns the time of that erasure, or
// zero. It returns no time for a public request, which every node has, and which a report of theft can cancel.
func (s *Sender) refuseErasedHere(u *user) (until time.Time) {
	for _, r := range u.open {
		for _, past := range u.pasts {
			r.refuse(s.events.Intake.Requests.ErasedSubject(past.Domain, past.Subject, r.at))
			erased := past.UserErasure(r.at)
			r.refuse(erased)
			if erased != nil && erased.At.After(until) {
				until = erased.At
			}
		}
	}
	return until
}
