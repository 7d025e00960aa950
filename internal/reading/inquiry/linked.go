package inquiry

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/position"
)

// This file finds the similar files that a link names.

// linkedMatches returns what is said today about the similar files of a question. It updates the question
// to name today's statements, so that a proof's question names the statements in that proof.
func (n *Node) linkedMatches(ctx context.Context, q *sharelink.Question) (*client.Similar, error) {
	linked := new(client.Similar)
	q.Matches = slices.Clone(q.Matches)
	for i, one := range q.Matches {
		match, coverage, err := n.linkedMatch(ctx, one.AssertionID())
		if err != nil {
			return nil, err
		}
		position.NoteLinked(&match, one)
		q.Matches[i].Statement = strings.TrimPrefix(standingFor(one.AssertionID(), match.Assertions), "assertion_")
		same := func(other client.Match) bool { return other.Assertions[0].ID == match.Assertions[0].ID }
		if !slices.ContainsFunc(linked.Matches, same) {
			linked.Matches = append(linked.Matches, match)
		}
		if coverage != nil && linked.Coverage != nil {
			coverage.StaleHomes = append(coverage.StaleHomes, linked.Coverage.StaleHomes...)
		}
		linked.Coverage = coverage
	}
	return linked, nil
}

// standingFor returns the ID of the statement that stands for a named one among its issuer's statements
// about the file. That is the named one while it is active, then any active one, and otherwise the first.
func standingFor(named string, today []client.Assertion) string {
	active := ""
	for _, a := range today {
		if !a.Revoked && (active == "" || a.ID == named) {
			active = a.ID
		}
	}
	return cmp.Or(active, today[0].ID)
}

// linkedMatch returns what the issuer of an assertion says about that assertion's file today, so that an
// old link shows a replacement or a withdrawal. The match has at least one assertion. The coverage is nil
// unless the look-up has brought one.
func (n *Node) linkedMatch(ctx context.Context, id string) (client.Match, *client.Coverage, error) {
	named, err := n.Assertion(ctx, id)
	if err != nil {
		return client.Match{}, nil, err
	}
	own, err := n.Lookup(ctx, named.ArtifactHash, client.Filter{Issuer: named.Issuer.ID})
	if err != nil {
		return client.Match{}, nil, err
	}
	match := client.Match{ArtifactHash: named.ArtifactHash, Assertions: own.Assertions}
	if len(match.Assertions) == 0 {
		match.Assertions = []client.Assertion{*named}
	}
	mediaType := named.Signed.ArtifactMimeType
	if mediaType == "" && named.Metadata != nil {
		mediaType = named.Metadata.ArtifactMimeType
	}
	switch kind, _, _ := strings.Cut(mediaType, "/"); kind {
	case "image":
		match.Matched = client.MatchedWhole
	case "video":
		match.Matched = client.MatchedFrames
	}
	return match, own.Coverage, nil
}
