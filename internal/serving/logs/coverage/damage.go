package coverage

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/format/damage"
)

// A damaged record is a missing record. The store often finds damage while it is building an answer,
// which is too late for the tracker. So a Judgement remembers the store's mark from before the answer,
// and compares it with the present one whenever it is asked.

// Watch makes answers partial while the store knows of damage that may affect them. mark must be
// cheap, and must not wait for the store.
func (v *View) Watch(mark func() damage.Mark) { v.mark.Store(&mark) }

// WithoutLogs returns the view of a node that follows no logs. Its answers about claims have a coverage
// only while the store is damaged.
func WithoutLogs() *View {
	v := new(View)
	alone := client.Coverage{State: client.CoverageCurrent, Alone: true}
	v.latest.Store(&Judgement{
		details: client.CoverageDetails{Coverage: alone}, summary: alone, member: appendMember(nil, alone),
		view: v, withoutLogs: true,
	})
	return v
}

func (v *View) damage() damage.Mark {
	if mark := v.mark.Load(); mark != nil {
		return (*mark)()
	}
	return damage.Mark{}
}

// marked returns the judgement with the store's present mark.
func (v *View) marked(j *Judgement) *Judgement {
	mark := v.damage()
	if j == nil || j.mark == mark {
		return j
	}
	next := *j
	next.mark = mark
	v.latest.CompareAndSwap(j, &next) // a newer judgement stays
	return &next
}

// OfClaims returns the judgement for an answer that lists or counts claims. A damaged claim affects
// only those answers.
func (j *Judgement) OfClaims() *Judgement {
	if j == nil || !j.mark.Claims {
		return j
	}
	next := *j
	next.mark.Others = true
	return &next
}

// shown returns the judgement as an answer has to show it now, or nil if the answer has no coverage.
func (j *Judgement) shown() *Judgement {
	switch {
	case j == nil:
		return nil
	case j.mark.Others || j.view.damage().Found != j.mark.Found:
		next := *j
		next.details.Coverage = damaged(j.details.Coverage)
		next.summary = damaged(j.summary)
		next.member = appendMember(nil, next.summary)
		return &next
	}
	return j
}

func damaged(c client.Coverage) client.Coverage {
	c.State = client.CoveragePartial
	c.Reasons = append(slices.Clone(c.Reasons), client.ReasonDamaged)
	slices.Sort(c.Reasons)
	c.Reasons = slices.Compact(c.Reasons)
	return c
}
