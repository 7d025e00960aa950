package assertionapi

import (
	"context"
	"math"
	"net/http"
	"slices"

	"github.com/gin-gonic/gin"
	"golang.org/x/sync/errgroup"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/contain"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// maxBatchBody bounds a request about many files, in bytes.
	maxBatchBody = 1 << 20
	// batchWriters is how many writes of a batch wait for the disk at once. They share one sync.
	batchWriters = 50

	batchHint = `send {"writes":[…]} with up to 100 of {"assertion":{…}}, {"assertionId":"…","contentCode":{…}}, ` +
		`{"assertionId":"…","revocation":{…}}, {"assertionId":"…","supersession":{…}} and ` +
		`{"assertionId":"…","edit":{…}}`
)

var batchLimits = strictjson.Limits{Depth: 7, Values: MaxHashes * AssertionLimits.Values}

// batchItem is one write of a batch.
type batchItem struct {
	assertionWrite
	named string // the ID of the assertion that it is about; "" for a new one
	// isSingle means that the whole batch is about one assertion. It then has the room of a request to the
	// write's own route too, so that an import never delays a denial.
	isSingle bool
	document []byte // the body that its own route would get
	err      error  // why it is refused
	isNew    bool   // it has been carried out, and is no duplicate
	result   client.WriteResult
}

// writeBatch is POST /assertions/batch. Each write has the rules of its own route, and succeeds or
// fails alone.
func (a *API) writeBatch(c *gin.Context) error {
	caller, err := a.importer(c)
	if err != nil {
		return err
	}
	ctx := c.Request.Context()
	turn, err := a.Limit.Batches.Acquire(ctx, a.Wire.ClientKey(c), 1)
	if err != nil {
		return err
	}
	defer turn.Release()
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	items, err := a.decodeBatch(document)
	if err != nil {
		return err
	}
	var run *store.RunRequest
	// Only new assertions join a run, so no header can stand in the way of a revocation.
	if slices.ContainsFunc(items, (*batchItem).makesAssertion) {
		if run, err = a.Auth.JoinRun(c, &caller, store.AssertionsRun, ""); err != nil {
			return err
		}
	}
	var writers errgroup.Group
	writers.SetLimit(batchWriters)
	for _, item := range items {
		item.run = run
		if item.err == nil {
			item.err = a.chargeItem(c, &caller, item)
		}
		if item.err == nil {
			writers.Go(func() error {
				item.err = contain.Call(a.Wire.Logger, func() error { return a.writeItem(ctx, caller, item) })
				return nil
			})
		}
	}
	_ = writers.Wait() // each item has its own error
	row := auth.RowOf(c)
	for _, item := range items {
		if item.isNew {
			row.Count++
		}
	}
	// A new write is a revocation or has been paid for, and either bounds the rows.
	if err := a.Auth.AdmitEnding(c, row.Count > 0); err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, map[string]any{"results": a.resultsOf(c, items)})
}

// importer returns the issuer behind a request about many files. Its API key is checked before the
// large body is read.
func (a *API) importer(c *gin.Context) (hosted.Caller, error) {
	switch _, err := wire.Parameters(c); {
	case a.Lookups == nil:
		return hosted.Caller{}, refusal.ErrNoAssertions
	case err != nil:
		return hosted.Caller{}, err
	case !a.IsHome:
		return hosted.Caller{}, refusal.ErrNoHome
	}
	return a.Auth.CallerFor(c, hosted.ScopeWrite)
}

// decodeBatch parses the writes of a batch. A mistake inside a write's own body concerns only that write.
func (a *API) decodeBatch(document []byte) (items []*batchItem, err error) {
	takeItem := func(v strictjson.Value, where string) error {
		item, err := a.decodeItem(v, where)
		items = append(items, item)
		return err
	}
	err = wire.ReadShape(document, batchLimits, batchHint,
		wire.Shape{{Name: "writes", Required: true, Take: wire.TakeEach(MaxHashes, batchHint, takeItem)}})
	if err != nil {
		return nil, err
	}
	isOther := func(item *batchItem) bool { return item.named == "" || item.named != items[0].named }
	isSingle := !slices.ContainsFunc(items[1:], isOther)
	for _, item := range items {
		item.isSingle = isSingle
	}
	return items, nil
}

