package check

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"mirnode/client"
	"mirnode/internal/format/lookupfilter"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/gather"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/position"
)

// This file answers a link over a node's API, by the same steps as the node's own page.

// answerLink answers a link's question, given the node's answer about its file. That answer gets any further
// statements that the link needs, and the result points into it.
func answerLink(
	ctx context.Context, node gather.Node, link sharelink.Question, exact *client.Lookup,
) (*position.Answer, error) {
	api := remote{node: node, exact: exact}
	source := inquiry.Node{Assertion: api.assertion, Lookup: api.lookup, SameFile: api.sameFile, IsRefusal: isRefusal}
	answer, err := source.Answer(ctx, link)
	if err != nil {
		return nil, err
	}
	if answer.File.Hash != exact.ArtifactHash {
		return nil, fmt.Errorf("%w: %s is about another file", client.ErrAnswer, link.ID)
	}
	return answer.File, nil
}

// remote is a node's API, and an answer that it has already given.
type remote struct {
	node  gather.Node
	exact *client.Lookup
}

func (r remote) assertion(ctx context.Context, id string) (*client.Assertion, error) {
	proven, err := get[client.ProvenAssertion](ctx, r.node, client.Request{Path: "/assertions/" + id})
	if err != nil {
		return nil, err
	}
	if hash, err := hex.DecodeString(proven.Assertion.ArtifactHash); err != nil || len(hash) != sha256.Size {
		return nil, fmt.Errorf("%w: %s has no file", client.ErrAnswer, id)
	}
	return &proven.Assertion, gather.CheckIDs(proven.Assertion)
}

func (r remote) lookup(ctx context.Context, hash string, filter client.Filter) (*client.Lookup, error) {
	if hash == r.exact.ArtifactHash && filter == (client.Filter{}) {
		return r.exact, nil
	}
	query := lookupfilter.Filter(filter).AddTo(url.Values{"hash": {hash}})
	lookup, err := get[client.Lookup](ctx, r.node, client.Request{Path: "/assertions", Query: query})
	if err != nil {
		return nil, err
	}
	return lookup, Exact(lookup, hash)
}

func (r remote) sameFile(ctx context.Context, id string) (*client.Similar, error) {
	request := client.Request{Path: "/assertions", Query: url.Values{"similar": {id}}}
	found, err := get[client.Similar](ctx, r.node, request)
	if isRefusal(err) { // a node that lacks this search can still say what the named issuer says
		return new(client.Similar), nil
	}
	if err != nil {
		return nil, err
	}
	for _, m := range found.All() {
		if err := gather.CheckIDs(m.Assertions...); err != nil {
			return nil, fmt.Errorf("%w: %w", client.ErrAnswer, err)
		}
	}
	return found, nil
}

func get[T any](ctx context.Context, node gather.Node, r client.Request) (*T, error) {
	r.Method = http.MethodGet
	answer, err := node.Do(ctx, r)
	if err == nil {
		err = answer.Err()
	}
	if err != nil {
		return nil, err
	}
	value := new(T)
	if err := client.Decode(answer.Body, value); err != nil {
		return nil, fmt.Errorf("%w: %w", client.ErrAnswer, err)
	}
	return value, nil
}

func isRefusal(err error) bool {
	refusal, ok := errors.AsType[*client.Error](err)
	return ok && !refusal.Temporary()
}
