package log

import (
	"errors"
	"fmt"
	"io"
	"runtime"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// receiptsAtOnce is how many receipts one goroutine verifies in a row.
const receiptsAtOnce = 32

// receiptList verifies the receipts of a list of answers, as `mir claim submit` writes it.
type receiptList struct {
	cmd     *cobra.Command
	keys    *keysource.LogKeys
	answers *cli.Documents
	claims  *cli.Documents // that the receipts should be about, in the same order; nil: not checked
	waiting []cli.InputLine

	meter        *cli.Meter
	valid, wrong int
	reasons      cli.Reasons
}

// listedReceipt is the report on the receipt in a line.
type listedReceipt struct {
	Line int `json:"line"`
	receiptReport
	ended error // there is no verdict
}

// run verifies the list. It ends at the first receipt that cannot be checked now.
func (l *receiptList) run(name string) error {
	l.meter = cli.NewMeter(l.cmd)
	err := cli.InOrder(l.cmd.Context(), 4*runtime.GOMAXPROCS(0), l.read, l.write, func() error { return nil })
	l.meter.Clear()
	l.reasons.Print(l.cmd)
	if !cli.WantsJSON(l.cmd) {
		err = errors.Join(err, cli.Print(l.cmd, "%s: %s\n", cli.InputName(name), l.summary(0)))
	}
	if err == nil {
		err = l.checkNoClaimIsLeft()
	}
	if err == nil && l.wrong > 0 {
		return cli.Rejected(nil)
	}
	return err
}

// checkNoClaimIsLeft returns an error if the list of claims goes on after the last answer.
func (l *receiptList) checkNoClaimIsLeft() error {
	if l.claims == nil {
		return nil
	}
	left := len(l.waiting)
	for {
		claims, err := l.claims.Block(receiptsAtOnce)
		left += len(claims)
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
	}
	if left == 0 {
		return nil
	}
	return cli.Rejected(cli.WithHint(
		"--claim: there is no receipt for "+amount.Count(left, "claim")+" at the end of the list",
		"Submit the list again. That is harmless, and returns every receipt."))
}

func (l *receiptList) summary(float64) string {
	return fmt.Sprintf("%s verified, %d valid, %d not", amount.Count(l.valid+l.wrong, "receipt"), l.valid, l.wrong)
}

// read gives out the answers in blocks, with their claims.
func (l *receiptList) read(give func(func() []listedReceipt) error) error {
	for {
		answers, err := l.answers.Block(receiptsAtOnce)
		claims := make([][]byte, len(answers))
		for i := range claims {
			next, err := l.nextClaim()
			if err != nil {
				return err
			}
			claims[i] = next
		}
		if len(answers) > 0 {
			stopped := give(func() []listedReceipt {
				reports := make([]listedReceipt, len(answers))
				for i, answer := range answers {
					reports[i] = l.verify(answer, claims[i])
				}
				return reports
			})
			if stopped != nil {
				return stopped
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// nextClaim returns the claim for the next answer; nil if none are given.
func (l *receiptList) nextClaim() ([]byte, error) {
	if l.claims == nil {
		return nil, nil
	}
	for len(l.waiting) == 0 {
		var err error
		l.waiting, err = l.claims.Block(receiptsAtOnce)
		if errors.Is(err, io.EOF) && len(l.waiting) == 0 {
			return nil, cli.Rejected(cli.WithHint("--claim: there are more answers than claims",
				"Give the list that was submitted: the answers are in its order."))
		} else if err != nil && len(l.waiting) == 0 {
			return nil, err
		}
	}
	claim := l.waiting[0].Text
	l.waiting = l.waiting[1:]
	return claim, nil
}

func (l *receiptList) verify(answer cli.InputLine, document []byte) listedReceipt {
	r := listedReceipt{Line: answer.Number}
	var claim *protocol.Claim
	var err error
	if document != nil {
		if claim, err = protocol.ParseClaim(document); err != nil {
			err = &cli.Rejection{Fault: "claim", Message: "--claim: " + cli.FaultOf(err).Message}
		}
	}
	if err == nil {
		err = r.receiptReport.verify(l.cmd, l.keys, answer.Text, claim)
	}
	var end *cli.Exit
	if r.Verdict, end = cli.VerdictOf(err); r.Result == cli.ResultUnreachable {
		r.ended = cli.Unreachable(cli.WithHint(r.Error, r.Hint))
	} else if end != nil && end.Err != nil {
		r.ended = end
	}
	return r
}

// write reports on some receipts.
func (l *receiptList) write(reports []listedReceipt) error {
	for i := range reports {
		r := &reports[i]
		if r.ended != nil {
			return r.ended
		}
		if r.Accepted() {
			l.valid++
		} else {
			l.wrong++
		}
		if cli.WantsJSON(l.cmd) {
			if err := cli.PrintJSON(l.cmd, r); err != nil {
				return err
			}
		} else if !r.Accepted() {
			l.reasons.Add(r.Error, &cli.Fault{Message: fmt.Sprintf("line %d: %s", r.Line, cli.Printable(r.Error)),
				Hint: r.Hint},
				cli.Lines{From: r.Line, To: r.Line})
		}
	}
	l.meter.Show(0, l.summary)
	return nil
}
