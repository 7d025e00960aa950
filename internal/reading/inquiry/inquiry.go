// Package inquiry turns a question into its answer. Pages, previews, proofs, badges and commands get their
// answers here, so none of them can leave out a part of the evidence, such as the node's coverage. The only
// other source of evidence is a reader's own search for copies (package gather).
//
// The same steps run in a node, on its own records, and on a reader's machine, over a node's API.
package inquiry

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/media/extent"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// Node is the source of an answer's evidence. Its functions are never called concurrently.
type Node struct {
	// Assertion returns the assertion with an ID. It fails for one that the node withholds as a whole.
	Assertion func(ctx context.Context, id string) (*client.Assertion, error)
	// Lookup returns the first page of the statements about the file with a hash.
	Lookup func(ctx context.Context, hash string, filter client.Filter) (*client.Lookup, error)
	// SameFile returns the statements about an assertion's file whose issuers have signed nearly the same
	// content code for it as that assertion's issuer.
	SameFile func(ctx context.Context, id string) (*client.Similar, error)
	// Claim returns the claim with an ID. It is nil if the node is not asked about claims.
	Claim func(ctx context.Context, id string) (*Claim, error)
	// IsRefusal reports whether an error means that the node lacks a record, or withholds it.
	IsRefusal func(error) bool
	// Coverage returns the node's coverage for an answer with these statements. It is nil if each look-up
	// brings its own, as those over the API do.
	Coverage func(statements ...client.Assertion) *client.Coverage
}

// Claim is a claim, with what a node knows about it.
type Claim struct {
	Signed   *protocol.Claim
	LoggedAt time.Time
	Key      client.ClaimKey
}

// Answer is a node's answer to a question. It has either File or Claim.
type Answer struct {
	Question sharelink.Question
	File     *position.Answer
	Claim    *Claim
	Coverage *client.Coverage // nil if the node does not say
}

var errClaim = errors.New("this link points to a claim, and not to a file")

// Answer answers a question. The errors are those of [sharelink.Question.Check] and of the node.
func (n *Node) Answer(ctx context.Context, q sharelink.Question) (*Answer, error) {
	if err := q.Check(); err != nil {
		return nil, err
	}
	if q.IsOfClaim() {
		return n.aboutClaim(ctx, q)
	}
	file, err := n.fileOf(ctx, q)
	if err != nil {
		return nil, err
	}
	linked, err := n.linkedMatches(ctx, &q)
	if err != nil {
		return nil, err
	}
	lookup, err := n.firstPage(ctx, file)
	if err != nil {
		return nil, err
	}
	return n.weigh(q, position.Evidence{
		Lookup: lookup, Similar: linked, Search: position.Search(q.Search),
		Extent: extent.Extent(q.Extent), Extras: extent.ParseExtras(q.Extras),
		Asked: file.domain, Issuer: file.issuer, NamedEnded: file.named.Revoked,
	}), nil
}

func (n *Node) aboutClaim(ctx context.Context, q sharelink.Question) (*Answer, error) {
	if n.Claim == nil {
		return nil, errClaim
	}
	claim, err := n.Claim(ctx, q.ID)
	if err != nil {
		return nil, err
	}
	return &Answer{Question: sharelink.Question{ID: q.ID}, Claim: claim, Coverage: n.Coverage()}, nil
}

// WithSearch returns the answer about a file with the result of the reader's own search, which takes the
// place of the link's matches.
func (n *Node) WithSearch(a *Answer, found *client.Similar) *Answer {
	evidence := a.File.Evidence
	evidence.Similar = found
	return n.weigh(a.Question, evidence)
}

// OfLookup answers the question that has only a file's hash, given the node's statements about that file.
// It serves callers that look up many files at once, or a later page.
func (n *Node) OfLookup(lookup *client.Lookup) *Answer {
	return n.weigh(sharelink.Question{ID: lookup.ArtifactHash}, position.Evidence{Lookup: lookup})
}

// Supposing returns the answer that a reader would get from statements that need not be on record, as in
// a signer's preview. similar may be nil.
func Supposing(lookup *client.Lookup, similar *client.Similar) *position.Answer {
	return position.Weigh(position.Evidence{Lookup: lookup, Similar: similar})
}

// weigh adds the node's coverage to the evidence, and decides the answer.
func (n *Node) weigh(q sharelink.Question, evidence position.Evidence) *Answer {
	if n.Coverage != nil {
		covered := *evidence.Lookup
		statements := slices.Clip(covered.Assertions)
		if evidence.Similar != nil {
			for _, match := range slices.Concat(evidence.Similar.Matches, evidence.Similar.Withdrawn) {
				statements = append(statements, match.Assertions...)
			}
		}
		covered.Coverage = n.Coverage(statements...)
		evidence.Lookup = &covered
	}
	return &Answer{Question: q, File: position.Weigh(evidence), Coverage: evidence.Lookup.Coverage}
}
