package assertions

import (
	"cmp"
	"context"
	"slices"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
)

// A reader who has a copy must learn that its original was withdrawn. Programs take every assertion under
// "similar" to be active, so withdrawals have a list of their own, and take no room from the matches.

// withdrawnRoom is the part of an answer's room that withdrawals get in addition, as a divisor.
const withdrawnRoom = 4

// noteWithdrawn remembers a graded code if it leads to statements that a domain has withdrawn. Only the
// first page of a reader's search lists them.
func (r *ranking) noteWithdrawn(ctx context.Context, c *candidate) error {
	if r.from != nil || r.claimant != "" || c.unconfirmed {
		return nil
	}
	own, err := r.withdrawnOf(ctx, c.code)
	if len(own) > 0 {
		noted := *own[0]
		noted.code, noted.weak, noted.own = c.code, c.weak, own
		r.withdrawn = append(r.withdrawn, &noted)
	}
	return err
}

// withdrawnOf returns the statements that a code spoke for until their domain withdrew them, newest
// first. A statement that has a successor was only reworded, and is left out.
func (r *ranking) withdrawnOf(ctx context.Context, code *store.NearCode) ([]*candidate, error) {
	own, err := r.spokenFor(ctx, code)
	own = slices.DeleteFunc(own, func(c *candidate) bool {
		return !c.Revoked || c.later || c.Type == client.TypeWithheld
	})
	if len(own) == 0 {
		return nil, err
	}
	withdrawn := map[uint64]bool{}
	err = r.service.store.VisitHeadings(ctx, sequencesOf(own), func(a *store.AssertionState) {
		withdrawn[a.Seq] = a.Revocation != nil && a.Revocation.Action != protocol.ActionSupersede
	}, func(uint64) {})
	own = slices.DeleteFunc(own, func(c *candidate) bool { return !withdrawn[c.Seq] })
	slices.SortFunc(own, func(a, b *candidate) int { return b.LoggedAt.Compare(a.LoggedAt) })
	return own[:min(len(own), len(protocol.AssertionTypes()))], err
}

// findWithdrawn adds an entry for each of the first files that noteWithdrawn has seen. Registrable domains
// take turns, starting with the one that has been verified longest, and each with its closest file.
func (r *ranking) findWithdrawn(ctx context.Context, p *page, asked search) (found []match, _ error) {
	if len(r.withdrawn) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(r.withdrawn, func(a, b *candidate) int {
		return cmp.Or(a.domain.since.Compare(b.domain.since), trueFirst(!a.weak, !b.weak), a.distance()-b.distance())
	})
	room := asked.room / withdrawnRoom
	for _, c := range inTurns(r.withdrawn, func(c *candidate) string { return c.domain.share() }) {
		if len(found) == MaxSimilar || room <= 0 {
			break
		}
		m, err := r.matchOf(ctx, p, asked.query, c, c.own, room)
		if err != nil {
			return nil, err
		}
		if m != nil {
			found = append(found, *m)
			room -= m.bytes
		}
	}
	return found, nil
}
