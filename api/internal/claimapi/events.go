package claimapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/events"
	"mirnode/hosted"
	"mirnode/protocol"
)

// EventSigner is what signs the events of a request.
type EventSigner struct {
	*events.Signer
	Key int // the place in Keys of the key that the domain publishes
}

// sendEvents is POST /events and POST /v1/events: one event, or up to wire.MaxBatch. Each becomes a
// claim of the issuer's domain, which is verified and stored like a submitted one.
func (a *API) sendEvents(c *gin.Context) error {
	receipts, err := wantsReceipts(c)
	if err != nil {
		return err
	}
	caller, domain, err := a.eventSender(c, hosted.ActionSendEvents, hosted.ScopeEvents)
	if err != nil {
		return err
	}
	signer, err := a.EventSigner(c, caller.Issuer, domain)
	if err != nil {
		return err
	}
	ctx, client := c.Request.Context(), a.Wire.ClientKey(c)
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
	forget, err := a.Repeats.check(caller.Issuer, c.Request.Header, body)
	if err != nil {
		return err
	}
	if err := a.signEvents(c, signer, &caller, body, receipts); err != nil {
		forget() // nothing came of the request, so it can be corrected
		return err
	}
	return nil
}

// signEvents answers a request with events.
func (a *API) signEvents(
	c *gin.Context, signer *EventSigner, caller *hosted.Caller, body []byte, receipts bool,
) error {
	rows, form, err := readEvents(body, c.Request.Header.Get("Content-Type"))
	if err != nil {
		return err
	}
	if len(rows) > 1 { // the first was counted with the request
		if err := a.Wire.Charge(c, a.Limit.Submit, len(rows)-1); err != nil {
			return err
		}
	}
	p := a.Limit.NewPlan(c.Writer.Header(), caller, hosted.UseEvents)
	if form != oneEvent {
		return a.signBatch(c, signer, p, rows, form, receipts)
	}
	ctx, cancel := context.WithTimeout(c.Request.Context(), a.Limit.Work.Deadline)
	defer cancel()
	release := a.holdKey(caller.Issuer, signer)
	defer release()
	var k keptClaim
	claim, err := a.eventClaim(ctx, signer, &rows[0])
	if err == nil {
		k, err = a.verifyAndStoreClaim(ctx, claim, a.Wire.ClientKey(c), p)
	}
	release() // a client that reads its answer slowly must not hold up the next key
	if err != nil {
		return signer.explain(err)
	}
	return a.answerSubmitted(c, &k, receipts)
}

// signBatch answers a request with several events, each with a result of its own.
func (a *API) signBatch(
	c *gin.Context, signer *EventSigner, p *limit.Plan, rows []eventRow, form eventForm, receipts bool,
) error {
	ctx := c.Request.Context()
	if err := wire.SetWriteDeadline(c, time.Now().Add(a.Limit.Work.BatchDeadline+batchAnswerTime)); err != nil {
		return err
	}
	b := &batch{
		api: a, client: a.Wire.ClientKey(c), withoutReceipt: !receipts, plan: p, items: make([]batchItem, len(rows)),
	}
	release := a.holdKey(p.Caller().Issuer, signer)
	defer release()
	for i := range rows {
		item := &b.items[i]
		item.duplicateOf = -1
		var err error
		if item.claim, err = a.eventClaim(ctx, signer, &rows[i]); err != nil {
			item.fail(err)
		}
	}
	b.verifyAndStore(ctx)
	release()
	for i := range b.items {
		b.items[i].fault = signer.explain(b.items[i].fault)
	}
	b.answer(c, form != eventLines)
	return nil
}

// eventSender returns the issuer whose API key a request has, and its verified domain. The issuer's
// status must allow the action, and the key have the scope, or that for sending events.
func (a *API) eventSender(
	c *gin.Context, action hosted.Action, scope hosted.Scope,
) (caller hosted.Caller, domain string, err error) {
	if caller, err = a.Auth.Caller(c); err != nil {
		return caller, "", err
	}
	if err := caller.Need(scope); err != nil && !caller.Has(hosted.ScopeEvents) {
		return caller, "", a.Auth.ChargeRefused(c, err)
	}
	if err := a.Partners.May(caller.Issuer, action); err != nil {
		return caller, "", err
	}
	domain, err = a.Auth.VerifiedDomain(c.Request.Context(), caller.Issuer)
	return caller, domain, err
}

