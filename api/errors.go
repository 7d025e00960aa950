package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/assertions"
	"mirnode/audit"
	"mirnode/discovery"
	"mirnode/events"
	"mirnode/feed"
	"mirnode/history"
	"mirnode/hosted"
	"mirnode/internal/secret"
	"mirnode/internal/strictjson"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
)

// problem is an error as it is answered. Clients see its texts; the cause is for the log.
type problem struct {
	status     int
	message    string
	hint       string
	code       protocol.Code // "" where the protocol has none
	retryAfter time.Duration // 0: no Retry-After
	reason     string        // of an erasure
	erasedAt   time.Time
	confirm    bool  // the request succeeds once the person has confirmed the session
	cause      error // for the handlers; not answered
}

func (p *problem) Error() string { return p.message }

func (p *problem) Unwrap() error { return p.cause }

// refuse returns an error with a status and a hint.
func refuse(status int, hint, format string, args ...any) *problem {
	return &problem{status: status, message: fmt.Sprintf(format, args...), hint: hint}
}

// unavailable returns an error with status 503: the same request may succeed after a while.
func unavailable(after time.Duration, hint, format string, args ...any) *problem {
	return &problem{
		status: http.StatusServiceUnavailable, message: fmt.Sprintf(format, args...), hint: hint, retryAfter: after,
	}
}

// badRequest returns an error with status 400.
func badRequest(hint, format string, args ...any) error {
	return refuse(http.StatusBadRequest, hint, format, args...)
}

// errDamaged is the error for one record that is stored and cannot be read.
var errDamaged = unavailable(time.Minute,
	"ask another node for it; this one fetches it again from its peers, and takes it from you as well",
	"this record is damaged on this node's disk")

// errMayBeDamaged is the error for an ID that is not found while there are damaged records whose
// IDs are unknown.
var errMayBeDamaged = unavailable(time.Minute, "ask another node; this one fetches them again from its peers",
	"this node cannot tell whether it has this: records on its disk are damaged")

// problems map errors to answers. The first that matches counts.
var problems = []func(err error) *problem{
	as(func(e *problem) *problem { return e }),
	as(func(e *protocol.Error) *problem {
		return &problem{
			status: http.StatusBadRequest, code: e.Code, message: e.Message,
			hint: cmp.Or(e.Hint, "correct the document, sign it again, and submit it again"),
		}
	}),
	as(refusedByAssertions),
	as(refusedByHome),
	as(refusedByAccounts),
	as(refusedByEvents),
	as(func(e *feed.Refusal) *problem { return refuse(http.StatusBadRequest, e.Hint, "%s", e.Message) }),
	is(feed.ErrNoWebhook, refuse(http.StatusNotFound, "GET /webhooks lists them", "%v", feed.ErrNoWebhook)),
	is(feed.ErrSealed, unavailable(time.Minute, "ask the node's operator", "%v", feed.ErrSealed)),
	as(func(e history.Refusal) *problem {
		return refuse(http.StatusBadRequest, "a link is for a domain's own subject, and signed with a key that it publishes", "%s", e)
	}),
	is(history.ErrCursor, refuse(http.StatusBadRequest, "send the nextCursor of the page before", "%v", history.ErrCursor)),
	is(history.ErrNotNamed, refuse(http.StatusForbidden, "ask its operator to name your node in peers.domains, and "+
		"check your clock", "%v", history.ErrNotNamed)),
	is(audit.ErrNotWritten, unavailable(30*time.Second, "send the same request again later",
		"the node cannot write its access log now")),
	as(func(e *protocol.UnreachableError) *problem {
		wait := max(time.Second, e.RetryAfter)
		if fault, ok := errors.AsType[*discovery.WebServerError](e); ok {
			cause, advice, advised := strings.Cut(fault.Cause, "; ")
			hint := fmt.Sprintf("`mir domain check %s` shows more; this is no verdict: "+
				"send the same request again when that is fixed", e.Domain)
			if advised {
				hint = advice + "; " + hint
			}
			return unavailable(wait, hint, "the keys of %s cannot be looked up now: %s", e.Domain, cause)
		}
		return unavailable(wait, "this is temporary and no verdict; send the same request again later",
			"the keys of %s cannot be looked up now", e.Domain)
	}),
	as(func(e *store.ErasedError) *problem {
		return &problem{
			status: http.StatusGone, message: "this claim was erased",
			hint: "it will not come back; the reason says why", reason: e.Reason, erasedAt: e.At,
		}
	}),
	func(err error) *problem {
		if store.RecordDamaged(err) {
			return errDamaged
		}
		return nil
	},
	is(store.ErrNotFound, refuse(http.StatusNotFound, "check the ID; another node may have it",
		"nothing with this ID is kept here")),
	is(store.ErrIndexing, unavailable(5*time.Second,
		"nothing is lost; send the same request again in a moment, or to another node",
		"the node is rebuilding its index, which was found damaged")),
	is(kv.ErrUnavailable, unavailable(time.Second, "send the same request again", "the node's database is not available")),
	is(store.ErrReadOnly, unavailable(30*time.Second,
		"look-ups still work; send the same request again later, or to another node", "the node is read-only now")),
	as(stoppedLog),
	is(store.ErrNotConfirmed, unavailable(5*time.Second,
		"look-ups work; send the same request again, or to another node. "+
			"It goes on by itself as soon as a peer answers",
		"the node takes nothing new yet: it asks its peers where its local log ends")),
	is(store.ErrFull, unavailable(time.Hour,
		"look-ups work; leave out what is the node's alone, such as a note, or ask its operator",
		"the node has reached its limit for this")),
	is(store.ErrClosed, unavailable(5*time.Second, "send the same request again later, or to another node",
		"the node is stopping")),
	as(func(e *http.MaxBytesError) *problem {
		return refuse(http.StatusRequestEntityTooLarge, "send less at a time", "the body is larger than %d bytes",
			e.Limit)
	}),
	is(os.ErrDeadlineExceeded, refuse(http.StatusRequestTimeout, "send the whole body at once",
		"the body did not arrive in time")),
	is(errBusy, unavailable(time.Second, "send the same request again", "the node is busy")),
	is(context.DeadlineExceeded, unavailable(5*time.Second, "send the same request again",
		"the node did not finish in time")),
	is(context.Canceled, unavailable(5*time.Second, "send the same request again",
		"the node is stopping, or you went away")),
}

