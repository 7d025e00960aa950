package claimapi

import (
	"context"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/hosted"
)

// sendEvents is POST /events and POST /v1/events: one event, or up to wire.MaxBatch. Each becomes a
// claim of the issuer's domain, which is verified and stored like a submitted one.
func (a *API) sendEvents(c *gin.Context) error {
	query, err := readEventQuery(c)
	if err != nil {
		return err
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeEvents)
	if err != nil {
		return err
	}
	ctx, client := c.Request.Context(), a.Wire.ClientKey(c)
	plan := a.Limit.NewPlan(c.Writer.Header(), &caller, hosted.UseEvents)
	sender, err := a.Events.Sender(ctx, client, caller.Issuer, plan)
	if err != nil {
		return err
	}
	if size := c.Request.ContentLength; size < 0 || size > maxEventBytes { // it may need some memory
		position, err := a.Limit.Batches.Acquire(ctx, client, 1)
		if err != nil {
			return err
		}
		defer position.Release()
	}
	body, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	return a.Repeats.Do(ctx, sender, c.GetHeader("Idempotency-Key"), body, func(arrived time.Time) error {
		var ignored []string
		if c.FullPath() == hostedEvents {
			body, ignored = fromHostedClient(body, arrived)
		}
		return a.answerEvents(c, sender, body, query, ignored)
	})
}

// answerEvents parses the events of a body, sends them, and answers in the form of the request.
func (a *API) answerEvents(
	c *gin.Context, sender *partner.Sender, body []byte, query *eventQuery, ignored []string,
) error {
	receipts := query.receipts
	rows, form, err := readEvents(body, c.Request.Header.Get("Content-Type"), query)
	if err != nil {
		return err
	}
	if form == oneEvent {
		ctx, cancel := context.WithTimeout(c.Request.Context(), a.Limit.Work.Deadline)
		defer cancel()
		item, err := sender.Send(ctx, rows[0])
		if err != nil {
			return err
		}
		return a.writeSubmitted(c, item, receipts, ignored...)
	}
	if len(rows) > 1 { // the first was counted with the request
		if err := a.Wire.Charge(c, a.Limit.Submit, len(rows)-1); err != nil {
			return err
		}
	}
	if err := wire.SetWriteDeadline(c, time.Now().Add(a.Limit.Work.BatchDeadline+batchAnswerTime)); err != nil {
		return err
	}
	a.writeResults(c, sender.SendBatch(c.Request.Context(), rows), form != eventLines, receipts)
	return nil
}

// findEvents is GET /events: the claims of the issuer's domain, as GET /claims has them, and the
// issuer's private events among them.
func (a *API) findEvents(c *gin.Context) error {
	values, err := wire.Parameters(c, "type", "after", "before", "limit", "cursor")
	if err != nil {
		return err
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeHistory, hosted.ScopeEvents)
	if err != nil {
		return err
	}
	domain, err := a.Events.DomainFor(c.Request.Context(), caller.Issuer, hosted.ActionLookup)
	if err != nil {
		return err
	}
	for i := range values {
		if v := &values[i]; v.Name == "type" {
			v.Value = events.FullType(v.Value)
		}
	}
	query, err := findQuery(append(values, wire.Parameter{Name: "domain", Value: domain}))
	if err != nil {
		return err
	}
	if has, err := a.Events.Private.Has(c.Request.Context(), caller.Issuer); err != nil {
		return err
	} else if has {
		return a.writeOwnPage(c, caller.Issuer, query)
	}
	fetched, err := a.fetchPage(c, query, false)
	if err != nil {
		return cursorProblem(err)
	}
	return a.Wire.WritePage(c, wire.JSONType, limit.PageReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		return a.appendPage(ctx, b, query, nil, fetched)
	})
}
