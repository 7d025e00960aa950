package client

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"

	"mirnode/internal/format/lookupfilter"
)

// MaxHashes is the number of files that a node looks up in one request.
const MaxHashes = 100

// LookUpAll yields the answer about each of any number of SHA-256 hashes, in their order. With an API key, which
// needs the scope lookup, it asks about [MaxHashes] files in each request. Without one, it asks about one at a
// time. An error ends the sequence, and a malformed hash fails its whole request.
func (c *Client) LookUpAll(ctx context.Context, hashes iter.Seq[string], f Filter) iter.Seq2[*Lookup, error] {
	size, ask := MaxHashes, c.lookUpBatch
	if c.options.APIKey == "" {
		size, ask = 1, c.lookUpAlone
	}
	return func(yield func(*Lookup, error) bool) {
		for batch := range batches(hashes, size) {
			answers, err := ask(ctx, batch, f)
			if err != nil {
				yield(nil, err)
				return
			}
			for _, hash := range batch {
				if answer := answers[strings.ToLower(hash)]; !yield(&answer, nil) {
					return
				}
			}
		}
	}
}

// LookUpMany returns the answers about any number of files, by their hashes in lower case. It needs an API key
// with the scope lookup. It holds all answers in memory, so use [Client.LookUpAll] for a long list.
func (c *Client) LookUpMany(ctx context.Context, hashes []string) (map[string]Lookup, error) {
	return c.LookUpManyFiltered(ctx, hashes, Filter{})
}

// LookUpManyFiltered is [Client.LookUpMany] for the assertions that the filter selects.
func (c *Client) LookUpManyFiltered(ctx context.Context, hashes []string, f Filter) (map[string]Lookup, error) {
	found := make(map[string]Lookup, len(hashes))
	for batch := range slices.Chunk(hashes, MaxHashes) {
		answers, err := c.lookUpBatch(ctx, batch, f)
		if err != nil {
			return nil, err
		}
		maps.Copy(found, answers)
	}
	return found, nil
}

// lookUpBatch asks about up to MaxHashes files in one request. Each has an answer under its hash in lower case.
func (c *Client) lookUpBatch(ctx context.Context, hashes []string, f Filter) (map[string]Lookup, error) {
	answer, err := post[struct {
		Results  map[string]Lookup `json:"results" answer:"required"`
		Coverage *Coverage         `json:"coverage"`
	}](ctx, c, "/assertions/lookup", struct {
		Hashes []string `json:"hashes"`
		lookupfilter.Filter
	}{hashes, lookupfilter.Filter(f)})
	if err != nil {
		return nil, err
	}
	for hash, lookup := range answer.Results {
		lookup.Coverage = answer.Coverage
		answer.Results[hash] = lookup
	}
	return answer.Results, nil
}

// lookUpAlone asks about a batch of one file by the route that needs no API key.
func (c *Client) lookUpAlone(ctx context.Context, hashes []string, f Filter) (map[string]Lookup, error) {
	answer, err := c.LookUpFiltered(ctx, hashes[0], f, "")
	if err != nil {
		return nil, err
	}
	return map[string]Lookup{strings.ToLower(hashes[0]): *answer}, nil
}

// batches divides a sequence into slices of a size, except for the last one. None of them is empty.
func batches[T any](items iter.Seq[T], size int) iter.Seq[[]T] {
	return func(yield func([]T) bool) {
		var batch []T
		for item := range items {
			if batch = append(batch, item); len(batch) < size {
				continue
			}
			if !yield(batch) {
				return
			}
			batch = nil
		}
		if len(batch) > 0 {
			yield(batch)
		}
	}
}
