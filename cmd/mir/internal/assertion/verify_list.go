package assertion

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// receiptsAtOnce is how many receipts one goroutine verifies in a row.
const receiptsAtOnce = 32

// receiptList verifies a list of receipts, such as the file that a run saves. It keeps only a few blocks
// of them in memory.
type receiptList struct {
	cmd      *cobra.Command
	options  proof.Options
	receipts *cli.Documents

	meter                     *cli.Meter
	valid, invalid, unchecked int
	hint                      string      // of the first failure that has one
	warnings                  cli.Reasons // about valid receipts
	signers                   []*listedSigner
}

// listedReceipt is the report on the receipt in a line.
type listedReceipt struct {
	Line int `json:"line"`
	*assertionReport
	end *cli.Exit
}

// listedSigner is an issuer's key that has signed some of the valid receipts.
type listedSigner struct {
	latest *assertionReport // the receipt that was logged last
	count  int
}

// verifyList verifies every receipt of the input with a name, and ends with a summary.
func verifyList(cmd *cobra.Command, name string, in io.Reader, o proof.Options) error {
	l := &receiptList{cmd: cmd, options: askingOnce(o), receipts: cli.NewDocuments(in), meter: cli.NewMeter(cmd)}
	err := cli.InOrder(cmd.Context(), 2*runtime.GOMAXPROCS(0), l.read, l.write, func() error { return nil })
	l.meter.Clear()
	if cmd.Context().Err() != nil {
		return cli.ErrInterrupted
	}
	if l.total() == 0 {
		return cmp.Or[error](err, noReceipts(name))
	}
	l.warnings.Print(cmd)
	if l.hint != "" {
		cli.Note(cmd, "%s", cli.Suggested(cmd, l.hint))
	}
	if err := cmp.Or(l.concludeSigners(), l.print("%s: %s\n", cli.InputName(name), l.summary(0)), err); err != nil {
		return err
	}
	switch {
	case l.invalid > 0:
		return cli.Rejected(nil)
	case l.unchecked > 0:
		return cli.Unreachable(nil)
	}
	return nil
}

func noReceipts(name string) error {
	return cli.Rejected(errors.New(cli.InputName(name) + " is empty: it has no receipts"))
}

func (l *receiptList) total() int { return l.valid + l.invalid + l.unchecked }

func (l *receiptList) summary(float64) string {
	text := fmt.Sprintf("%s, %d valid, %d invalid", amount.Count(l.total(), "receipt"), l.valid, l.invalid)
	if l.unchecked > 0 {
		text += fmt.Sprintf(", %d without a verdict", l.unchecked)
	}
	return text
}

// print writes text for people, unless the output is JSON.
func (l *receiptList) print(format string, args ...any) error {
	if cli.WantsJSON(l.cmd) {
		return nil
	}
	l.meter.Clear()
	return cli.Print(l.cmd, format, args...)
}

// read gives out the receipts in blocks.
func (l *receiptList) read(give func(func() []listedReceipt) error) error {
	for {
		lines, err := l.receipts.Block(receiptsAtOnce)
		stopped := give(func() []listedReceipt {
			reports := make([]listedReceipt, len(lines))
			for i, line := range lines {
				reports[i] = l.verify(line)
			}
			return reports
		})
		if errors.Is(err, io.EOF) {
			return stopped
		}
		if err := cmp.Or(stopped, err); err != nil {
			return err
		}
	}
}

func (l *receiptList) verify(line cli.InputLine) listedReceipt {
	report, end := verifyAssertion(line.Text, l.options, "")
	if end = report.limitToMirror(l.cmd, end); end == nil {
		return listedReceipt{line.Number, report, nil}
	}
	var stated struct{ Assertion struct{ ID string } }
	err := json.Unmarshal(line.Text, &stated)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok && syntax.Offset >= int64(len(line.Text)) {
		report.Error, report.Hint = "the receipt is cut off", ""
	}
	if _, err := protocol.ParseAssertionID(stated.Assertion.ID); err == nil {
		report.AssertionID = stated.Assertion.ID // only to name the receipt
	}
	return listedReceipt{line.Number, report, end}
}

// write reports on some receipts.
func (l *receiptList) write(reports []listedReceipt) error {
	for _, r := range reports {
		if r.end != nil && r.end.Err != nil {
			return r.end // the fault is not this receipt's
		}
		l.count(r)
		if err := l.show(r); err != nil {
			return err
		}
	}
	l.meter.Show(0, l.summary)
	return nil
}

func (l *receiptList) count(r listedReceipt) {
	switch {
	case r.Accepted():
		l.valid++
		l.addSigner(r.assertionReport)
	case r.Result == cli.ResultUnreachable:
		l.unchecked++
	default:
		l.invalid++
	}
}

// show prints a result in JSON. As text, it names a receipt that has failed, and saves the warnings about
// a valid one for the end.
func (l *receiptList) show(r listedReceipt) error {
	if cli.WantsJSON(l.cmd) {
		return cli.PrintJSON(l.cmd, r)
	}
	if !r.Accepted() {
		l.hint = cmp.Or(l.hint, r.Hint)
		place := fmt.Sprintf("line %d", r.Line)
		if r.AssertionID != "" {
			place += ", " + r.AssertionID
		}
		return l.print("%s %s: %s\n", r.Result, place, r.Error)
	}
	warnings := slices.Concat(r.Cautions, r.Changed)
	if *r.Revoked {
		warnings = append(warnings, "its issuer has revoked or replaced the assertion")
	}
	for _, text := range warnings {
		fault := &cli.Fault{Message: fmt.Sprintf("warning: line %d: %s", r.Line, text)}
		l.warnings.Add(text, fault, cli.Lines{From: r.Line, To: r.Line})
	}
	return nil
}

// addSigner counts a valid receipt for its key.
func (l *receiptList) addSigner(r *assertionReport) {
	at := slices.IndexFunc(l.signers, func(s *listedSigner) bool {
		return s.latest.Key == r.Key && s.latest.IssuerID == r.IssuerID
	})
	switch {
	case at >= 0:
		signer := l.signers[at]
		signer.count++
		if !r.LoggedAt.Before(signer.latest.LoggedAt) {
			signer.latest = r
		}
	case len(l.signers) < maxRemembered:
		l.signers = append(l.signers, &listedSigner{latest: r, count: 1})
	default:
		l.warnOfTheft(r)
	}
}

// concludeSigners says who has signed the valid receipts, and warns of keys that were reported later.
func (l *receiptList) concludeSigners() error {
	for _, signer := range l.signers {
		r := signer.latest
		l.warnOfTheft(r)
		err := l.print("The key %.16s… of %s, whose home is %s, has signed %s.\n", r.Key, r.IssuerID, r.Home,
			amount.Count(signer.count, "valid receipt"))
		if err != nil {
			return err
		}
	}
	return nil
}

// warnOfTheft asks the node whether the key of a receipt has been reported. A report covers everything from
// its date onwards, so it is enough to ask about the last receipt of each key.
func (l *receiptList) warnOfTheft(r *assertionReport) {
	later := assertionReport{AssertionID: r.AssertionID, stolen: r.stolen}
	later.addLaterTheft(l.cmd, l.options)
	for _, text := range later.Changed {
		cli.Note(l.cmd, "warning: %s, and perhaps earlier ones of the key %.16s…: %s", r.AssertionID, r.Key, text)
	}
}
