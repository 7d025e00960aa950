package archive

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/retry"
	"mirnode/protocol"
)

const (
	// maxCheckedCodes is how many codes a node compares in one request.
	maxCheckedCodes = 1000
	// signAgainAfter is the age at which a write that had to wait gets a new timestamp.
	signAgainAfter = 30 * time.Second
	// recoveryTimeout bounds the request after a lost answer, when the command has waited long enough.
	recoveryTimeout = 10 * time.Second
	// hopeless is how many writes in a row must be refused for the same reason to end a run.
	hopeless = 10
)

// home sends requests about many files to the issuer's home node. check is safe for concurrent use.
type home struct {
	cmd  *cobra.Command
	node *cli.Client

	slowed   bool   // the user has been told that the node limits the rate
	refusal  string // the reason of the latest refusals
	refusals int    // how many in a row had that reason
}

func newHome(cmd *cobra.Command, node *cli.Client) *home {
	return &home{cmd: cmd, node: node}
}

// question is a file in a request to POST /assertions/check.
type question struct {
	Hash  string        `json:"hash"`
	Codes *client.Codes `json:"codes,omitzero"`
}

// check returns the status of each file, in as few requests as the node allows.
func (h *home) check(kind protocol.AssertionType, questions []question) (statuses []client.FileStatus, _ error) {
	for len(questions) > 0 {
		count := fitting(questions)
		answer, _, err := cli.Send[struct {
			Files []client.FileStatus `json:"files" answer:"required"`
		}](h.node, http.MethodPost, "/assertions/check", map[string]any{"type": kind, "files": questions[:count]})
		if err != nil {
			return nil, err
		}
		if !slices.EqualFunc(questions[:count], answer.Files, func(q question, s client.FileStatus) bool {
			return q.Hash == s.Hash
		}) {
			return nil, cli.WrongAnswer("it is about other files")
		}
		statuses, questions = append(statuses, answer.Files...), questions[count:]
	}
	return statuses, nil
}

// fitting returns how many of the questions fit into one request.
func fitting(questions []question) int {
	total := 0
	for i, q := range questions {
		if q.Codes != nil {
			total += 1 + len(q.Codes.Views) + len(q.Codes.Frames)
		}
		if total > maxCheckedCodes || i == client.MaxHashes {
			return i
		}
	}
	return len(questions)
}

// writeRequest is a write in a request to POST /assertions/batch.
type writeRequest struct {
	Assertion    any    `json:"assertion,omitzero"`
	AssertionID  string `json:"assertionId,omitzero"`
	ContentCode  any    `json:"contentCode,omitzero"`
	Revocation   any    `json:"revocation,omitzero"`
	Supersession any    `json:"supersession,omitzero"`
	Edit         any    `json:"edit,omitzero"`
}

// write is a statement to sign and send.
type write struct {
	sign func() (writeRequest, error)
	// done is called once. The result is nil if the write could not be signed.
	done func(result *client.WriteResult, err error)
	file *file
	id   string // of a new assertion, once it is signed
	// replaces means that the new assertion only adds a date to an earlier one.
	replaces bool

	request  writeRequest
	signedAt time.Time // zero if it has to be signed
}

// send signs and sends writes. before gets the newly signed ones before they are sent, unless it is nil.
// An error ends the run, and done may then not have been called for all writes.
func (h *home) send(writes []*write, before func([]*write) error) error {
	policy := h.node.Policy()
	policy.Waiting = h.noteSlowed
	var busy *client.Error
	attempt := func(pending []*write) (later []*write, why retry.Outcome, _ error) {
		ready, err := signAll(pending, before)
		if err != nil {
			return nil, why, err
		}
		if later, busy, err = h.sendOnce(ready); busy != nil {
			why = retry.Outcome{After: busy.RetryAfter, Reason: busy.Message}
		}
		return later, why, err
	}
	for batch := range slices.Chunk(writes, client.MaxHashes) {
		left, err := retry.Batch(h.cmd.Context(), policy, batch, attempt)
		switch {
		case errors.Is(err, context.Canceled):
			return cli.ErrInterrupted
		case err != nil:
			return err
		case len(left) > 0:
			return h.node.Explain(busy)
		}
	}
	return nil
}

