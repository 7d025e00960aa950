package dnsclient

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/miekg/dns"

	"mirnode/internal/base/contain"
)

// request is one question for the resolvers.
type request struct {
	name  string
	qtype uint16
	// controlled makes an unproven reply an error, unless its resolver has just passed the control.
	controlled bool
}

func (r request) String() string {
	return dns.TypeToString[r.qtype] + " " + strings.TrimSuffix(r.name, ".")
}

// errBug stands for a panic, whose value is only for the log.
var errBug = errors.New("a bug in this program keeps it from reading the reply")

// lookup returns the records of the type. A reply that sets off a bug counts as no answer.
func (c *Client) lookup(ctx context.Context, asked request) (Answer, error) {
	answer, err := contain.Value(c.logger, func() (Answer, error) { return c.followChain(ctx, asked) })
	if contain.IsBug(err) {
		return Answer{}, &Error{Question: asked.String(), Reason: errBug.Error(), Err: errBug}
	}
	return answer, err
}

// followChain follows a name's CNAME chain to the records of the type.
func (c *Client) followChain(ctx context.Context, asked request) (Answer, error) {
	question := asked.String()
	w := newResolution(asked.name)
	for {
		asked.name = w.at
		reply, from, err := c.query(ctx, asked)
		if err != nil {
			var e *Error
			if errors.As(err, &e) {
				e.Question = question
			}
			return Answer{}, err
		}
		w.answer.TrustsAD = w.answer.TrustsAD && from.trustsAD
		w.answer.Authenticated = w.answer.Authenticated && from.trustsAD && reply.AuthenticatedData
		w.answer.Authoritative = w.answer.Authoritative && reply.Authoritative
		done, err := w.read(reply, asked.qtype)
		if err != nil {
			return Answer{}, &Error{
				Question: question, Reason: from.name + ": " + err.Error(), Notes: w.answer.Notes, Err: err,
			}
		}
		if done {
			w.answer.Unproven = c.isUnproven(w)
			c.controls.noteKeys(from, asked.name, w.answer)
			return w.answer, nil
		}
	}
}

// query queries the resolvers in order until one answers. The reply is NOERROR or NXDOMAIN and
// matches the question.
func (c *Client) query(ctx context.Context, asked request) (*dns.Msg, resolver, error) {
	resolvers, err := c.resolvers()
	if err != nil {
		return nil, resolver{}, &Error{Reason: err.Error(), Unsound: true, Err: err}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the queries that are still running
	results := make(chan attempt, len(resolvers))
	var started int
	var slow <-chan time.Time
	startNext := func() {
		if started == len(resolvers) || (started > 0 && ctx.Err() != nil) {
			return
		}
		r := resolvers[started]
		started++
		slow = time.After(c.tryTimeout)
		go func() {
			result, bug := contain.Value(c.logger, func() (attempt, error) { return c.consult(ctx, r, asked), nil })
			if bug != nil {
				result = attempt{from: r, err: errBug}
			}
			results <- result
		}()
	}
	fault := &Error{Unsound: true}
	var reasons []string
	for len(reasons) < len(resolvers) && !fault.Bogus {
		if len(reasons) == started {
			startNext()
		}
		if len(reasons) == started {
			break // the time is up
		}
		select {
		case <-slow:
			startNext()
		case result := <-results:
			if result.err == nil {
				return result.reply, result.from, nil
			}
			fault.Err, fault.Bogus = result.err, result.bogus
			fault.Blocked = fault.Blocked || result.blocked
			fault.Unsound = fault.Unsound && errors.Is(result.err, errUnsound)
			fault.Notes = append(fault.Notes, result.notes...)
			reasons = append(reasons, result.from.name+": "+describe(result.err))
		}
	}
	fault.Reason = strings.Join(reasons, "; ")
	return nil, resolver{}, fault
}

// attempt is the result of querying one resolver.
type attempt struct {
	from    resolver
	reply   *dns.Msg // a positive or negative answer, unless err is set
	err     error
	bogus   bool     // DNSSEC validation failed
	blocked bool     // by the resolver's own policy
	notes   []string // extended DNS errors
}

// consult queries one resolver, and finds out whether a failure is one of DNSSEC validation.
func (c *Client) consult(ctx context.Context, r resolver, asked request) attempt {
	// The control comes first, or a resolver that has just recovered would vouch for its last bad reply.
	believed := !asked.controlled || c.passesControl(ctx, r, asked.name)
	reply, err := c.try(ctx, r, question(asked.name, asked.qtype))
	if err != nil {
		return attempt{from: r, err: err}
	}
	if answered(reply) {
		return attempt{from: r, reply: reply, err: c.objection(reply, asked, believed)}
	}
	result := attempt{from: r, bogus: failedValidation(reply), blocked: filtered(reply), notes: extendedErrors(reply)}
	words := append([]string{rcodeName(reply.Rcode)}, result.notes...)
	if !result.bogus && reply.Rcode == dns.RcodeServerFailure {
		unchecked, err := c.try(ctx, r, uncheckedQuestion(asked.name, asked.qtype))
		if result.bogus = err == nil && answered(unchecked); result.bogus {
			words = append(words, "but it has an answer: DNSSEC validation fails")
		}
	}
	result.err = errors.New(strings.Join(words, ", "))
	return result
}

// objection returns why the next resolver must be asked although this one has replied, or nil. Faults
// in the domain's own records are left to lookup, because every resolver would repeat them.
func (c *Client) objection(reply *dns.Msg, asked request, believed bool) error {
	w := newResolution(asked.name)
	done, err := w.read(reply, asked.qtype)
	switch {
	case errors.Is(err, errReferral):
		return err
	case done && !believed && c.isUnproven(w):
		return errUnsound
	}
	return nil
}

// try queries one resolver within its time-out.
func (c *Client) try(ctx context.Context, r resolver, query *dns.Msg) (*dns.Msg, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*c.tryTimeout)
	defer cancel()
	return r.ask(ctx, query)
}
