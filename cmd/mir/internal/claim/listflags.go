package claim

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/eventlist"
	"mirnode/protocol"
)

const (
	flagDomain       = "domain"
	flagType         = "type"
	flagColumns      = "columns"
	flagSkipColumns  = "skip-columns"
	flagTimeZone     = "time-zone"
	flagDateOrder    = "date-order"
	flagStatus       = "status"
	flagWhere        = "where"
	flagAnyStatus    = "any-status"
	flagRealID       = "real-id"
	flagFormattedIDs = "formatted-ids"
	flagEarlyDates   = "early-dates"
	flagIDFormat     = "id-format"
	flagSheet        = "sheet"
	flagDryRun       = "dry-run"
)

// AddListFlags adds the flags with which a list of events is read.
func AddListFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.String(flagType, "", "type for events that have none, such as transaction.completed")
	flags.StringToString(flagColumns, nil, "what the list calls its columns, as in user=Customer,timestamp='Paid at'")
	flags.StringSlice(flagSkipColumns, nil, "columns of the list to leave out, separated by commas")
	flags.String(flagTimeZone, "", "time zone for times that have none, such as Europe/Berlin or UTC")
	flags.String(flagDateOrder, "", "how to read dates such as 03/04/2026: day-first or month-first")
	flags.StringSlice(flagStatus, nil, "use only rows with these statuses, as in paid=transaction.completed")
	flags.StringArray(flagWhere, nil, "use only rows with this `COLUMN=VALUE` (repeatable); * accepts any value")
	flags.Bool(flagAnyStatus, false, "confirm that every row is an event, whatever its status")
	flags.StringArray(flagRealID, nil, "confirm that an `ID` such as NA belongs to a user (repeatable)")
	flags.Bool(flagFormattedIDs, false, "confirm that IDs such as 4,711 really contain their separators")
	flags.Bool(flagEarlyDates, false, "confirm that events really happened before March 1970")
	flags.String(flagIDFormat, "", "how to read IDs if a workbook shows 4711 as K-04711: shown or stored")
	flags.Bool(cli.FlagYes, false, "do not show the groups of rows at a terminal, and do not ask about them")
	flags.String(flagSheet, "", "sheet to read, if the workbook has several")
	flags.Bool(flagDryRun, false, "only show which events would be signed and which rows would be left out")
}

func addEventFlags(cmd *cobra.Command) {
	cmd.Flags().String(flagDomain, "", "domain for events that have none")
	AddListFlags(cmd)
}

// DryRun reports whether a command with the flags of AddListFlags must only show what it would do.
func DryRun(cmd *cobra.Command) bool { return cli.Flag(cmd, flagDryRun) == "true" }

// newListRules reads the flags of AddListFlags.
func newListRules(cmd *cobra.Command, purpose eventlist.Purpose, domain string) (*eventlist.Rules, error) {
	o := eventlist.Options{
		Purpose: purpose, Domain: domain, Type: cli.Flag(cmd, flagType), Sheet: cli.Flag(cmd, flagSheet),
		TimeZone: cli.Flag(cmd, flagTimeZone), DateOrder: cli.Flag(cmd, flagDateOrder),
		IDFormat: cli.Flag(cmd, flagIDFormat),
	}
	flags := cmd.Flags()
	var errs [8]error
	o.Columns, errs[0] = flags.GetStringToString(flagColumns)
	o.Skip, errs[1] = flags.GetStringSlice(flagSkipColumns)
	o.Statuses, errs[2] = flags.GetStringSlice(flagStatus)
	o.Where, errs[3] = flags.GetStringArray(flagWhere)
	o.RealIDs, errs[4] = flags.GetStringArray(flagRealID)
	o.AnyStatus, errs[5] = flags.GetBool(flagAnyStatus)
	o.FormattedIDs, errs[6] = flags.GetBool(flagFormattedIDs)
	o.EarlyDates, errs[7] = flags.GetBool(flagEarlyDates)
	if err := errors.Join(errs[:]...); err != nil {
		return nil, err
	}
	rules, err := eventlist.NewRules(o)
	return rules, explained(err)
}

// openList finds the format of a list. It reads from in, which may wrap the opened input.
func openList(ctx context.Context, in, opened io.Reader) (*eventlist.Input, error) {
	var file *io.SectionReader
	if f, is := opened.(*os.File); is {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			file = io.NewSectionReader(f, 0, info.Size())
		}
	}
	input, err := eventlist.NewInput(in, file)
	if err := cmp.Or(ctx.Err(), err); err != nil { // an interrupted input would look empty
		return nil, explained(err)
	}
	input.Stopped = ctx.Err
	return input, nil
}

// explained turns a list's fault into an error with a hint, and a cancelled context into an
// interruption. It returns other errors unchanged.
func explained(err error) error {
	if errors.Is(err, context.Canceled) {
		return cli.ErrInterrupted
	}
	if f, is := errors.AsType[*eventlist.Fault](err); is {
		return &cli.Fault{Message: f.Message, Hint: f.Hint}
	}
	return err
}

// signingFault is like explained, but gives an unreadable time the protocol's code for one.
func signingFault(f *eventlist.Fault) error {
	fault := &cli.Fault{Message: f.Message, Hint: f.Hint}
	if f.Reason == eventlist.ReasonTime {
		fault.Code = protocol.InvalidSchema
	}
	return fault
}
