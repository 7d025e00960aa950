package client

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"mirnode/internal/base/retry"
	"mirnode/internal/format/reply"
)

// batchItem is a claim or an event among those of one request.
type batchItem struct {
	document []byte
	group    int          // the items of one group are always sent together
	result   *BatchResult // nil until there is one
}

// sendBatch posts the items that have no result, and enters their results. It sends those again that the
// node was too busy for, with the others of their groups, which keep their first results.
func (c *Client) sendBatch(ctx context.Context, r Request, items []*batchItem, o SubmitOptions) error {
	r.Method = http.MethodPost
	if o.NoReceipts {
		r.Query = url.Values{"receipts": {"false"}}
	}
	items = slices.DeleteFunc(slices.Clone(items), func(item *batchItem) bool { return item.result != nil })
	send := func(waiting []*batchItem) (later []*batchItem, why retry.Outcome, _ error) {
		groups := make(map[int]bool, len(waiting))
		for _, item := range waiting {
			groups[item.group] = true
		}
		items = slices.DeleteFunc(slices.Clone(items), func(item *batchItem) bool { return !groups[item.group] })
		results, answer, err := c.postBatch(ctx, r, items)
		if err != nil {
			return nil, why, err
		}
		for i, item := range items {
			if item.result != nil && !Busy(item.result.Status) {
				continue
			}
			if item.result = &results[i]; Busy(item.result.Status) {
				later = append(later, item)
				why.After = pauseAfter(&r, item.result.Code, answer.RetryAfter())
				why.Reason = item.result.Message
			}
		}
		return later, why, nil
	}
	_, err := retry.Batch(ctx, *c.policy, items, send)
	return err
}

// postBatch sends items in one request, and returns the result of each.
func (c *Client) postBatch(ctx context.Context, r Request, items []*batchItem) ([]BatchResult, *Answer, error) {
	sent := make([][]byte, len(items))
	for i, item := range items {
		sent[i] = item.document
	}
	r.Body = append(append([]byte{'['}, bytes.Join(sent, []byte{','})...), ']')
	answer, err := c.Do(ctx, r)
	if err != nil {
		return nil, nil, err
	}
	var page struct {
		Results []BatchResult `json:"results"`
	}
	if err := answer.decode(&r, &page); err != nil {
		return nil, nil, err
	}
	if len(page.Results) != len(sent) {
		return nil, nil, fmt.Errorf("%w: %d results for %d documents", ErrAnswer, len(page.Results), len(sent))
	}
	for i := range sent {
		if err := reply.Result(sent[i], page.Results[i].Status, page.Results[i].ClaimID); err != nil {
			return nil, nil, fmt.Errorf("%w: %w", ErrAnswer, err)
		}
	}
	return page.Results, answer, nil
}