// stoppedLog says why the node's local log takes nothing, and what its operator can do.
func stoppedLog(e *store.StoppedError) *problem {
	p := unavailable(cmp.Or(e.After, 5*time.Minute), "look-ups work; send the same request to another node", "%s",
		"the node takes nothing new: "+e.Why)
	if e.Do != "" {
		p.hint += ". For the node's operator: " + e.Do
	}
	return p
}

// refusedByAssertions returns the answer to a refusal of package assertions.
func refusedByAssertions(e *assertions.Refusal) *problem {
	p := &problem{message: e.Message, hint: cmp.Or(e.Hint, "correct the request, and send it again"), code: e.Code}
	switch e.Kind {
	case assertions.Forbidden:
		p.status = http.StatusForbidden
	case assertions.NotFound:
		p.status = http.StatusNotFound
	default:
		p.status = http.StatusBadRequest
	}
	return p
}

// policyStatuses are the statuses for the refusals of package hosted.
var policyStatuses = map[hosted.Kind]int{
	hosted.Invalid: http.StatusBadRequest, hosted.Unauthenticated: http.StatusUnauthorized,
	hosted.PaymentRequired: http.StatusPaymentRequired,
	hosted.Forbidden:       http.StatusForbidden, hosted.NotFound: http.StatusNotFound,
	hosted.TooMany: http.StatusTooManyRequests,
}

// refusedByHome returns the answer to a refusal of package hosted: the issuer's status, plan or API
// key does not allow the request.
func refusedByHome(e *hosted.Refusal) *problem {
	status, ok := policyStatuses[e.Kind]
	if !ok {
		status = http.StatusBadRequest
	}
	return &problem{
		status: status, message: e.Message, hint: cmp.Or(e.Hint, "correct the request, and send it again"),
		retryAfter: e.RetryAfter,
	}
}

// accountStatuses are the statuses for the refusals of package accounts.
var accountStatuses = map[accounts.Kind]int{
	accounts.Invalid: http.StatusBadRequest, accounts.Unauthenticated: http.StatusUnauthorized,
	accounts.Unconfirmed: http.StatusForbidden, accounts.Forbidden: http.StatusForbidden,
	accounts.NotFound: http.StatusNotFound, accounts.TooMany: http.StatusTooManyRequests,
}

