package claim

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/eventlist"
	"mirnode/protocol"
)

// corePrefix begins the protocol's types. An event may leave it out.
const corePrefix = "mir."

// eventList is a list of events, as a table or in JSON.
type eventList interface {
	// next returns the next event, and io.EOF after the last. Any other error ends the list.
	next() (*listedEvent, error)
	// read returns what an event says, and its metadata. It may be called in parallel. The error is an
	// *eventlist.Fault, unless the event is a claim or an unsigned claim: then it is errIsClaim.
	read(e *listedEvent) (eventlist.Event, json.RawMessage, error)
	// nameOf names the column of a role for messages, as the list does; "" for none.
	nameOf(role string) string
	// heading returns what a list of other events needs before them.
	heading() []byte
	// unused returns the names of the columns that were not read.
	unused() []string
}

// listedEvent is an event as it is in a list.
type listedEvent struct {
	line, last int            // its first and last line, as an editor numbers them
	row        int            // as a spreadsheet numbers it
	text       []byte         // of a JSON document
	table      *eventlist.Row // of a table
}

func (e *listedEvent) lines() cli.Lines {
	return cli.Lines{From: e.line, To: e.last, Shift: e.line - e.row}
}

// written returns the event unchanged, without the line's end.
func (e *listedEvent) written() []byte {
	if e.table != nil {
		return []byte(e.table.Text)
	}
	return e.text
}

// position says where an event is.
func (e *listedEvent) position() string {
	where := fmt.Sprintf("line %d", e.line)
	if e.last > e.line && e.table != nil && e.table.Fault != nil && e.table.Fault.Reason == eventlist.ReasonQuote {
		where = fmt.Sprintf("lines %d to %d", e.line, e.last)
	}
	if e.row != e.line {
		where += fmt.Sprintf(" (row %d in a spreadsheet)", e.row)
	}
	return where
}

// positionIn says where an event is, and which of its columns has a role.
func (e *listedEvent) positionIn(list eventList, role string) string {
	if name := list.nameOf(role); name != "" {
		return e.position() + ", " + name
	}
	return e.position()
}

// faultOf returns the list's fault in an error, or nil.
func faultOf(err error) *eventlist.Fault {
	f, _ := errors.AsType[*eventlist.Fault](err)
	return f
}

// cellFault returns the fault of an event whose value in a column cannot be signed.
func cellFault(role, message, hint string) error {
	return &eventlist.Fault{Reason: eventlist.ReasonFormat, Role: role, Message: message, Hint: hint}
}

// eventRules are what all events of a list that is signed here have in common.
type eventRules struct {
	*eventlist.Rules
	derived *subjects
}

// newEventRules reads the flags of addEventFlags and addSecretFlags.
func newEventRules(cmd *cobra.Command) (e *eventRules, err error) {
	domain := cli.Flag(cmd, flagDomain)
	if domain != "" {
		if domain, err = cli.DomainFlag(flagDomain, domain); err != nil {
			return nil, err
		}
	}
	e = new(eventRules)
	if e.Rules, err = newListRules(cmd, eventlist.Sign, domain); err != nil {
		return nil, err
	}
	e.derived, err = newSubjects(cmd)
	return e, err
}

// draft makes a claim of an event. Signing it validates it. It may be called in parallel.
func (e *eventRules) draft(event eventlist.Event, metadata json.RawMessage) (d *protocol.Draft, err error) {
	d = &protocol.Draft{
		Type: FullType(event.Type), Domain: event.Domain, Subject: event.Subject, Timestamp: event.Time,
		Metadata: metadata,
	}
	if event.User != "" {
		d.Subject, err = e.derived.of(d.Domain, event.User)
	}
	return d, err
}

// FullType returns the protocol's type that a short name such as transaction.completed stands for. It
// returns any other text unchanged.
func FullType(name string) string {
	if protocol.IsCoreType(corePrefix + name) {
		return corePrefix + name
	}
	return name
}
