package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"mirnode/api/internal/limit"
	"mirnode/discovery"
	"mirnode/internal/base/contain"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/history"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
)

// errDamaged is the error for one record that is stored and cannot be read.
var errDamaged = Unavailable(time.Minute,
	"ask another node for the record; this node will fetch it again from its peers, or you can submit it again",
	"this record is damaged on this node's disk")

// ErrMayBeDamaged is the error for an ID that is not found while there are damaged records whose
// IDs are unknown.
var ErrMayBeDamaged = Unavailable(time.Minute,
	"ask another node; this node will fetch the damaged records again from its peers",
	"this node cannot tell whether it has this record, because records on its disk are damaged")

// problems map errors to answers. The first that matches counts.
var problems = []func(err error) *Problem{
	as(func(e *Problem) *Problem { return e }),
	as(func(e *protocol.Error) *Problem {
		return &Problem{
			Status: http.StatusBadRequest, Code: e.Code, Message: e.Message,
			Hint: cmp.Or(e.Hint, "correct the document, sign it again, and submit it again"),
		}
	}),
	as(func(e *limit.Exceeded) *Problem {
		return &Problem{Status: http.StatusTooManyRequests, Message: e.Message, Hint: e.Hint, RetryAfter: e.RetryAfter}
	}),
	RefusalOf,
	as(withheldProblem),
	is(feed.ErrNoWebhook, Refuse(http.StatusNotFound, "GET /webhooks lists them", "%v", feed.ErrNoWebhook)),
	is(feed.ErrSealed, Unavailable(time.Minute, "ask the node's operator", "%v", feed.ErrSealed)),
	is(history.ErrCursor, Refuse(http.StatusBadRequest, "send the nextCursor of the previous page", "%v",
		history.ErrCursor)),
	is(history.ErrNotNamed, Refuse(http.StatusForbidden,
		"ask this node's operator to add your node to peers.domains, and check your clock", "%v", history.ErrNotNamed)),
	is(audit.ErrNotWritten, Unavailable(30*time.Second, "send the same request again later",
		"the node cannot write its access log now")),
	as(unreachableDomain),
	as(func(e *store.ErasedError) *Problem {
		return &Problem{
			Status: http.StatusGone, Message: "this claim was erased",
			Hint: "the erasure is permanent; see the reason for details", reason: e.Reason, erasedAt: e.At,
		}
	}),
	func(err error) *Problem {
		if store.RecordDamaged(err) {
			return errDamaged
		}
		return nil
	},
	is(store.ErrNotFound, Refuse(http.StatusNotFound, "check the ID; another node may have it",
		"this node has no record with this ID")),
	is(store.ErrIndexing, Unavailable(5*time.Second,
		"nothing is lost; send the same request again in a moment, or to another node",
		"the node is rebuilding its index, which was damaged")),
	is(kv.ErrUnavailable, Unavailable(time.Second, "send the same request again",
		"the node's database is not available")),
	is(store.ErrReadOnly, Unavailable(30*time.Second,
		"look-ups still work; send the same request again later, or to another node", "the node is read-only now")),
	as(stoppedLog),
	is(store.ErrNotConfirmed, Unavailable(5*time.Second,
		"look-ups still work; send the same request again, or to another node. This node resumes automatically as "+
			"soon as a peer answers",
		"the node is not accepting new records yet, because it is asking its peers where its local log ends")),
	is(store.ErrFull, Unavailable(time.Hour,
		"look-ups still work; leave out anything that only this node stores, such as a note, or ask its operator",
		"the node has reached its limit for this kind of data")),
	is(store.ErrClosed, Unavailable(5*time.Second, "send the same request again later, or to another node",
		"the node is stopping")),
	as(func(e *http.MaxBytesError) *Problem {
		return Refuse(http.StatusRequestEntityTooLarge, "send less data at a time", "the body is larger than %d bytes",
			e.Limit)
	}),
	is(os.ErrDeadlineExceeded, Refuse(http.StatusRequestTimeout, "send the whole body at once",
		"the body did not arrive in time")),
	is(limit.ErrBusy, Unavailable(time.Second, "send the same request again", "the node is busy")),
	is(context.DeadlineExceeded, Unavailable(5*time.Second, "send the same request again",
		"the node did not finish in time")),
	is(context.Canceled, Unavailable(5*time.Second, "send the same request again",
		"the node is stopping, or the client disconnected")),
}

// unreachableDomain says why a domain's keys cannot be looked up. If the cause is the node's own resolver,
// the node's list of problems reports that.
func unreachableDomain(e *protocol.UnreachableError) *Problem {
	p := Unavailable(max(time.Second, e.RetryAfter),
		fmt.Sprintf("this is not a verdict, so send the same request again later; if the key is new, first "+
			"publish its TXT record, and check it with `mir domain check %s`", e.Domain),
		"the keys of %s cannot be looked up now", e.Domain)
	p.Foreign = true
	if fault, ok := errors.AsType[*discovery.WebServerError](e); ok {
		cause, advice, advised := strings.Cut(fault.Cause, "; ")
		p.Message += ": " + cause
		p.Hint = fmt.Sprintf("`mir domain check %s` shows more; this is not a verdict, so send the same request "+
			"again once the problem is fixed, or once the key is in a TXT record, which needs no website", e.Domain)
		if advised {
			p.Hint = advice + "; " + p.Hint
		}
	}
	return p
}

// stoppedLog says why the node's local log takes nothing, and what its operator can do.
func stoppedLog(e *store.StoppedError) *Problem {
	p := Unavailable(cmp.Or(e.After, 5*time.Minute), "look-ups still work; send the same request to another node", "%s",
		"the node is not accepting new records: "+e.Why)
	if e.Do != "" {
		p.Hint += ". For the node's operator: " + e.Do
	}
	return p
}

// firstMatch returns the answer of the first rule that matches an error, or nil.
func firstMatch(rules []func(error) *Problem, err error) *Problem {
	for _, rule := range rules {
		if p := rule(err); p != nil {
			return p
		}
	}
	return nil
}

// as matches an error type.
func as[E error](answer func(E) *Problem) func(error) *Problem {
	return func(err error) *Problem {
		var e E
		if errors.As(err, &e) {
			return answer(e)
		}
		return nil
	}
}

// is matches an error value.
func is(target error, p *Problem) func(error) *Problem {
	return func(err error) *Problem {
		if errors.Is(err, target) {
			return p
		}
		return nil
	}
}

// KnownProblem returns the answer to an error without logging anything, or nil for a fault of the node.
func KnownProblem(err error) *Problem { return firstMatch(problems, err) }

// ProblemOf returns the answer to an error. An error that nothing matches is a fault of the node:
// it is logged, and the client gets the ID of the request.
func (srv *Server) ProblemOf(ctx context.Context, requestID string, err error) *Problem {
	damage, damaged := errors.AsType[*store.CorruptError](err)
	if damaged && !errors.Is(err, store.ErrIndexing) && !errors.Is(err, store.ErrReadOnly) {
		srv.Damage.note(damage)
	}
	if p := KnownProblem(err); p != nil {
		if p.Status == http.StatusServiceUnavailable {
			srv.logUnavailable(p, err)
		}
		return p
	}
	contain.Log(srv.Logger, err)
	srv.Logger.ErrorContext(ctx, "request failed", "request", requestID, "error", err)
	return ServerFault(requestID)
}