func refusedByAccounts(e *accounts.Refusal) *problem {
	hint := "correct the request, and send it again"
	if e.Kind == accounts.TooMany {
		hint = "try again in " + e.RetryAfter.Round(time.Second).String()
	}
	return &problem{status: accountStatuses[e.Kind], message: e.Message, confirm: e.Kind == accounts.Unconfirmed,
		hint: cmp.Or(e.Hint, hint), retryAfter: e.RetryAfter}
}

// eventStatuses are the statuses for the refusals of package events.
var eventStatuses = map[events.Kind]int{
	events.Invalid: http.StatusBadRequest, events.Forbidden: http.StatusForbidden, events.NotFound: http.StatusNotFound,
	events.Sealed: http.StatusServiceUnavailable,
}

func refusedByEvents(e *events.Refusal) *problem {
	p := &problem{status: eventStatuses[e.Kind], message: e.Message, hint: e.Hint}
	if e.Kind == events.Sealed {
		p.retryAfter = time.Minute
	}
	return p
}

// as matches an error type.
func as[E error](answer func(E) *problem) func(error) *problem {
	return func(err error) *problem {
		var e E
		if errors.As(err, &e) {
			return answer(e)
		}
		return nil
	}
}

// is matches an error value.
func is(target error, p *problem) func(error) *problem {
	return func(err error) *problem {
		if errors.Is(err, target) {
			return p
		}
		return nil
	}
}

// problemOf returns the answer to an error. An error that nothing matches is a fault of the node:
// it is logged, and the client gets the ID of the request.
func (a *API) problemOf(ctx context.Context, requestID string, err error) *problem {
	damage, damaged := errors.AsType[*store.CorruptError](err)
	if damaged && !errors.Is(err, store.ErrIndexing) && !errors.Is(err, store.ErrReadOnly) {
		a.damage.note(damage)
	}
	for _, rule := range problems {
		if p := rule(err); p != nil {
			if p.status == http.StatusServiceUnavailable {
				a.logUnavailable(p, err)
			}
			return p
		}
	}
	a.Logger.ErrorContext(ctx, "request failed", "request", requestID, "error", err)
	return serverFault(requestID)
}

func serverFault(requestID string) *problem {
	return refuse(http.StatusInternalServerError, "try again; if it stays, tell the operator the request ID "+
		requestID, "the node failed")
}

func (p *problem) setRetryAfter(h http.Header) {
	if p.retryAfter > 0 {
		h["Retry-After"] = []string{strconv.FormatInt(seconds(p.retryAfter), 10)}
	}
}

// fail answers with an error and ends the chain of handlers.
func (a *API) fail(c *gin.Context, err error) {
	p := a.problemOf(c.Request.Context(), requestID(c), err)
	c.Abort()
	if c.Writer.Written() {
		return // the answer has begun
	}
	if p.status == http.StatusTooManyRequests {
		a.pacer.refused(a.clientKey(c), refusalCost)
	}
	h := c.Writer.Header()
	h.Del("Etag")
	h["Cache-Control"] = noStore
	p.setRetryAfter(h)
	if p.status == http.StatusUnauthorized && h["Www-Authenticate"] == nil { // RFC 9110 section 15.5.2
		h["Www-Authenticate"] = []string{"Bearer"}
	}
	writeJSON(c, p.status, p.appendTo(nil))
}

// appendTo appends the error as a JSON object.
func (p *problem) appendTo(b []byte) []byte {
	return append(p.appendMembers(append(b, '{')), '}')
}

// appendMembers appends the members of that object. Texts from the request may contain a key that
// was put in the wrong place, and clients log errors: keys are blanked.
func (p *problem) appendMembers(b []byte) []byte {
	b = strictjson.AppendString(append(b, `"error":`...), secret.Blank(p.message))
	b = strictjson.AppendString(append(b, `,"hint":`...), secret.Blank(p.hint))
	if p.code != "" {
		b = strictjson.AppendString(append(b, `,"code":`...), string(p.code))
	}
	if p.confirm {
		b = append(b, `,"confirm":true`...)
	}
	if !p.erasedAt.IsZero() {
		b = strictjson.AppendString(append(b, `,"reason":`...), p.reason)
		b = strictjson.AppendTime(append(b, `,"erasedAt":`...), p.erasedAt)
	}
	return b
}

// seconds returns a duration in seconds, rounded up.
func seconds(d time.Duration) int64 { return int64(math.Ceil(d.Seconds())) }
