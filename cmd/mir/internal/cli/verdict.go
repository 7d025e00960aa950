package cli

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"mirnode/protocol"
)

// The results of a check.
const (
	resultAccepted = "ACCEPT"
	resultRejected = "REJECT"
	// ResultUnreachable is the result when no verdict is possible.
	ResultUnreachable = "UNREACHABLE"
)

// Rejection is the error of a check that failed.
type Rejection struct {
	Fault   string // the part that failed: "form", "key", "signature", "proof", "claim", …
	Message string
	Hint    string
}

func (r *Rejection) Error() string { return r.Message }

// UncheckedError is the error of a check that needs more than the user's own mirror knows.
type UncheckedError struct {
	What string // the part that is unchecked, such as "the signature"
	Why  string
}

func (e *UncheckedError) Error() string { return e.What + " is unchecked: " + e.Why }

// Verdict has the first members of the report on a check.
type Verdict struct {
	Result string `json:"result"` // ACCEPT, REJECT or UNREACHABLE; "" if nothing was checked
	Fault  string `json:"fault,omitzero"`
	Error  string `json:"error,omitzero"`
	Hint   string `json:"hint,omitzero"`
}

// VerdictOf sorts the error of a check into the verdict, and how the command exits (nil on
// success).
func VerdictOf(err error) (Verdict, *Exit) {
	if err == nil {
		return Verdict{Result: resultAccepted}, nil
	}
	if r, ok := errors.AsType[*Rejection](err); ok {
		return Verdict{resultRejected, r.Fault, r.Message, r.Hint}, Rejected(nil)
	}
	if _, ok := errors.AsType[*UncheckedError](err); ok {
		return Verdict{Result: ResultUnreachable, Error: err.Error(), Hint: HintLeaveMirror}, Unreachable(nil)
	}
	if _, ok := errors.AsType[*protocol.UnreachableError](err); ok {
		return Verdict{
			Result: ResultUnreachable, Error: err.Error(),
			Hint: "This is not a verdict. Try again, or give the key with --" + FlagLogKey + ".",
		}, Unreachable(nil)
	}
	if already, ok := errors.AsType[*Exit](err); ok {
		return Verdict{}, already
	}
	return Verdict{}, Misuse(err)
}

// Accepted reports whether the check succeeded.
func (v *Verdict) Accepted() bool { return v.Result == resultAccepted }

// verdictCells is the width of the labels below a verdict.
const verdictCells = 11

// Page returns the beginning of a text report: the verdict on what about names, the reason and the
// hint.
func (v *Verdict) Page(out io.Writer, about string) *Page {
	page := NewPage(out)
	page.Cells = verdictCells
	heading := Span{resultRejected, false, page.Red}
	switch v.Result {
	case resultAccepted:
		heading = Span{resultAccepted, false, page.Green}
	case ResultUnreachable:
		heading = Span{"NO VERDICT", false, page.Yellow}
	}
	page.Headline(heading, Trusted(InputName(about)))
	page.Add("reason", v.Error)
	if v.Hint != "" { // in one piece: it may have a command to copy
		page.Text(fmt.Sprintf("  %-*s%s", page.Cells, "hint", Printable(page.Suggested(v.Hint))))
	}
	return page
}

// Finish prints a report, as JSON or as text, and returns the command's exit, which is end.
func Finish(cmd *cobra.Command, end *Exit, report any, text func(out io.Writer) *Page) error {
	if end != nil && end.Err != nil {
		return end
	}
	var err error
	if WantsJSON(cmd) {
		err = PrintJSON(cmd, report)
	} else {
		err = text(cmd.OutOrStdout()).Print()
	}
	if err != nil || end == nil {
		return err
	}
	return end
}
