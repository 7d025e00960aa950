package claim

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/text/unicode/norm"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/textfile"
	"mirnode/internal/userid"
)

// SentEvents is a list of events that are sent to a node, which signs them. It is read like one that is
// signed here. It is not safe for concurrent use.
type SentEvents struct {
	list  eventList
	rules *eventRules

	decomposed string // the position of the first ID with decomposed letters; "" for none
}

// SentEvent is an event of such a list.
type SentEvent struct {
	User, Type string
	Time       string // as RFC 3339
	Lines      cli.Lines
	Where      string // its position, and the column that the fault is about
	Fault      error  // why it cannot be sent; nil if it can
	Guest      bool   // it is of a customer without an account: no fault of the list, and not sent
}

// OpenSentEvents opens a table or JSON. The command has the flags of AddListFlags.
func OpenSentEvents(cmd *cobra.Command, in io.Reader) (*SentEvents, error) {
	rules, err := newListRules(cmd)
	if err != nil {
		return nil, err
	}
	rules.sends = true
	text, start, err := startOf(textfile.NewReader(in))
	if err != nil {
		return nil, err
	}
	if isJSON(start) {
		return &SentEvents{list: &eventDocuments{rules: rules, documents: cli.NewDocuments(text)}, rules: rules}, nil
	}
	layout, isTable, err := rules.findTable(string(start))
	if err != nil {
		return nil, err
	}
	if !isTable {
		what := "this is neither JSON nor a table with the names of its columns"
		if len(start) == 0 {
			what = "the list is empty"
		}
		return nil, cli.WithHint(what, rules.tableHint())
	}
	table, err := openTable(cmd, text, layout, rules)
	if err != nil {
		return nil, err
	}
	return &SentEvents{list: table, rules: rules}, nil
}

// Next returns the next event, and io.EOF after the last. Any other error ends the list.
func (s *SentEvents) Next() (*SentEvent, error) {
	listed, err := s.list.next()
	if err != nil {
		return nil, err
	}
	e := &SentEvent{Lines: listed.lines(), Where: listed.position(), Fault: listed.fault}
	if e.Fault != nil {
		return e, nil //nolint:nilerr // the fault is the event's, and the list goes on
	}
	column, err := s.read(e, listed)
	if name := s.list.nameOf(column); err != nil && name != "" {
		e.Where += ", " + name
	}
	e.Fault = err
	return e, nil
}

// read reads the values of an event. An error comes with the column that it is about.
func (s *SentEvents) read(e *SentEvent, listed *listedEvent) (column string, err error) {
	values, _, column, err := s.list.values(listed)
	if err != nil {
		return column, err
	}
	if values[columnDomain] != "" {
		return columnDomain, cli.WithHint("the events are signed for the issuer's own domain, whatever the list says",
			"If that is right, leave the column out: --"+flagSkipColumns+" domain.")
	}
	e.User, e.Type = values[columnUser], cmp.Or(values[columnType], s.rules.kind)
	switch {
	case e.User == "":
		return columnUser, errNoValue
	case e.Type == "":
		return columnType, errNoValue
	case values[columnTimestamp] == "":
		return columnTimestamp, errNoValue
	}
	if err := CheckListedID(e.User); err != nil {
		e.Guest = userid.Guest(e.User)
		return columnUser, cli.WithHint(cli.FaultOf(err).Message, "Correct the ID, or remove the row.")
	}
	if e.Time, err = eventTime(values[columnTimestamp], s.rules.zone); err != nil {
		return columnTimestamp, err
	}
	if _, err := time.Parse(time.RFC3339, e.Time); err != nil { // the node's errors never name a value
		return columnTimestamp, cli.WithHint(fmt.Sprintf("%.60q is not a time", e.Time), timeFormHint)
	}
	if s.decomposed == "" && !norm.NFC.IsNormalString(e.User) {
		s.decomposed = e.Where
	}
	return "", nil
}

// Print says what of the list was left out, and warns about IDs that may be wrong.
func (s *SentEvents) Print(cmd *cobra.Command) {
	if len(s.rules.left) > 0 {
		cli.Note(cmd, "Not sent: %s", quoted(s.rules.left))
	}
	noteTotals(cmd, s.list)
	if s.decomposed != "" {
		cli.Note(cmd, "warning: %s: %s", s.decomposed, decomposedWarning)
	}
}
