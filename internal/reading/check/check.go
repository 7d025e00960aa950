// Package check completes a look-up at one node. `mir lookup` and package reader both call it,
// whether they ask one node or choose among several, and api/pages/js/nearby.js takes the same
// steps in JavaScript.
//
// The caller asks the node about the file's hash, because it may do so for many files at once. [At] then
// searches for the file's copies (package gather), decides the answer, and verifies it (package verify). All the
// evidence comes from one node, so that the answer has one coverage.
package check

import (
	"context"
	"fmt"

	"mirnode/client"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/gather"
	"mirnode/internal/reading/nearby"
	"mirnode/internal/reading/ownmirror"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/report"
	"mirnode/internal/reading/verify"
)

// Question is a reader's question about one file. It can be put to several nodes in turn.
type Question struct {
	Hash string // the file's SHA-256, in lower-case hex
	// Link is the question of the link by which the reader has named the file, or the zero value. It counts
	// only without a Filter, and File must then be empty.
	Link    sharelink.Question
	File    *gather.File
	Filter  client.Filter
	Domains *verify.Domains // nil if no domain may be asked for its keys
	// OwnMirror means that the reader has declared the node to be their mirror, which then replaces Domains.
	OwnMirror bool
}

// Result is one node's answer to a question.
type Result struct {
	Found  gather.Found
	Answer *position.Answer
	// SearchErr says why the search for copies has failed. The answer then covers only the exact file, and says so.
	SearchErr error
}

// Exact returns an error if a node's answer about a hash is about another file, or has an invalid ID.
func Exact(answer *client.Lookup, hash string) error {
	if answer.ArtifactHash != hash {
		return fmt.Errorf("it contains nothing about %s", hash)
	}
	return gather.CheckIDs(answer.Assertions...)
}

// At answers a question at the node with a URL, given its answer about the hash, which has passed [Exact]. The
// result points into that answer. The errors are those of [verify.Answer], and for a link those of the node.
func At(ctx context.Context, node gather.Node, nodeURL string, q Question, exact *client.Lookup) (*Result, error) {
	if q.OwnMirror || ownmirror.Is(nodeURL, exact.Coverage) {
		q.Domains = verify.AtMirror(node)
	}
	r := new(Result)
	if q.Link.ID != "" && q.Filter == (client.Filter{}) {
		answer, err := answerLink(ctx, node, q.Link, exact)
		if err != nil {
			return r, err
		}
		r.Answer, r.Found.Similar = answer, *answer.Evidence.Similar
	} else {
		r.Found, r.SearchErr = q.File.Ask(ctx, node, q.Hash, q.Filter)
		r.Answer = r.Found.Weigh(exact, q.Filter)
	}
	return r, verify.Answer(ctx, node, q.Domains, r.Answer, r.Found.Queries, exact.Records)
}

// Reply returns a value with what package nearby needs to decide whether another node should be asked.
func Reply[T any](value T, r *Result) nearby.Reply[T] {
	return nearby.Reply[T]{Value: value, Coverage: report.CoverageOf(r.Answer), Lacks: verify.Lacks(r.Answer)}
}
