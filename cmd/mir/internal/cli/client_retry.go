package cli

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/retry"
	"mirnode/internal/format/reply"
)

// This file decides, for all commands, when a request is sent again.

// FlagRetryFor bounds how long each request is repeated. It never cuts an attempt short.
const FlagRetryFor = "retry-for"

// AddRetryFlag gives a command --retry-for, unless it has it already.
func AddRetryFlag(cmd *cobra.Command) { AddRetryFlagWithDefault(cmd, client.DefaultPatience) }

// AddRetryFlagWithDefault gives a command --retry-for with a default other than a minute. Call it
// before adding the flags that name the node.
func AddRetryFlagWithDefault(cmd *cobra.Command, patience time.Duration) {
	if cmd.Flags().Lookup(FlagRetryFor) == nil {
		cmd.Flags().Duration(FlagRetryFor, patience, "how long to repeat a request if the node is busy or stops "+
			"answering; if you give this flag, also if it is down from the start; each attempt may take up to "+
			atLeast(client.DefaultTimeout))
	}
}

// RetryFor returns how long each of the command's requests may wait. A shorter --wait lowers the
// default, so that a busy node does not keep the command for much longer than the user has allowed.
func RetryFor(cmd *cobra.Command) time.Duration {
	patience, err := cmd.Flags().GetDuration(FlagRetryFor)
	if err != nil { // the command lacks the flag
		patience = client.DefaultPatience
	}
	if wait, _ := cmd.Flags().GetDuration("wait"); wait > 0 && !cmd.Flags().Changed(FlagRetryFor) {
		return min(patience, wait)
	}
	return patience
}

// Policy returns the client's rules for sending something again.
func (c *Client) Policy() retry.Policy {
	return retry.Policy{Patience: c.Patience, CountAttempts: true, Again: c.again, Waiting: c.noteWaiting}
}

// again reports whether to repeat a request. A node that has never answered is more often a wrong URL
// than a restart, so the command only waits for it if the user has asked for that.
func (c *Client) again(o retry.Outcome) bool {
	c.noteEffect(o)
	if !o.Unanswered() {
		if o.Status != 0 && c.Base != nil {
			c.contacts.answered.Store(c.Base.Host, true)
		}
		return o.Busy()
	}
	expected := c.cmd.Flags().Changed(FlagRetryFor) || c.contacts.hasAnswered(c.Base)
	return expected && c.cmd.Context().Err() == nil && reply.MayRepeat(o, c.HTTP.Timeout, c.Patience)
}

func (c *Client) noteWaiting(o retry.Outcome, pause time.Duration) {
	why := cmp.Or(o.Reason, "the node is busy")
	if o.Err != nil && o.Reason == "" {
		why = FaultOf(c.Unreachable(o.Err)).Message
	}
	c.note("%s: trying again in %v", why, pause)
}

// outcomeOf returns the outcome behind an error of a [Client]. It is zero if no request has failed.
func outcomeOf(err error) retry.Outcome {
	if silence, ok := errors.AsType[noAnswerError](err); ok {
		return retry.Outcome{Err: silence.cause, Reason: FaultOf(err).Message}
	}
	if fault, ok := errors.AsType[*Fault](err); ok && fault.Refusal != nil {
		return retry.Outcome{Status: fault.Refusal.Status, After: fault.Refusal.RetryAfter, Reason: fault.Message}
	}
	return retry.Outcome{}
}

// AnswerLost reports whether an error of a [Client] leaves it open if the node has carried out the
// request.
func AnswerLost(err error) bool {
	_, notSent := errors.AsType[notSentError](err)
	return !notSent && reply.IsLost(outcomeOf(err))
}

// explainLoss sets the hint of an error if the answer to a request that cannot be repeated was lost.
func explainLoss(method, target string, err error) error {
	if errors.Is(outcomeOf(err).Err, context.Canceled) {
		return err // Run knows whether the request was on its way
	}
	sentOnce := reply.RouteOf(method, target).Effect == reply.Once
	if fault, ok := errors.AsType[*Fault](err); ok && AnswerLost(err) && sentOnce {
		if fault.Refusal == nil || fault.Refusal.Hint == "" {
			fault.Hint = "The node may have carried out the request, so it was not sent again. Check its effect " +
				"before you repeat the command."
		}
	}
	return err
}

// Stream opens an answer of any length, which the caller closes. It waits for the beginning of the
// answer as [Client.Ask] does. Its errors are for [Client.Explain].
func (c *Client) Stream(r client.Request) (body io.ReadCloser, err error) {
	node, err := c.Node()
	if err != nil {
		return nil, err
	}
	// A stream has its own timeout, so the clock tells whether one attempt has used up the patience.
	var began time.Time
	policy := c.Policy()
	policy.Again = func(o retry.Outcome) bool { return c.again(o) && time.Since(began) < c.Patience }
	interrupted := policy.Request(c.cmd.Context(), func() retry.Outcome {
		began = time.Now()
		body, err = node.Stream(c.cmd.Context(), r)
		outcome := outcomeOf(c.Explain(err))
		outcome.Method, outcome.Path = r.Method, r.Path
		return outcome
	})
	return body, cmp.Or(interrupted, err)
}
