package claimapi

import (
	"context"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// unsignedPerSubmission is how many known, erased or invalid rows count as one submission.
const unsignedPerSubmission = 50

// sendEvents is POST /events and POST /v1/events: one event, or up to wire.MaxBatch. Each becomes a
// claim of the issuer's domain, which is verified and stored like a submitted one.
func (a *API) sendEvents(c *gin.Context) error {
	query, err := readEventQuery(c)
	if err != nil {
		return err
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeSend)
	if err != nil {
		return err
	}
	if err = a.receiveEvents(c, &caller, query); err != nil {
		a.countRefusedEvent(err)
	}
	return err
}

// receiveEvents reads and answers the request of a caller who may send events.
func (a *API) receiveEvents(c *gin.Context, caller *hosted.Caller, query *eventQuery) error {
	ctx, client := c.Request.Context(), a.Wire.ClientKey(c)
	plan := a.Limit.NewPlan(c.Writer.Header(), caller, hosted.UseEvents)
	sender, err := a.Events.Sender(ctx, client, caller.Issuer, plan)
	if err != nil {
		return err
	}
	leaveBatches := func() {}
	if size := c.Request.ContentLength; size < 0 || size > maxEventBytes { // it may need some memory
		position, err := a.Limit.Batches.Acquire(ctx, client, 1)
		if err != nil {
			return err
		}
		leaveBatches = sync.OnceFunc(position.Release)
		defer leaveBatches()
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
		return a.answerEvents(c, caller, sender, body, query, ignored, leaveBatches)
	})
}

// answerEvents parses the events of a body, sends them, and answers in the form of the request.
// leaveBatches gives up the request's place among the batches.
func (a *API) answerEvents(
	c *gin.Context, caller *hosted.Caller, sender *partner.Sender, body []byte, query *eventQuery, ignored []string,
	leaveBatches func(),
) error {
	rows, form, err := readEvents(body, c.Request.Header.Get("Content-Type"), query)
	if err != nil {
		return err
	}
	for i := range rows {
		rows[i].MayBeMinute = rows[i].MayBeMinute || query.minutes
	}
	request := partner.Request{
		Rows: rows, List: form != oneEvent, Receipts: query.receipts,
		Charge: func(fresh int) error { return a.chargeRows(c, fresh, len(rows)-fresh) },
	}
	if sender.KeepsPrivate() {
		if request.Run, err = a.Auth.JoinRun(c, caller, store.EventsRun, ownRun(form)); err != nil {
			return err
		}
	}
	if form == oneEvent {
		return a.answerEvent(c, sender, request, ignored)
	}
	if err := wire.SetWriteDeadline(c, time.Now().Add(a.Limit.Work.BatchDeadline+batchAnswerTime)); err != nil {
		return err
	}
	var items []intake.Item
	send := func() (err error) {
		items, err = sender.Send(c.Request.Context(), request)
		return err
	}
	isImport := sender.Imports(request)
	if isImport {
		leave, busy := a.Limit.AdmitImport(sender.Domain())
		if busy != nil {
			return busy
		}
		defer leave()
		leaveBatches() // otherwise the client's live orders might wait for this place
		err = a.Limit.InTurn(c.Request.Context(), sender.Domain(), send)
	} else {
		err = send()
	}
	if err != nil {
		return err
	}
	row := auth.RowOf(c)
	for i := range items {
		a.countEvent(&items[i])
		if items[i].Err == nil && !items[i].Duplicate {
			row.Count++
		}
	}
	a.writeResults(c, items, form != eventLines, query.receipts, isImport)
	return nil
}

// ownRun returns the run of a request that names none. A table is somebody's upload, and so a run of its own.
// JSON comes from a program, which asks for a run if it wants one.
func ownRun(form eventForm) string {
	if form == eventTable {
		return client.NewRunID()
	}
	return ""
}

func (a *API) answerEvent(c *gin.Context, sender *partner.Sender, request partner.Request, ignored []string) error {
	ctx, cancel := context.WithTimeout(c.Request.Context(), a.Limit.Work.Deadline)
	defer cancel()
	items, err := sender.Send(ctx, request)
	if err != nil {
		return err
	}
	if items[0].Err != nil {
		return items[0].Err
	}
	a.countEvent(&items[0])
	return a.writeSubmitted(c, &items[0], request.Receipts, ignored...)
}

// chargeRows counts the rows of a list against the client's budget: those that are signed, and the others.
func (a *API) chargeRows(c *gin.Context, signed, unsigned int) error {
	cost := signed + (unsigned+unsignedPerSubmission-1)/unsignedPerSubmission
	if cost <= 1 { // the first was counted with the request
		return nil
	}
	return a.Wire.Charge(c, a.Limit.Submit, cost-1)
}

// findEvents is GET /events: the claims of the issuer's domain, as GET /claims has them, and the
// issuer's private events among them.
func (a *API) findEvents(c *gin.Context) error {
	values, err := wire.Parameters(c, "type", "after", "before", "limit", "cursor")
	if err != nil {
		return err
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeEvents, hosted.ScopeHistory)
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
