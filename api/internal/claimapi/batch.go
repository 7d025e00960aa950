package claimapi

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strconv"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/hosted"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// appendShare is the part of a batch's time, one in so many, that is kept for writing it.
const appendShare = 4

// batchAnswerTime is how long a client may take to read the answer to a batch.
const batchAnswerTime = 30 * time.Second

// batchItem is one claim of a batch. Once done is set it has its answer.
type batchItem struct {
	claim       *protocol.Claim
	verdict     verifier.Verdict
	kept        keptClaim
	fault       error
	done        bool
	duplicateOf int // the earlier item with the same claim, or -1
}

func (i *batchItem) fail(err error) { i.fault, i.done = err, true }

// batch is a request to POST /claims/batch.
type batch struct {
	api            *API
	client         netip.Addr
	items          []batchItem
	withoutReceipt bool        // receipts are not wanted
	plan           *limit.Plan // that the claims count against; nil: none

	again time.Duration // when the first of the claims that were refused for now can be sent again; 0: none
}

// submitBatch is POST /claims/batch.
func (a *API) submitBatch(c *gin.Context) error {
	receipts, err := wantsReceipts(c)
	if err != nil {
		return err
	}
	partner, err := a.partner(c)
	if err != nil {
		return err
	}
	ctx := c.Request.Context()
	client := a.Wire.ClientKey(c)
	position, err := a.Limit.Batches.Acquire(ctx, client, 1)
	if err != nil {
		return err
	}
	defer position.Release()
	if err := a.Limit.Pacer.Await(ctx, client); err != nil { // again: its last batch may have been refused meanwhile
		return err
	}
	if err := wire.SetWriteDeadline(c, time.Now().Add(a.Limit.Work.BatchBodyTime+a.Limit.Work.BatchDeadline+
		batchAnswerTime)); err != nil {
		return err
	}
	b := &batch{api: a, client: client, withoutReceipt: !receipts}
	array, err := b.read(c)
	if err != nil {
		return err
	}
	if partner != nil {
		b.plan = a.Limit.NewPlan(c.Writer.Header(), partner, hosted.UseClaims)
		for _, i := range b.waiting() {
			if err := a.Partners.HasDomain(*partner, b.items[i].claim.Host()); err != nil {
				b.items[i].fail(err)
			}
		}
	}
	b.verifyAndStore(ctx)
	b.answer(c, array)
	return nil
}

// stored returns how many claims are new here.
func (b *batch) stored() int {
	n := 0
	for i := range b.items {
		if item := &b.items[i]; item.done && item.fault == nil && !item.kept.duplicate {
			n++
		}
	}
	return n
}

// verifyAndStore gives each item that has none its answer.
func (b *batch) verifyAndStore(ctx context.Context) {
	limit := b.api.Limit.Work.BatchDeadline
	deadline := time.Now().Add(limit)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	b.findKnown(ctx)
	b.findErased(ctx)
	verifyCtx, cancelVerify := context.WithDeadline(ctx, deadline.Add(-limit/appendShare))
	defer cancelVerify()
	b.verify(verifyCtx)
	b.countDomains()
	b.charge()
	b.append(ctx)
	b.plan.Settle(b.stored())
	b.answerDuplicates()
}

// read parses the items and counts them against the client's budget. Items that exceed it are
// refused without being parsed, and the others go on.
func (b *batch) read(c *gin.Context) (array bool, err error) {
	body, err := b.api.Wire.OpenBatch(c)
	if err != nil {
		return false, err
	}
	split, err := newSplitter(body)
	if err != nil {
		return false, batchError(err)
	}
	array = split.array
	budget, allowed := b.api.Limit.Submit, 1 // the first was counted with the request
	for {
		item, tooLong, err := split.next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil && len(b.items) == wire.MaxBatch {
			err = errTooManyItems
		}
		if err != nil {
			return false, batchError(err)
		}
		if len(b.items) == allowed && (budget == nil || budget.TakeUpTo(b.client, 1) > 0) {
			allowed++
		}
		if len(b.items) < allowed {
			b.api.Limit.Pacer.Rest(c.Request.Context(), b.client, len(b.items))
			b.items = append(b.items, parseItem(item, tooLong))
		} else {
			b.items = append(b.items, batchItem{duplicateOf: -1})
		}
	}
	if err := wire.BodyFinished(c); err != nil {
		return false, err
	}
	b.refuse(c, allowed)
	return array, nil
}

