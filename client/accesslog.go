package client

import (
	"cmp"
	"context"
	"iter"
	"time"
)

// maxAccessLogPage is the largest page of the access log.
const maxAccessLogPage = 200

// AccessLogQuery selects rows of the access log. Every field that is set narrows it.
type AccessLogQuery struct {
	After   time.Time // rows that are strictly later
	Before  time.Time // rows that are strictly earlier
	Action  string    // such as "POST /resolve"
	Outcome string    // "success" or "failure"
	Key     string    // the ID of an API key
	Subject string    // that was asked about
	// From is the lowest sequence number. To continue after a row, use its Event.Sequence plus one.
	From uint64
	// Limit is the number of rows in each request, at most 200. 0 means 200.
	Limit int
}

// AccessLog yields the rows of the API key's organisation, oldest first, and holds one page at a time. It needs
// the scope audit. An error ends the sequence. [Client.AuditRows] has the exports and the proofs.
func (c *Client) AccessLog(ctx context.Context, q AccessLogQuery) iter.Seq2[*AuditRow, error] {
	limit := number(cmp.Or(q.Limit, maxAccessLogPage))
	return all(func(cursor string) ([]AuditRow, string, error) {
		if cursor == "" {
			cursor = number(q.From)
		}
		page, err := get[struct {
			AuditPage
			Rows []AuditRow `json:"rows" answer:"required"`
		}](ctx, c, "/audit/events", query("after", moment(q.After), "before", moment(q.Before), "action", q.Action,
			"outcome", q.Outcome, "key", q.Key, "subject", q.Subject, "limit", limit, "cursor", cursor))
		if err != nil {
			return nil, "", err
		}
		if !page.More { // the cursor then leads to rows that are yet to come
			return page.Rows, "", nil
		}
		return page.Rows, page.Cursor, nil
	})
}
