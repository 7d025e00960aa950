package claim

import (
	"bufio"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/strictjson"
	"mirnode/internal/userid"
	"mirnode/protocol"
)

const (
	// maxHeaderLines bounds the search for the column names.
	maxHeaderLines = cli.TableStart
	separators     = cli.Separators
)

// commentedJSON matches JSON below comments or a Markdown fence. Its group is the white space before them.
var commentedJSON = regexp.MustCompile(`^(\s*)(?:(?:#|//|/\*|--|~~~|\x60{3}).*\n\s*)+\[?\s*\{\s*"`)

// findTable finds the row with the column names at the beginning of a text. A text without one is
// no table, unless it looks like one: then it returns an error.
func (e *eventRules) findTable(text string) (layout cli.TableLayout, table bool, err error) {
	if found := commentedJSON.FindStringSubmatch(text); found != nil {
		return layout, false, cli.WithHint(fmt.Sprintf("line %d is not JSON", 1+strings.Count(found[1], "\n")),
			"A list in JSON has neither comments nor Markdown fences: remove them.")
	}
	layout, table = cli.FindTable(text, func(cell string) bool { return e.columnOf(cell) != "" })
	if !table && cli.LooksLikeTable(text) {
		first, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
		return layout, true, cli.WithHint("no column of this table has a known name; it begins with "+
			quoted(cellsOf(first)), e.tableHint())
	}
	return layout, table, nil
}

// cellsOf returns the cells of a line, for messages.
func cellsOf(line string) []string {
	separator := ","
	for _, s := range separators {
		if strings.Count(line, string(s)) > strings.Count(line, separator) {
			separator = string(s)
		}
	}
	return strings.Split(line, separator)
}

// quoted lists names for messages.
func quoted(names []string) string {
	var list []string
	for _, name := range names {
		if name = strings.Trim(name, " \t\r\""); name != "" {
			list = append(list, fmt.Sprintf("%q", name))
		}
	}
	return strings.Join(list, ", ")
}

// tableHint says how a table names its columns.
func (e *eventRules) tableHint() string {
	const mapped = " Or say which column is which: --" + flagColumns + " user=NAME,timestamp=NAME,type=NAME. --" +
		flagType +
		" gives all events one type."
	if e.sends {
		return "The first row must name them: userExternalId,eventType,occurredAt." + mapped
	}
	return "The first row must name them: type,domain,user,timestamp. Columns like metadata.order are signed too." +
		mapped
}

// eventTable is a table of events.
type eventTable struct {
	rules   *eventRules
	rows    *cli.Table
	header  []byte   // the row with the names, as it is in the table
	names   []string // of the columns, as in the table
	columns []string // the same as columnOf returns them; "" for skipped ones
	sums    []int    // the lines with totals
}

// openTable reads the row with the column names.
func openTable(
	cmd *cobra.Command, in *bufio.Reader, layout cli.TableLayout, rules *eventRules,
) (*eventTable, error) {
	rows, err := cli.OpenTable(cmd, in, layout)
	if err != nil {
		return nil, err
	}
	t := &eventTable{rules: rules, rows: rows}
	names, err := t.next()
	if err == nil {
		err = names.fault
	}
	if err != nil {
		return nil, err
	}
	t.names, t.header = names.cells(), names.text
	if t.columns, err = rules.columns(t.names); err == nil {
		err = t.complete()
	}
	if err != nil {
		return nil, atPosition(names.position(), err)
	}
	return t, nil
}

// complete refuses a table without a column that each event needs.
func (t *eventTable) complete() error {
	var missing []string
	for _, column := range []string{columnType, columnDomain, columnUser, columnTimestamp} {
		given := slices.Contains(t.columns, column) ||
			column == columnUser && slices.Contains(t.columns, columnSubject) ||
			column == columnDomain && (t.rules.domain != "" || t.rules.sends) ||
			column == columnType && t.rules.kind != ""
		if !given {
			missing = append(missing, column)
		}
	}
	if missing == nil {
		return nil
	}
	hint := t.rules.tableHint()
	if slices.Contains(missing, columnDomain) {
		hint += " If all events are of one domain, --" + flagDomain + " can name it instead."
	}
	return cli.WithHint(fmt.Sprintf("the table has no column for: %s. It has %s", strings.Join(missing, ", "),
		quoted(t.names)), hint)
}

