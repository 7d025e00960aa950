package assertions

import (
	"context"
	"slices"

	"mirnode/internal/media/likeness"
	"mirnode/iscc"
)

// grade notes whether a candidate's match is weak. If the issuer's other record about the file shows
// more, the candidate stands for that record instead. A second record can therefore never weaken a match.
func (r *ranking) grade(ctx context.Context, q *iscc.Query, c *candidate) error {
	grade, _ := likeness.GradeOf(q, r.service.store.CodesOf(c.code))
	c.weak = grade != likeness.Strong
	if c.otherCode == nil || r.tooFewFrames(q, c.otherCode) {
		return nil
	}
	other, seconds := likeness.GradeOf(q, r.service.store.CodesOf(c.otherCode))
	stronger, saysHowLong := c.weak && other == likeness.Strong, other == grade && seconds > 0
	if !stronger && !saysHowLong {
		return nil
	}
	active, err := r.activeOf(ctx, c.code)
	if err != nil {
		return err
	}
	own, err := r.spokenFor(ctx, c.otherCode)
	if slices.ContainsFunc(own, func(a *candidate) bool { return !a.Revoked || len(active) == 0 }) {
		c.code, c.weak = c.otherCode, other != likeness.Strong
	}
	return err
}

// markByGrade is markPositions for strong and weak matches separately. A weak match then takes no
// position from a strong one, and a crowd of cheap matches still cannot push it out of the answer.
func markByGrade(all []*candidate) {
	if !slices.ContainsFunc(all, func(c *candidate) bool { return c.weak }) {
		markPositions(all)
		return
	}
	strong := slices.DeleteFunc(slices.Clone(all), func(c *candidate) bool { return c.weak })
	weak := slices.DeleteFunc(slices.Clone(all), func(c *candidate) bool { return !c.weak })
	markPositions(strong)
	markPositions(weak)
	if slices.ContainsFunc(strong, func(c *candidate) bool { return c.leads }) {
		for _, c := range weak {
			c.leads, c.heard = false, c.leads
		}
	}
}