func (a *API) decodeItem(v strictjson.Value, where string) (*batchItem, error) {
	var (
		item     batchItem
		decoders []decodeWrite
	)
	body := func(name string, decode decodeWrite) wire.Slot {
		return wire.Slot{Name: name, Take: func(v strictjson.Value, where string) error {
			item.document, decoders = []byte(v.Literal()), append(decoders, decode)
			return wire.Needs(v, strictjson.Object, where)
		}}
	}
	err := wire.Shape{
		{Name: "assertionId", Take: wire.TakeText(&item.named)}, body("assertion", a.createAssertion),
		body("contentCode", a.addContentCode), body("revocation", a.revokeAssertion),
		body("supersession", a.supersedeAssertion), body("edit", a.editAssertion),
	}.Read(v, where, batchHint)
	if err != nil {
		return nil, err
	}
	if len(decoders) != 1 {
		return nil, wire.BadRequest(batchHint,
			"%s must have exactly one of assertion, contentCode, revocation, supersession and edit", where)
	}
	id, invalid := protocol.ParseAssertionID(item.named)
	item.assertionWrite, item.err = decoders[0](id, item.document)
	if invalid != nil && item.outcome != writeCreated {
		return nil, wire.BadRequest(batchHint, "%s needs the ID of an assertion in assertionId", where)
	}
	return &item, nil
}

// chargeItem counts a write against a verified domain's budget for imports, and otherwise against the
// budget of its own route. Revocations count for the API key, so that no other key can prevent them.
func (a *API) chargeItem(c *gin.Context, caller *hosted.Caller, item *batchItem) error {
	imports, key := a.Limit.ImportOf(caller, hosted.UseWrites)
	if imports == nil {
		return item.spend(c, caller)
	}
	if item.outcome == writeRevoked {
		key = caller.KeyID
	}
	err := imports.Charge(c.Writer.Header(), key, 1)
	if err != nil && item.isSingle {
		return item.spend(c, caller)
	}
	return err
}

// writeItem carries out one write. Unless that is a revocation, it counts against the issuer's storage budget.
func (a *API) writeItem(ctx context.Context, caller hosted.Caller, item *batchItem) (err error) {
	if err := item.check(ctx); err != nil {
		return err
	}
	refund := func() {}
	if item.outcome != writeRevoked {
		charge := budget.OfImported(item.document, auth.SenderOf(&caller), item.isSingle)
		if refund, err = a.Storage.Spend(charge); err != nil {
			return err
		}
	}
	written, err := a.chargedWrite(ctx, http.Header{}, &item.assertionWrite, caller)
	if err != nil {
		refund()
		return err
	}
	outcome := item.outcome
	item.isNew = !written.Duplicate
	item.result.Status = http.StatusOK
	if written.Duplicate {
		refund()
		outcome = writeDuplicate
	} else if outcome != writeEdited {
		item.result.Status = http.StatusCreated
	}
	a.Metrics.Written.WithLabelValues(outcome).Inc()
	if item.makesAssertion() {
		item.result.Lookup = a.Reader.LookupLink(written.State.Artifact)
	}
	if item.outcome != writeCoded {
		item.result.Proven, err = a.Reader.AppendGet(ctx, nil, written.State.IDHash, nil)
	}
	return err
}

// resultsOf returns the result of each write, in the order of the request.
func (a *API) resultsOf(c *gin.Context, items []*batchItem) []client.WriteResult {
	results := make([]client.WriteResult, len(items))
	for i, item := range items {
		results[i] = item.result
		if item.err != nil {
			p := a.Wire.ProblemOf(c.Request.Context(), wire.RequestID(c), item.err)
			results[i] = client.WriteResult{
				Status: p.Status, Message: secret.Blank(p.Message), Hint: secret.Blank(p.Hint), Code: p.Code,
				RetryAfter: int(math.Ceil(p.RetryAfter.Seconds())),
			}
		}
		results[i].Index = i
	}
	return results
}
