package claim

import (
	"errors"
	"io"

	"github.com/spf13/cobra"
	"golang.org/x/text/unicode/norm"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/eventlist"
)

// SentEvents is a list of events that are sent to a node, which signs them. It is read like one that is
// signed here. It is not safe for concurrent use.
type SentEvents struct {
	list       eventList
	left       leftOut
	events     int    // how many rows were not left out
	decomposed string // the position of the first ID with decomposed letters; "" for none
}

// SentEvent is an event of such a list.
type SentEvent struct {
	eventlist.Event
	Lines   cli.Lines
	Where   string // its position, and the column that the fault is about
	Fault   error  // why it cannot be sent; nil if it can
	LeftOut bool   // it is an ordinary row without an event, such as a guest's order
}

// OpenSentEvents opens a table or JSON. The command has the flags of AddListFlags.
func OpenSentEvents(cmd *cobra.Command, in io.Reader) (*SentEvents, error) {
	rules, err := newListRules(cmd, eventlist.Send, "")
	if err != nil {
		return nil, err
	}
	input, err := openList(cmd.Context(), in, in)
	if err != nil {
		return nil, err
	}
	if input.IsJSON() {
		return &SentEvents{list: &eventDocuments{rules: rules, sent: true, documents: cli.NewDocuments(input.Text)}},
			nil
	}
	table, err := openTable(cmd, rules, input)
	if errors.Is(err, eventlist.ErrNoTable) || errors.Is(err, eventlist.ErrEmpty) {
		return nil, cli.WithHint(err.Error(), "`mir events send --help` shows what can be sent.")
	} else if err != nil {
		return nil, err
	}
	return &SentEvents{list: table}, nil
}

// Next returns the next event, and io.EOF after the last. Any other error ends the list.
func (s *SentEvents) Next() (*SentEvent, error) {
	for {
		listed, err := s.list.next()
		if err != nil {
			return nil, err
		}
		e := &SentEvent{Lines: listed.lines(), Where: listed.position()}
		if e.Event, _, err = s.list.read(listed); err == nil {
			if s.decomposed == "" && !norm.NFC.IsNormalString(e.User) {
				s.decomposed = e.Where
			}
			s.events++
			return e, nil
		}
		f := faultOf(err)
		if f == nil {
			return nil, err
		}
		e.Fault, e.Where, e.LeftOut = explained(f), listed.positionIn(s.list, f.Role), f.LeftOut()
		if e.LeftOut {
			s.left.add(f, e.Lines)
		} else {
			s.events++
		}
		if f.Reason != eventlist.ReasonTotal { // a total is not a result of its own
			return e, nil
		}
	}
}

// CheckChoice returns an error if --status or --where left out every row. Call it after the last event.
func (s *SentEvents) CheckChoice() error { return s.left.checkChoice(s.events) }

// Print says what of the list was left out, and warns about IDs that may be wrong.
func (s *SentEvents) Print(cmd *cobra.Command) {
	if unused := s.list.unused(); len(unused) > 0 {
		cli.Note(cmd, "Not sent: %s", eventlist.Quoted(unused))
	}
	s.left.print(cmd)
	if s.decomposed != "" {
		cli.Note(cmd, "warning: %s: %s", s.decomposed, decomposedWarning)
	}
}
