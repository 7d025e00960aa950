package client

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"time"

	"mirnode/internal/base/retry"
)

const (
	// maxRunPage is the largest page of a run's assertions, and maxWrites the largest batch of writes.
	maxRunPage = 1000
	maxWrites  = 100
)

// Runs returns a page of an issuer's runs of one kind, or of all that the API key may see if kind is "".
// Runs of assertions need the scope write, and runs of events manage. A limit of 0 leaves the page's size to
// the node, and the cursor is "" for the first page. The issuer may be [OwnIssuer].
func (c *Client) Runs(ctx context.Context, issuer string, kind RunKind, limit int, cursor string) (*RunPage, error) {
	issuer, err := c.issuerID(ctx, issuer)
	if err != nil {
		return nil, err
	}
	return get[RunPage](ctx, c, path("issuers", issuer, "runs"),
		query("kind", string(kind), "limit", number(limit), "cursor", cursor))
}

// AllRuns yields the runs of all pages of [Client.Runs], beginning with the one that started last. It holds one
// page at a time. An error ends the sequence.
func (c *Client) AllRuns(ctx context.Context, issuer string, kind RunKind) iter.Seq2[*Run, error] {
	return all(func(cursor string) ([]Run, string, error) {
		page, err := c.Runs(ctx, issuer, kind, 0, cursor)
		if err != nil {
			return nil, "", err
		}
		issuer = page.IssuerID // so that OwnIssuer is asked for only once
		return page.Runs, page.NextCursor, nil
	})
}

// Run returns a run with a page of up to 1,000 of its assertions. The issuer, the limit and the cursor are as
// for [Client.Runs].
func (c *Client) Run(ctx context.Context, issuer, id string, limit int, cursor string) (*RunDetails, error) {
	issuer, err := c.issuerID(ctx, issuer)
	if err != nil {
		return nil, err
	}
	return get[RunDetails](ctx, c, path("issuers", issuer, "runs", id), query("limit", number(limit), "cursor", cursor))
}

// UndoRun undoes a run of either kind. It removes private events, which can then be sent again. It revokes
// assertions, which is permanent, and then has the home record that the run is undone. The issuer may be
// [OwnIssuer].
//
// sign returns the signed revocation of the assertion with an ID, with the action REVOKE and the present
// time. It may be nil for a run of events. After an error, call UndoRun again to continue.
func (c *Client) UndoRun(
	ctx context.Context, issuer, id string, sign func(assertionID string) (Signed, error),
) (*UndoneRun, error) {
	issuer, err := c.issuerID(ctx, issuer)
	if err != nil {
		return nil, err
	}
	rows := all(func(cursor string) ([]RunAssertion, string, error) {
		page, err := c.Run(ctx, issuer, id, maxRunPage, cursor)
		if err != nil {
			return nil, "", err
		}
		return page.Assertions, page.NextCursor, nil
	})
	var waiting []string
	for row, err := range rows {
		switch {
		case err != nil:
			return nil, err
		case row.Active == "":
			continue
		case sign == nil:
			return nil, fmt.Errorf("%s has assertions, so undoing it needs a function that signs revocations", id)
		}
		if waiting = append(waiting, row.Active); len(waiting) == maxWrites {
			if err := c.revokeAll(ctx, waiting, sign); err != nil {
				return nil, err
			}
			waiting = nil
		}
	}
	if err := c.revokeAll(ctx, waiting, sign); err != nil {
		return nil, err
	}
	return post[UndoneRun](ctx, c, path("issuers", issuer, "runs", id, "undo"), nil)
}

// revokeAll revokes up to maxWrites assertions, and returns the first refusal. While the node is busy, it
// waits within the client's patience.
func (c *Client) revokeAll(ctx context.Context, ids []string, sign func(string) (Signed, error)) error {
	var busy error
	left, err := retry.Batch(ctx, *c.policy, ids, func(ids []string) (later []string, why retry.Outcome, _ error) {
		results, err := c.sendRevocations(ctx, ids, sign)
		for i, result := range results {
			if result.Status < http.StatusMultipleChoices {
				continue
			}
			after := time.Duration(result.RetryAfter) * time.Second
			refused := fmt.Errorf("cannot revoke %s: %w", ids[i], &Error{
				Status: result.Status, Message: result.Message, Hint: result.Hint, Code: result.Code, RetryAfter: after,
			})
			if !Busy(result.Status) {
				return nil, why, refused
			}
			later = append(later, ids[i])
			why = retry.Outcome{After: after, Reason: result.Message}
			busy = refused
		}
		return later, why, err
	})
	if err == nil && len(left) > 0 {
		return busy
	}
	return err
}

// sendRevocations signs revocations just before it sends them, because a home accepts only recent ones.
func (c *Client) sendRevocations(
	ctx context.Context, ids []string, sign func(string) (Signed, error),
) ([]WriteResult, error) {
	writes := make([]json.RawMessage, len(ids))
	for i, id := range ids {
		revocation, err := sign(id)
		if err == nil {
			writes[i], err = json.Marshal(map[string]any{"assertionId": id, "revocation": revocation})
		}
		if err != nil {
			return nil, err
		}
	}
	answer, err := post[struct {
		Results []WriteResult `json:"results" answer:"required"`
	}](ctx, c, "/assertions/batch", map[string]any{"writes": writes})
	if err != nil {
		return nil, err
	}
	if len(answer.Results) != len(ids) {
		return nil, fmt.Errorf("%w: %d results for %d revocations", ErrAnswer, len(answer.Results), len(ids))
	}
	return answer.Results, nil
}
