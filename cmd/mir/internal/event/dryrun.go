package event

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/claim"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// dryRun shows what sending a list would do. It needs neither a node nor an API key.
func dryRun(cmd *cobra.Command, list *claim.SentEvents) error {
	var reasons cli.Reasons
	var repeats repeats
	out, now := bufio.NewWriter(cmd.OutOrStdout()), time.Now()
	good, refused := 0, 0
	e, err := list.Next()
	for ; err == nil; e, err = list.Next() {
		if e.Fault == nil {
			e.Fault = foreseen(e, now)
		}
		switch {
		case e.LeftOut:
		case e.Fault != nil:
			refused++
			fault := cli.FaultOf(e.Fault)
			reasons.Add(fault.Message+fault.Hint, &cli.Fault{Message: e.Where + ": " + fault.Message, Hint: fault.Hint},
				e.Lines)
		default:
			good++
			repeats.add(e)
			if err := claim.Preview(cmd, out, e.Lines.From, e.Event); err != nil {
				return err
			}
		}
	}
	if err := out.Flush(); err != nil {
		return err
	}
	list.Print(cmd)
	repeats.print(cmd)
	reasons.Print(cmd)
	cli.Note(cmd, "%s would be sent, and %d refused. Nothing was sent.", amount.Count(good, "event"), refused)
	switch {
	case errors.Is(err, cli.ErrInterrupted):
		return err
	case !errors.Is(err, io.EOF):
		return cli.Rejected(err)
	case refused > 0:
		return cli.Rejected(nil)
	}
	return list.CheckChoice()
}

// foreseen returns why every node would refuse an event's type or time, or nil.
func foreseen(e *claim.SentEvent, now time.Time) error {
	kind := claim.FullType(e.Type)
	if !protocol.IsCoreType(kind) && (!strings.Contains(kind, ":") || !protocol.IsType(kind)) {
		return cli.WithHint(fmt.Sprintf("the type %.60q is not known", e.Type),
			cli.Suggest("mir."+e.Type, protocol.CoreTypes(), "`mir claim sign --help` lists the types."))
	}
	if at, err := time.Parse(time.RFC3339, e.Time); err == nil && at.After(now.Add(protocol.ClockSkew)) {
		return cli.WithHint("the time "+e.Time+" is in the future",
			"Check the time zone and the order of day and month.")
	}
	return nil
}