// EventSigner returns what signs an issuer's events: its newest key that the domain publishes.
func (a *API) EventSigner(c *gin.Context, issuer, domain string) (*EventSigner, error) {
	signer, err := a.Events.Signer(issuer, domain)
	if err != nil {
		return nil, err
	}
	if signer.Used && len(signer.Keys) == 1 {
		return &EventSigner{signer, 0}, nil // the verification will find whether the key is still published
	}
	published := make(map[string]bool)
	for _, key := range slices.Backward(signer.Keys) {
		found, err := a.publishes(c, domain, key.Fingerprint)
		if err != nil && len(signer.Keys) == 1 {
			return nil, err
		}
		if err != nil {
			continue
		}
		published[key.Fingerprint] = found
		if !found {
			continue
		}
		ctx := c.Request.Context()
		if key.Seen.IsZero() {
			err = a.Events.Noted(ctx, issuer, domain, published)
		}
		if err == nil && !signer.Used {
			err = a.Events.Use(ctx, issuer, domain)
		}
		if err == nil {
			signer, err = a.Events.Signer(issuer, domain)
		}
		if err != nil {
			return nil, err
		}
		for i := range signer.Keys {
			if signer.Keys[i].Fingerprint == key.Fingerprint {
				return &EventSigner{signer, i}, nil
			}
		}
		break // another request replaced the key
	}
	return nil, notPublished(domain, &signer.Keys[len(signer.Keys)-1])
}

// publishes reports whether a domain publishes a key. The error is set if that cannot be found out.
func (a *API) publishes(c *gin.Context, domain, fingerprint string) (bool, error) {
	ctx := c.Request.Context()
	if !a.Keys.Known(domain, fingerprint) {
		if err := a.Limit.Lookup.Spend(a.Wire.ClientKey(c), 1); err != nil {
			return false, err
		}
		if err := a.Limit.Lookups.Acquire(ctx); err != nil {
			return false, err
		}
		defer a.Limit.Lookups.Release()
	}
	_, err := a.Keys.FindKey(ctx, domain, fingerprint)
	if isNoKey(err) {
		return false, nil
	}
	return err == nil, err
}

func isNoKey(err error) bool {
	refusal, ok := errors.AsType[*protocol.Error](err)
	return ok && refusal.Code == protocol.KeyNotFound
}

// notPublished is the error for events whose signing key the domain does not publish.
func notPublished(domain string, key *events.Key) error {
	return &wire.Problem{
		Status: http.StatusForbidden, Code: protocol.KeyNotFound,
		Message: "nothing is signed: " + domain + " does not publish the key that signs its events",
		Hint: "publish the TXT record " + key.Name + " with the value " + key.Value +
			"; a new record can take some minutes to be seen",
	}
}

// explain replaces the errors for a key that the domain has withdrawn, and for an event of the future.
func (s *EventSigner) explain(err error) error {
	if isNoKey(err) {
		return notPublished(s.Domain, &s.Keys[s.Key])
	}
	if refusal, ok := errors.AsType[*protocol.Error](err); ok && refusal.Code == protocol.ClaimExpired {
		return &protocol.Error{
			Code: refusal.Code, Message: "occurredAt is in the future",
			Hint: "Z stands for UTC: write a local time with its own offset, as in 2026-12-18T16:30:00+01:00. " +
				"If the offset is right, check the clock of your server",
		}
	}
	return err
}

// eventClaim returns the claim of an event: the one that was made before, or a new one.
func (a *API) eventClaim(ctx context.Context, signer *EventSigner, row *eventRow) (*protocol.Claim, error) {
	if row.fault != nil {
		return nil, row.fault
	}
	return signer.Claim(ctx, a.EventClaims, row.event, signer.Key)
}

// holdKey keeps the domain's other keys from signing until release is called.
func (a *API) holdKey(issuer string, signer *EventSigner) (release func()) {
	return sync.OnceFunc(a.Events.Hold(issuer, signer.Domain, signer.Keys[signer.Key].Fingerprint))
}

// findEvents is GET /events: the claims of the issuer's domain, as GET /claims has them.
func (a *API) findEvents(c *gin.Context) error {
	values, err := wire.Parameters(c, "type", "after", "before", "limit", "cursor")
	if err != nil {
		return err
	}
	_, domain, err := a.eventSender(c, hosted.ActionLookup, hosted.ScopeHistory)
	if err != nil {
		return err
	}
	for i := range values {
		if v := &values[i]; v.Name == "type" && protocol.IsCoreType("mir."+v.Value) {
			v.Value = "mir." + v.Value
		}
	}
	query, err := findQuery(append(values, wire.Parameter{Name: "domain", Value: domain}))
	if err != nil {
		return err
	}
	return a.Wire.WritePage(c, wire.JSONType, limit.PageReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		return a.appendPage(ctx, b, query, nil)
	})
}