// parseItem copies an item out of the splitter's buffer, since a claim keeps the bytes that it was
// parsed from.
func parseItem(item []byte, tooLong bool) batchItem {
	parsed := batchItem{duplicateOf: -1}
	if tooLong {
		parsed.fail(wire.TooLarge(wire.MaxClaimBody))
		return parsed
	}
	var err error
	if parsed.claim, err = protocol.ParseClaim(bytes.Clone(item)); err != nil {
		parsed.fail(err)
	}
	return parsed
}

func batchError(err error) error {
	switch {
	case errors.Is(err, errNotABatch):
		return wire.BadRequest("send [claim, claim, …], or one claim a line", "%v", err)
	case errors.Is(err, errByteOrderMark):
		return wire.BadRequest("save it as UTF-8 without a byte order mark", "%v", err)
	case errors.Is(err, errTooManyItems):
		return wire.BadRequest(fmt.Sprintf("send at most %d claims at a time", wire.MaxBatch), "%v", err)
	}
	return wire.BodyError(err)
}

// refuse refuses the items that exceed the client's budget, which allowed so many.
func (b *batch) refuse(c *gin.Context, allowed int) {
	budget := b.api.Limit.Submit
	if len(b.items) < 2 || budget == nil {
		return
	}
	budget.Show(c.Writer.Header(), b.client, 0)
	refused := b.items[min(allowed, len(b.items)):]
	for i := range refused {
		refused[i].fail(budget.Exhausted(b.client, len(refused)))
	}
	b.api.Limit.Pacer.Refused(b.client, len(refused))
}

// findKnown answers the claims that are stored already, and marks those that occur twice in the
// batch.
func (b *batch) findKnown(ctx context.Context) {
	seen := make(map[[32]byte]int, len(b.items))
	for i := range b.items {
		item := &b.items[i]
		if item.done {
			continue
		}
		b.api.Limit.Pacer.Rest(ctx, b.client, i)
		hash := item.claim.RecordHash()
		if earlier, ok := seen[hash]; ok {
			item.duplicateOf, item.done = earlier, true
			continue
		}
		seen[hash] = i
		known, err := b.api.known(ctx, item.claim)
		if err != nil {
			item.fail(err)
		} else if known.duplicate {
			item.kept, item.done = known, true
		}
	}
}

// verify verifies the remaining claims in parallel. Those without a verdict when the time is over
// get the context's error.
func (b *batch) verify(ctx context.Context) {
	b.spendLookups()
	indexes := b.waiting()
	claims := make([]*protocol.Claim, len(indexes))
	for n, i := range indexes {
		claims[n] = b.items[i].claim
	}
	for n, outcome := range b.api.Verifier.VerifyBatch(ctx, claims, verifier.Policy{}) {
		item := &b.items[indexes[n]]
		b.api.Metrics.CountVerdict(outcome.Verdict, outcome.Err)
		switch {
		case outcome.Err != nil:
			item.fail(outcome.Err)
		case !outcome.Verdict.Accepted():
			item.fail(rejection(outcome.Verdict))
		default:
			item.verdict = outcome.Verdict
		}
	}
}

// spendLookups counts a look-up for each key that is not in the cache.
func (b *batch) spendLookups() {
	type name struct{ domain, fingerprint string }
	refused := make(map[name]error)
	for _, i := range b.waiting() {
		claim := b.items[i].claim
		key := name{claim.Host(), claim.KeyFingerprint}
		err, asked := refused[key]
		if !asked {
			if !b.api.Keys.Known(key.domain, key.fingerprint) {
				err = b.api.Limit.Lookup.Spend(b.client, 1)
			}
			refused[key] = err
		}
		if err != nil {
			b.items[i].fail(err)
		}
	}
}