// totalName matches what spreadsheets write before a total.
var totalName = regexp.MustCompile(`(?i)^((grand |sub)?totals?|sum|(gesamt|end|zwischen)?summen?|gesamt(betrag|ergebnis)?|` +
	`insgesamt|ergebnis|(sous-)?total|somme|totale|suma|totaal)\s*:?$`)

// isTotal reports whether a row has a total, and no event: it begins with a name for one, and no other
// column of an event has a value.
func (t *eventTable) isTotal(r *cli.TableRow) bool {
	if r.Fault != nil || t.columns == nil { // it may be the row with the names
		return false
	}
	first := slices.IndexFunc(r.Cells, func(cell string) bool { return strings.TrimSpace(cell) != "" })
	if first < 0 || !totalName.MatchString(strings.TrimSpace(r.Cells[first])) {
		return false
	}
	for i, column := range t.columns[:min(len(t.columns), len(r.Cells))] {
		if i > first && column != "" && !strings.HasPrefix(column, columnMetadata) &&
			strings.TrimSpace(r.Cells[i]) != "" {
			return false
		}
	}
	return true
}

func (t *eventTable) totals() []int { return t.sums }

// next returns the next row that is neither empty nor a total.
func (t *eventTable) next() (*listedEvent, error) {
	r, err := t.rows.Next()
	for err == nil && t.isTotal(r) {
		t.sums = append(t.sums, r.Line)
		r, err = t.rows.Next()
	}
	if err != nil {
		return nil, err
	}
	return &listedEvent{line: r.Line, last: r.Last, row: r.Number, text: r.Text, table: r, fault: r.Fault}, nil
}

// draft makes a claim of a row.
func (t *eventTable) draft(e *listedEvent) (*protocol.Draft, string, error) {
	values, metadata, column, err := t.values(e)
	if err != nil {
		return nil, column, err
	}
	return t.rules.draft(values, metadata)
}

func (t *eventTable) values(e *listedEvent) (
	values map[string]string, metadata json.RawMessage, column string, err error,
) {
	if err := e.table.CheckCells(len(t.names)); err != nil {
		return nil, nil, "", err
	}
	values = make(map[string]string, len(t.columns))
	members := map[string]json.RawMessage{}
	for i, column := range t.columns {
		if column == "" {
			continue
		}
		if i >= len(e.cells()) {
			return nil, nil, column, cli.WithHint("the row ends before this column",
				"Is it complete? An empty cell has a separator before it.")
		}
		cell, err := e.table.Cell(i)
		if err != nil {
			return nil, nil, column, err
		}
		name, member := strings.CutPrefix(column, metadataPrefix)
		switch {
		case member && (cell == "" || userid.Null(cell)):
		case member:
			value, err := metadataText(cell)
			if err != nil {
				return nil, nil, column, err
			}
			members[name] = value
		case column == columnMetadata:
			metadata = json.RawMessage(cell)
		default:
			values[column] = cell
		}
	}
	if len(members) > 0 {
		if metadata, err = strictjson.Marshal(members); err != nil {
			return nil, nil, columnMetadata, err
		}
	}
	return values, metadata, "", nil
}

// nameOf returns the name of a column as it is in the table.
func (t *eventTable) nameOf(column string) string {
	if i := slices.Index(t.columns, column); column != "" && i >= 0 {
		return fmt.Sprintf("column %q", strings.TrimSpace(t.names[i]))
	}
	return ""
}

// heading returns the row with the column names.
func (t *eventTable) heading() []byte { return t.header }
