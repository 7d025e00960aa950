package coverage

import (
	"context"
	"slices"

	"mirnode/client"
)

// This file has what an answer can lack although all its logs are current.

// isAlone reports whether the node follows no other node's log.
func isAlone(lines []client.CoveredLog) bool {
	return !slices.ContainsFunc(lines, func(line client.CoveredLog) bool {
		return line.Source != client.SourceOwn && line.Source != client.SourceNone
	})
}

// MayLackClaims reports whether some claims of a domain about a subject may be waiting for their keys. One
// of the two may be "" for any.
type MayLackClaims func(ctx context.Context, domain, subject string) bool

// WatchClaims sets the source for [Judgement.About].
func (v *View) WatchClaims(mayLack MayLackClaims) { v.mayLack.Store(&mayLack) }

// About returns the judgement for an answer that draws on the claims of a domain about a subject. One of
// the two may be "" for any.
func (j *Judgement) About(ctx context.Context, domain, subject string) *Judgement {
	if j == nil || j.summary.UnverifiedClaims {
		return j
	}
	if mayLack := j.view.mayLack.Load(); mayLack == nil || !(*mayLack)(ctx, domain, subject) {
		return j
	}
	next := *j
	next.summary.UnverifiedClaims = true
	next.member = appendMember(nil, next.summary)
	return &next
}