// countDomains counts the accepted claims against the budgets of their domains.
func (b *batch) countDomains() {
	for _, i := range b.waiting() {
		if err := b.api.Limit.Domain.Spend(b.items[i].claim.Host(), 1); err != nil {
			b.items[i].fail(err)
		}
	}
}

// charge counts the claims that are new against the plan. Those beyond it are refused, and the others
// go on.
func (b *batch) charge() {
	indexes := b.waiting()
	allowed, err := b.plan.Charge(len(indexes))
	for _, i := range indexes[allowed:] {
		b.items[i].fail(err)
	}
}

// append stores the remaining claims in one transaction.
func (b *batch) append(ctx context.Context) {
	indexes := b.waiting()
	if len(indexes) == 0 {
		return
	}
	claims := make([]store.ClaimToAppend, len(indexes))
	for n, i := range indexes {
		claims[n] = store.ClaimToAppend{Claim: b.items[i].claim, Provenance: provenance(b.items[i].verdict)}
	}
	appended, err := b.api.Writer.AppendClaims(ctx, claims)
	for n, i := range indexes {
		item := &b.items[i]
		switch {
		case err != nil:
			item.fail(err)
		case appended[n].Err != nil:
			item.fail(appended[n].Err)
		default:
			item.kept, item.done = keptAs(&appended[n]), true
		}
	}
}

// answerDuplicates gives each repeated claim the answer of its first occurrence, as a duplicate.
func (b *batch) answerDuplicates() {
	for i := range b.items {
		if first := b.items[i].duplicateOf; first >= 0 {
			b.items[i].kept, b.items[i].fault = b.items[first].kept, b.items[first].fault
			b.items[i].kept.duplicate = true
		}
	}
}

// waiting returns the items without an answer.
func (b *batch) waiting() []int {
	indexes := make([]int, 0, len(b.items))
	for i := range b.items {
		if !b.items[i].done {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// answer writes the results in order, in the format of the request.
func (b *batch) answer(c *gin.Context, array bool) {
	before, between, after, contentType := `{"results":[`, ",", "]}", wire.JSONType
	if !array {
		before, between, after, contentType = "", "\n", "\n", []string{"application/x-ndjson"}
	}
	body := append(make([]byte, 0, 400*len(b.items)+len(before)), before...)
	for i := range b.items {
		if i > 0 {
			body = append(body, between...)
		}
		body = b.appendItem(body, c, i)
		b.api.Limit.Pacer.Rest(c.Request.Context(), b.client, i)
	}
	(&wire.Problem{RetryAfter: b.again}).SetRetryAfter(c.Writer.Header())
	wire.WriteBody(c, http.StatusOK, contentType, append(body, after...))
}

func (b *batch) appendItem(body []byte, c *gin.Context, i int) []byte {
	item := &b.items[i]
	body = append(body, `{"index":`...)
	body = strconv.AppendInt(body, int64(i), 10)
	body = append(body, `,"status":`...)
	if item.fault != nil {
		p := b.api.Wire.ProblemOf(c.Request.Context(), wire.RequestID(c), item.fault)
		if p.Status == http.StatusRequestEntityTooLarge {
			p.Status = http.StatusBadRequest // the request as a whole was not too large
		}
		if p.RetryAfter > 0 && (b.again == 0 || p.RetryAfter < b.again) {
			b.again = p.RetryAfter
		}
		body = strconv.AppendInt(body, int64(p.Status), 10)
		return append(p.AppendMembers(append(body, ',')), '}')
	}
	status := http.StatusCreated
	if item.kept.duplicate {
		status = http.StatusOK
	}
	b.api.Metrics.Submitted(status)
	body = strconv.AppendInt(body, int64(status), 10)
	item.kept.withoutReceipt = b.withoutReceipt
	return append(appendSubmitted(append(body, ','), &item.kept, "logIndex"), '}')
}
