package event

import (
	"fmt"
	"hash/maphash"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/claim"
	"mirnode/cmd/mir/internal/cli"
)

var repeatSeed = maphash.MakeSeed()

// repeats finds the rows of a list that become the same claim as an earlier one. The zero value is ready for use.
type repeats struct {
	same   cli.Repeats
	orders cli.Repeats // rows that differ only in the order's number
	column string      // has those numbers
	hasIDs bool
}

func (r *repeats) add(e *claim.SentEvent) {
	r.hasIDs = r.hasIDs || e.ID != ""
	event := maphash.Comparable(repeatSeed, [...]string{e.User, claim.FullType(e.Type), e.Time, e.ID})
	if !r.same.Add(event+maphash.String(repeatSeed, e.Order), e.Lines.From) && e.OrderColumn != "" {
		r.column = e.OrderColumn
		r.orders.Add(event, e.Lines.From)
	}
}

func (r *repeats) print(cmd *cobra.Command) {
	advice := "give each an ID of its own"
	if !r.hasIDs {
		advice += ", and name that column with --columns id=NAME"
	}
	r.same.Print(cmd, "event", advice)
	r.orders.Print(cmd, "event", cli.Printable(fmt.Sprintf(
		"as their different values in %q suggest, send the list with --columns %s", r.column, cli.ShellQuote("id="+r.column))))
}