// signAll signs the writes that need it, and returns those that can be sent.
func signAll(writes []*write, before func([]*write) error) (ready []*write, _ error) {
	var fresh []*write
	for _, w := range writes {
		if w.signedAt.IsZero() {
			var err error
			if w.request, err = w.sign(); err != nil {
				w.done(nil, err)
				continue
			}
			w.signedAt, fresh = time.Now(), append(fresh, w)
		}
		ready = append(ready, w)
	}
	if before == nil || len(fresh) == 0 {
		return ready, nil
	}
	return ready, before(fresh)
}

// sendOnce sends one request. It returns the writes that the node cannot accept yet, and its reason.
func (h *home) sendOnce(writes []*write) (later []*write, busy *client.Error, stop error) {
	if len(writes) == 0 {
		return nil, nil, nil
	}
	requests := make([]writeRequest, len(writes))
	for i, w := range writes {
		requests[i] = w.request
	}
	answer, _, err := cli.Send[struct {
		Results []client.WriteResult `json:"results" answer:"required"`
	}](h.node, http.MethodPost, "/assertions/batch", map[string]any{"writes": requests})
	if err != nil {
		return nil, nil, err
	}
	if len(answer.Results) != len(writes) {
		return nil, nil, cli.WrongAnswer("it has %d results for %d writes", len(answer.Results), len(writes))
	}
	for i, w := range writes {
		result := &answer.Results[i]
		refusal := &client.Error{
			Status: result.Status, Message: result.Message, Hint: result.Hint, Code: result.Code,
			RetryAfter: time.Duration(result.RetryAfter) * time.Second,
		}
		switch {
		case result.Status < http.StatusBadRequest:
			h.refusals = 0
			w.done(result, nil)
		case refusal.Temporary():
			// After any other status the write may be stored, so only the same bytes may be sent again.
			if result.Status == http.StatusTooManyRequests && time.Since(w.signedAt) > signAgainAfter {
				w.signedAt = time.Time{}
			}
			later, busy = append(later, w), refusal
		case h.isHopeless(refusal):
			stop = h.explain(refusal)
		default:
			w.done(result, h.explain(refusal))
		}
	}
	return later, busy, stop
}

// Impatient returns a client for the one question that follows a lost answer.
func Impatient(node *cli.Client) *cli.Client {
	sender := *node.HTTP
	sender.Timeout = recoveryTimeout
	once := *node
	once.HTTP = &sender
	once.Patience = 0
	return &once
}

// findLost asks for a new assertion whose answer never arrived. If the home has it, the write is done.
func (h *home) findLost(w *write) (found bool) {
	proof, _ := newHome(h.cmd, Impatient(h.node)).receipt(w.id) // the lost answer is the better error
	if proof == nil {
		return false
	}
	h.node.Wrote()
	w.done(&client.WriteResult{Status: http.StatusCreated, Proven: bytes.TrimSpace(proof)}, nil)
	return true
}

// explain returns the error for a refused write, with the exit code that its own route would give.
func (h *home) explain(refusal *client.Error) error {
	err := h.node.Explain(refusal)
	if end, ok := errors.AsType[*cli.Exit](err); ok && end.Code == cli.ExitMisuse { // as for a wrong query
		return cli.Rejected(end.Err)
	}
	return err
}

// isHopeless reports whether a refusal concerns the issuer or its key, rather than one file.
func (h *home) isHopeless(refusal *client.Error) bool {
	if refusal.Message != h.refusal {
		h.refusal, h.refusals = refusal.Message, 0
	}
	h.refusals++
	return h.refusals >= hopeless || refusal.Status == http.StatusPaymentRequired || refusal.Status == http.StatusForbidden
}

// noteSlowed says why the run is waiting. It does so only once, because a large archive waits very often.
func (h *home) noteSlowed(why retry.Outcome, _ time.Duration) {
	if !h.slowed {
		h.slowed = true
		cli.Note(h.cmd, "The node is slowing this run down, because %s. An issuer with a verified domain has "+
			"much higher limits than one without.", why.Reason)
	}
}
