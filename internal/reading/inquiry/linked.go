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

// This file finds what is said today about the similar files that a link names.

// linkedFile is a similar file that a link names by one statement.
type linkedFile struct {
	id string // of that statement
	// own has what the statement's issuer says about the file today, which is at least one assertion.
	own client.Match
	// page is the first page of what everybody says about the file.
	page *client.Lookup
}

// linkedMatches returns what is said today about the similar files of a question. It updates the question
// to name today's statements, so that a proof's question names the statements in that proof.
func (n *Node) linkedMatches(ctx context.Context, q *sharelink.Question) (*client.Similar, error) {
	linked := new(client.Similar)
	var files []*linkedFile
	q.Matches = slices.Clone(q.Matches)
	for i, one := range q.Matches {
		file, err := n.linkedFileOf(ctx, one, linked)
		if err != nil {
			return nil, err
		}
		q.Matches[i].Statement = strings.TrimPrefix(standingFor(file.id, file.own.Assertions), "assertion_")
		linked.Matches = appendNew(linked.Matches, file.own)
		files = append(files, file)
	}
	// If a link names one file twice, the outcome that limits the others comes first, and so prevails.
	for _, limiting := range []bool{true, false} {
		for _, file := range files {
			if position.LimitsOthers(&file.own) != limiting {
				continue
			}
			if err := n.addOthers(ctx, file, files, linked); err != nil {
				return nil, err
			}
		}
	}
	return linked, nil
}

// appendNew appends a match unless the list has its statements already.
func appendNew(matches []client.Match, match client.Match) []client.Match {
	same := func(other client.Match) bool { return other.Assertions[0].ID == match.Assertions[0].ID }
	if slices.ContainsFunc(matches, same) {
		return matches
	}
	return append(matches, match)
}

// noteCoverage adds the coverage of a further answer, which is nil unless that answer has brought one.
func noteCoverage(linked *client.Similar, coverage *client.Coverage) {
	if coverage == nil {
		return
	}
	merged := *coverage
	if linked.Coverage != nil {
		merged.StaleHomes = slices.Concat(coverage.StaleHomes, linked.Coverage.StaleHomes)
	}
	linked.Coverage = &merged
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

// linkedFileOf finds what the issuer of a named statement says about its file today, so that an old link
// shows a replacement or a withdrawal. It notes the coverage in linked.
func (n *Node) linkedFileOf(ctx context.Context, said sharelink.Match, linked *client.Similar) (*linkedFile, error) {
	named, err := n.Assertion(ctx, said.AssertionID())
	if err != nil {
		return nil, err
	}
	page, err := n.Lookup(ctx, named.ArtifactHash, client.Filter{})
	if err != nil {
		return nil, err
	}
	own := page // for most files, nobody else has said anything
	byOther := func(a client.Assertion) bool { return a.Issuer.ID != named.Issuer.ID }
	if page.Truncated || slices.ContainsFunc(page.Assertions, byOther) {
		if own, err = n.Lookup(ctx, named.ArtifactHash, client.Filter{Issuer: named.Issuer.ID}); err != nil {
			return nil, err
		}
	}
	noteCoverage(linked, own.Coverage)
	match := client.Match{ArtifactHash: named.ArtifactHash, Assertions: own.Assertions, Matched: matchedBy(named)}
	if len(match.Assertions) == 0 {
		match.Assertions = []client.Assertion{*named}
	}
	position.NoteLinked(&match, said)
	return &linkedFile{id: said.AssertionID(), own: match, page: page}, nil
}

// matchedBy returns how a search finds a statement's file, or "" if the kind of the file is unknown.
func matchedBy(named *client.Assertion) client.Matched {
	mediaType := named.Signed.ArtifactMimeType
	if mediaType == "" && named.Metadata != nil {
		mediaType = named.Metadata.ArtifactMimeType
	}
	switch kind, _, _ := strings.Cut(mediaType, "/"); kind {
	case "image":
		return client.MatchedWhole
	case "video":
		return client.MatchedFrames
	}
	return ""
}

// addOthers adds the issuers whose own code for a file matches that of the named statement, because a new
// look-up of the copy would find them too. An issuer that the link names keeps its own outcome.
func (n *Node) addOthers(ctx context.Context, file *linkedFile, all []*linkedFile, linked *client.Similar) error {
	isUnnamed := func(a client.Assertion) bool {
		return !slices.ContainsFunc(all, func(named *linkedFile) bool {
			sameIssuer := func(own client.Assertion) bool { return own.Issuer.ID == a.Issuer.ID }
			return named.own.ArtifactHash == file.own.ArtifactHash && slices.ContainsFunc(named.own.Assertions, sameIssuer)
		})
	}
	if !file.page.Truncated && !slices.ContainsFunc(file.page.Assertions, isUnnamed) {
		return nil
	}
	found, err := n.SameFile(ctx, standingFor(file.id, file.own.Assertions))
	if err != nil {
		return err
	}
	noteCoverage(linked, found.Coverage)
	add := func(to, from []client.Match) []client.Match {
		for _, m := range from {
			if m.ArtifactHash == file.own.ArtifactHash && slices.ContainsFunc(m.Assertions, isUnnamed) {
				to = appendNew(to, position.LinkedAlong(&file.own, &m))
			}
		}
		return to
	}
	linked.Matches = add(linked.Matches, found.Matches)
	linked.Withdrawn = add(linked.Withdrawn, found.Withdrawn)
	return nil
}
