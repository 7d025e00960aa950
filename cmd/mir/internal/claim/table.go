package claim

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/base/userid"
	"mirnode/internal/format/eventlist"
)

// eventTable is a table of events.
type eventTable struct{ table *eventlist.Table }

// openTable reads a table up to its first row, says which title it left out, and shows its groups.
func openTable(cmd *cobra.Command, rules *eventlist.Rules, in *eventlist.Input) (*eventTable, error) {
	table, err := rules.Open(in)
	if err != nil {
		return nil, explained(err)
	}
	if table.Title != "" {
		cli.Note(cmd, "Left out the text above the column names, which are in line %d: %s",
			table.Header.Line, table.Title)
	}
	if err := showGroups(cmd, table); err != nil {
		return nil, err
	}
	return &eventTable{table}, nil
}

func (t *eventTable) next() (*listedEvent, error) {
	r, err := t.table.Next()
	if faultOf(err) != nil {
		return nil, cli.Rejected(explained(err))
	} else if err != nil {
		return nil, explained(err)
	}
	return &listedEvent{line: r.Line, last: r.Last, row: r.Number, table: r}, nil
}

func (t *eventTable) read(e *listedEvent) (event eventlist.Event, metadata json.RawMessage, err error) {
	if e.table.Fault != nil {
		return event, nil, e.table.Fault
	}
	members := map[string]string{}
	for i, role := range t.table.Roles() {
		if !strings.HasPrefix(role, eventlist.RoleMetadata) {
			continue
		}
		cell := strings.TrimSpace(e.table.Cells[i])
		name, member := strings.CutPrefix(role, eventlist.MetadataPrefix)
		switch {
		case !member:
			metadata = json.RawMessage(cell)
		case cell != "" && !userid.Null(cell):
			if err := checkMetadata(role, cell); err != nil {
				return event, nil, err
			}
			members[name] = cell
		}
	}
	if len(members) > 0 {
		metadata, err = strictjson.Marshal(members)
	}
	return e.table.Event, metadata, err
}

// madeFraction matches how programs write a whole number in a column with gaps. Amounts have two decimals.
var madeFraction = lazyregexp.New(`^[0-9]+\.0$`)

// checkMetadata refuses a cell of metadata that a program has damaged.
func checkMetadata(role, text string) error {
	switch {
	case userid.Shortened(text):
		return cellFault(role, text+" is a number that a spreadsheet shortened: its last digits are lost",
			"Format its column as Text, and export the table again from a source that has the complete numbers.")
	case strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }):
		return cellFault(role, "the text contains a control character", "Remove it: a program left it there.")
	case userid.Failed(text):
		return cellFault(role, text+" is an error value from a spreadsheet or another "+
			"program", "Correct the cell, or empty it.")
	case madeFraction.MatchString(text):
		return cellFault(role, text+" is how pandas and others write a whole number in a column with gaps",
			`Export it without the fraction (pandas: astype("Int64")), and amounts with two decimals (float_format="%.2f").`)
	}
	return nil
}

func (t *eventTable) nameOf(role string) string {
	if name := t.table.Name(role); name != "" {
		return fmt.Sprintf("column %q", name)
	}
	return ""
}

func (t *eventTable) heading() []byte { return []byte(t.table.Header.Text) }

func (t *eventTable) unused() []string { return t.table.Unused() }
