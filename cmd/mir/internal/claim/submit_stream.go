package claim

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/retry"
	"mirnode/internal/format/reply"
	"mirnode/protocol"
)

const (
	// submitBatch is how many claims one request has at most. A node accepts 1,000.
	submitBatch = 500
)

// submitResult is the output line for a claim of a stream: its number in the whole stream, the
// status, and the node's answer.
type submitResult struct {
	Index      int             `json:"index"`
	Status     int             `json:"status"`
	ClaimID    string          `json:"claimId,omitzero"`
	SigHash    string          `json:"sigHash,omitzero"`
	IngestedAt string          `json:"ingestedAt,omitzero"`
	Duplicate  *bool           `json:"duplicate,omitzero"` // nil for an error
	Verified   json.RawMessage `json:"verified,omitzero"`
	Origin     string          `json:"origin,omitzero"` // the node's log that has the claim
	LogIndex   *uint64         `json:"logIndex,omitzero"`
	Receipt    string          `json:"receipt,omitzero"`
	Error      string          `json:"error,omitzero"`
	Hint       string          `json:"hint,omitzero"`
	Code       protocol.Code   `json:"code,omitzero"`
}

// submission is the state of one stream.
type submission struct {
	cmd        *cobra.Command
	node       *cli.Client
	out        *bufio.Writer
	meter      *cli.Meter
	late       lateClaims
	retryAfter time.Duration // the wait that the node asked for in its last answer

	done, kept, known, rejected, unreachable int
}

func (s *submission) count(status int) {
	s.done++
	switch {
	case status == http.StatusCreated:
		s.kept++
	case status == http.StatusOK:
		s.known++
	case status == http.StatusTooManyRequests || status >= http.StatusInternalServerError:
		s.unreachable++
	default:
		s.rejected++
	}
}

func (s *submission) summary(seconds float64) string {
	return fmt.Sprintf("%s: %d accepted, %d already known, %d rejected, %d not processed (%.0f/s)",
		amount.Count(s.done, "claim"), s.kept, s.known, s.rejected, s.unreachable, float64(s.done)/seconds)
}

// submitList sends a list of claims in batches, in order.
func submitList(cmd *cobra.Command, node *cli.Client, in io.Reader) error {
	s := &submission{
		cmd: cmd, node: node, out: bufio.NewWriter(cmd.OutOrStdout()), meter: cli.NewMeter(cmd),
	}
	err := s.stream(cli.NewDocuments(in))
	s.meter.Clear()
	if err == nil || s.done > 0 {
		cli.Note(cmd, "%s", s.summary(s.meter.Seconds()))
	}
	s.late.warn(cmd)
	switch {
	case err != nil:
		cli.Note(cmd, "Stopped after %s. Run the command again: it is safe to submit the same claims twice.",
			amount.Count(s.done, "claim"))
		return err
	case s.unreachable > 0:
		return cli.Unreachable(nil)
	case s.rejected > 0:
		return cli.Rejected(nil)
	}
	return nil
}

// stream submits a list. Claims are read while others are submitted, and those that have arrived by
// then make the next batch. Claims that were read together stay together, as far as a batch has room.
func (s *submission) stream(list *cli.Documents) error {
	ctx, cancel := context.WithCancel(s.cmd.Context())
	defer cancel()
	type arrival struct {
		text []byte
		more bool // the next one is read already
	}
	arrived := make(chan arrival, submitBatch)
	ended := make(chan error, 1)
	go func() {
		defer close(arrived)
		for {
			claims, err := list.Block(submitBatch)
			for i, claim := range claims {
				select {
				case arrived <- arrival{claim.Text, i+1 < len(claims)}:
				case <-ctx.Done():
					ended <- ctx.Err()
					return
				}
			}
			if err != nil {
				ended <- err
				return
			}
		}
	}()
	for claim := range arrived {
		batch := [][]byte{claim.text}
		for len(batch) < submitBatch && (claim.more || len(arrived) > 0) {
			var open bool
			if claim, open = <-arrived; open {
				batch = append(batch, claim.text)
			}
		}
		if err := s.batch(batch); err != nil {
			return err
		}
	}
	if err := <-ended; !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}

// batch submits the claims of some lines and writes their results. Lines that are not claims are
// rejected without the node. The error ends the list, as when a plan's quota is used up.
func (s *submission) batch(lines [][]byte) error {
	ctx := s.cmd.Context()
	results := make([]submitResult, len(lines))
	var waiting []int
	for i, line := range lines {
		results[i].Index = s.done + i
		claim, err := protocol.ParseClaim(line)
		if refusal, refused := errors.AsType[*protocol.Error](err); refused {
			results[i].Status = http.StatusBadRequest
			results[i].Error, results[i].Hint, results[i].Code = refusal.Message, refusal.Hint, refusal.Code
			continue
		}
		lines[i] = claim.Raw()
		waiting = append(waiting, i)
	}
	_, err := retry.Batch(ctx, s.node.Policy(), waiting, func(waiting []int) ([]int, retry.Outcome, error) {
		later, err := s.send(lines, waiting, results)
		if len(later) == 0 {
			return nil, retry.Outcome{}, err
		}
		return later, retry.Outcome{After: s.retryAfter, Reason: results[later[0]].Error}, err
	})
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return err
	}
	for i := range results {
		if err := cli.WriteJSON(s.out, &results[i]); err != nil {
			return err
		}
		s.count(results[i].Status)
		s.late.addResult(&results[i])
	}
	s.meter.Show(0, s.summary)
	return cmp.Or(s.out.Flush(), s.limitReached(results))
}

// limitReached returns the error for a batch that a limit has stopped, since the next would be refused too.
func (s *submission) limitReached(results []submitResult) error {
	for _, r := range results {
		if r.Status == http.StatusTooManyRequests {
			return s.node.Explain(&client.Error{Status: r.Status, Message: r.Error, Hint: r.Hint, RetryAfter: s.retryAfter})
		}
	}
	return nil
}

// send makes one request with the pending lines, stores the results, and returns the lines to send
// again.
func (s *submission) send(lines [][]byte, waiting []int, results []submitResult) (again []int, err error) {
	var body bytes.Buffer
	for _, i := range waiting {
		body.Write(bytes.ReplaceAll(bytes.ReplaceAll(lines[i], []byte("\r"), []byte(" ")), []byte("\n"), []byte(" ")))
		body.WriteByte('\n')
	}
	answer, err := s.node.Ask(http.MethodPost, "/claims/batch", "application/x-ndjson", body.Bytes())
	if err != nil {
		return nil, err
	}
	s.retryAfter = answer.RetryAfter()
	if client.Busy(answer.Status) { // the client has already waited for as long as it may
		for _, i := range waiting {
			results[i].Status, results[i].Error = answer.Status, cmp.Or(answer.Reason(), http.StatusText(answer.Status))
			results[i].Hint = answer.Hint()
		}
		return nil, nil
	}
	if err := answer.Err(); err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(answer.Body))
	for n, i := range waiting {
		var item submitResult
		if err := decoder.Decode(&item); err != nil {
			return nil, cli.WrongAnswer("%w", err)
		}
		if err := reply.Result(lines[i], item.Status, item.ClaimID); err != nil {
			return nil, cli.WrongAnswer("%w", err)
		}
		if item.Index != n {
			return nil, cli.WrongAnswer("a result for claim %d of %d", item.Index, len(waiting))
		}
		item.Index = results[i].Index
		results[i] = item
		if client.Busy(item.Status) {
			again = append(again, i)
		}
	}
	return again, nil
}
