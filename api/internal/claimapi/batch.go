package claimapi

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/rules/intake"
	"mirnode/protocol"
)

const (
	// batchAnswerTime is how long a client may take to read the answer to a batch.
	batchAnswerTime = 30 * time.Second
	// shortestClaim is about the least number of bytes in a claim, by which a batch's size is guessed.
	shortestClaim = 320
)

// submitBatch is POST /claims/batch.
func (a *API) submitBatch(c *gin.Context) error {
	receipts, err := wantsReceipts(c)
	if err != nil {
		return err
	}
	from, err := a.sender(c)
	if err != nil {
		return err
	}
	ctx := c.Request.Context()
	position, err := a.Limit.Batches.Acquire(ctx, from.Client, 1)
	if err != nil {
		return err
	}
	defer position.Release()
	// The client waits for its turn again, because its last batch may have been refused meanwhile.
	if err := a.Limit.Pacer.Await(ctx, from.Client); err != nil {
		return err
	}
	within := a.Limit.Work.BatchBodyTime + a.Limit.Work.BatchDeadline + batchAnswerTime
	if err := wire.SetWriteDeadline(c, time.Now().Add(within)); err != nil {
		return err
	}
	items, array, err := a.readBatch(c, from.Client)
	if err != nil {
		return err
	}
	from.NoReceipts = !receipts
	a.Intake.AcceptBatch(ctx, from, items)
	a.writeResults(c, items, array, receipts, false)
	return nil
}

// readBatch parses the claims of a batch and counts them against the client's budget. Those beyond
// the budget are refused without being parsed. array reports that the body is a JSON array.
func (a *API) readBatch(c *gin.Context, client netip.Addr) (items []intake.Item, array bool, err error) {
	body, err := a.Wire.OpenBatch(c)
	if err != nil {
		return nil, false, err
	}
	split, err := newSplitter(body)
	if err != nil {
		return nil, false, batchError(err)
	}
	array = split.array
	items = make([]intake.Item, 0, min(max(c.Request.ContentLength, 0)/shortestClaim, wire.MaxBatch))
	budget, allowed := a.Limit.Submit, 1 // the first was counted with the request
	for {
		document, tooLong, err := split.next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil && len(items) == wire.MaxBatch {
			err = errTooManyItems
		}
		if err != nil {
			return nil, false, batchError(err)
		}
		if len(items) == allowed && (budget == nil || budget.TakeUpTo(client, 1) > 0) {
			allowed++
		}
		var item intake.Item
		if len(items) < allowed {
			a.Limit.Pacer.Rest(c.Request.Context(), client, len(items))
			item.Claim, item.Err = parseItem(document, tooLong)
		}
		items = append(items, item)
	}
	if err := wire.BodyFinished(c); err != nil {
		return nil, false, err
	}
	if len(items) > 1 && budget != nil {
		budget.Show(c.Writer.Header(), client, 0)
		beyond := items[allowed:]
		for i := range beyond {
			beyond[i].Err = budget.Exhausted(client, len(beyond))
		}
		a.Limit.Pacer.Refused(client, len(beyond))
		if len(beyond) > 0 {
			a.Wire.NoteLimited(c.Request)
		}
	}
	return items, array, nil
}

// parseItem parses what the splitter returned. The claim does not retain the splitter's buffer.
func parseItem(document []byte, tooLong bool) (*protocol.Claim, error) {
	if tooLong {
		return nil, wire.TooLarge(wire.MaxClaimBody)
	}
	return protocol.ParseClaim(document)
}

func batchError(err error) error {
	switch {
	case errors.Is(err, errNotABatch):
		return wire.BadRequest("send [claim, claim, …], or one claim per line", "%v", err)
	case errors.Is(err, errByteOrderMark):
		return wire.BadRequest("save it as UTF-8 without a byte order mark", "%v", err)
	case errors.Is(err, errTooManyItems):
		return wire.BadRequest(fmt.Sprintf("send at most %d claims at a time", wire.MaxBatch), "%v", err)
	}
	return wire.BodyError(err)
}

// writeResults answers with a result for each item, in order, as a JSON array or as NDJSON.
// Retry-After says when the first of the claims that were refused for now can be sent again.
func (a *API) writeResults(c *gin.Context, items []intake.Item, array, receipts, isImport bool) {
	before, between, after, contentType := `{"results":[`, ",", "]}", wire.JSONType
	if !array {
		before, between, after, contentType = "", "\n", "\n", []string{"application/x-ndjson"}
	}
	ctx, client := c.Request.Context(), a.Wire.ClientKey(c)
	buffer := wire.TakeBuffer()
	defer wire.KeepBuffer(buffer)
	body := append(slices.Grow((*buffer)[:0], 400*len(items)), before...)
	var soonest wire.Problem
	overBudget := 0
	for i := range items {
		if i > 0 {
			body = append(body, between...)
		}
		body = strconv.AppendInt(append(body, `{"index":`...), int64(i), 10)
		if item := &items[i]; item.Err == nil {
			body = appendSubmitted(appendStatus(body, a.countSubmitted(item)), item, "logIndex", receipts)
		} else {
			p := a.Wire.ProblemOf(ctx, wire.RequestID(c), item.Err)
			if p.Status == http.StatusRequestEntityTooLarge {
				p.Status = http.StatusBadRequest // the request as a whole was not too large
			}
			if item.Claim != nil && p.Status == http.StatusTooManyRequests {
				overBudget++ // readBatch has counted those that it did not parse
			}
			if p.RetryAfter > 0 && (soonest.RetryAfter == 0 || p.RetryAfter < soonest.RetryAfter) {
				soonest.RetryAfter = p.RetryAfter
			}
			body = p.AppendMembers(appendStatus(body, p.Status))
		}
		body = append(body, '}')
		a.Limit.Pacer.Rest(ctx, client, i)
	}
	if !isImport { // the end of an import must not slow the client's live orders down
		a.Limit.Pacer.Refused(client, overBudget)
	}
	soonest.SetRetryAfter(c.Writer.Header())
	body = append(body, after...)
	wire.WriteBody(c, http.StatusOK, contentType, body)
	*buffer = body
}

func appendStatus(b []byte, status int) []byte {
	return append(strconv.AppendInt(append(b, `,"status":`...), int64(status), 10), ',')
}
