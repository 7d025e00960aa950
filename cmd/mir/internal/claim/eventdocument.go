package claim

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/format/eventlist"
	"mirnode/protocol"
)

// eventDocuments is a list of events or unsigned claims in JSON.
type eventDocuments struct {
	rules     *eventlist.Rules
	sent      bool // a node signs the events, so no document is taken as a claim
	documents *cli.Documents
	waiting   []cli.InputLine

	bound sync.Pool // of *boundNames, because most documents have the same members
	left  []string  // the members that were not sent

	spellings eventlist.Spellings // of events that are sent, since only those are read in order
}

// boundNames are the names of a document's members, with their roles.
type boundNames struct {
	names   []string
	columns *eventlist.Columns
}

// next returns the next document.
func (d *eventDocuments) next() (*listedEvent, error) {
	for len(d.waiting) == 0 {
		var err error
		if d.waiting, err = d.documents.Block(1); err != nil && len(d.waiting) == 0 {
			return nil, err
		}
	}
	document := d.waiting[0]
	d.waiting = d.waiting[1:]
	return &listedEvent{
		line: document.Number, last: document.Number + bytes.Count(document.Text, []byte("\n")), row: document.Number,
		text: document.Text,
	}, nil
}

// documentLimits bound an event while it is parsed. Signing applies the protocol's limits.
var documentLimits = strictjson.Limits{Depth: protocol.MaxDepth, Values: protocol.MaxMetadataBytes}

// errIsClaim says that a document must be parsed as a claim, and not as an event.
var errIsClaim = errors.New("the document is a claim")

// read reads a document. One with the version of the protocol, or with a signature, is a claim already.
func (d *eventDocuments) read(e *listedEvent) (event eventlist.Event, metadata json.RawMessage, err error) {
	object, err := strictjson.Parse(e.text, documentLimits)
	isObject := err == nil && object.Kind() == strictjson.Object
	switch {
	case !d.sent && (!isObject || isClaim(object)):
		return event, nil, errIsClaim
	case !isObject:
		return event, nil, cellFault("", "this is not an event", "An event is a JSON object.")
	}
	if inside := listInside(object, d.rules.RoleOf); inside != "" {
		return event, nil, cellFault("", fmt.Sprintf("this is not an event: the list is in its member %q", inside),
			"To extract it, run: jq "+cli.ShellQuote("."+inside)+" FILE")
	}
	bound, err := d.bind(object)
	if err != nil {
		return event, nil, err
	}
	defer d.bound.Put(bound)
	cells := make([]string, object.Len())
	var members []string
	for i, role := range bound.columns.Roles() {
		value := object.Member(i).Value
		name, isMember := strings.CutPrefix(role, eventlist.MetadataPrefix)
		switch {
		case isMember:
			literal, err := strictjson.Marshal(name)
			if err != nil {
				return event, nil, err
			}
			members = append(members, string(literal)+":"+value.Literal())
			cells[i], _ = valueText("", value) // it may be an amount; without a role, nothing fails
		case value.Kind() == strictjson.Null:
		case role == eventlist.RoleMetadata:
			metadata = json.RawMessage(value.Literal())
		default:
			if cells[i], err = valueText(role, value); err != nil {
				return event, nil, err
			}
		}
	}
	if members != nil {
		metadata = json.RawMessage("{" + strings.Join(members, ",") + "}")
	}
	event, f := bound.columns.Read(cells)
	if f == nil && d.sent {
		f = d.spellings.Check(d.rules, event.User)
	}
	if f != nil {
		return event, nil, f
	}
	return event, metadata, nil
}

// maxLeft bounds the members that are named as not sent.
const maxLeft = 100

// bind finds the roles of an object's members.
func (d *eventDocuments) bind(object strictjson.Value) (*boundNames, error) {
	names := make([]string, object.Len())
	for i := range names {
		names[i] = object.Member(i).Name.Text
	}
	if bound, _ := d.bound.Get().(*boundNames); bound != nil && slices.Equal(bound.names, names) {
		return bound, nil
	}
	columns, err := d.rules.Bind(names)
	if err != nil {
		return nil, err
	}
	for _, name := range columns.Unused() {
		if d.sent && !slices.Contains(d.left, name) && len(d.left) < maxLeft { // such lists are read in order
			d.left = append(d.left, name)
		}
	}
	return &boundNames{names, columns}, nil
}

// isEvent reports whether a document is an event, and no claim.
func isEvent(document []byte) bool {
	object, err := strictjson.Parse(document, documentLimits)
	if err != nil || object.Kind() != strictjson.Object || isClaim(object) {
		return false
	}
	for i := range object.Len() {
		if eventlist.RoleOf(object.Member(i).Name.Text) == eventlist.RoleType {
			return true
		}
	}
	return false
}

// listInside returns the name of the member in which an object has a list of events, as the answers of many
// APIs do; "" if it is an event itself: roleOf knows one of its names.
func listInside(object strictjson.Value, roleOf func(name string) string) string {
	list := ""
	for i := range object.Len() {
		m := object.Member(i)
		if roleOf(m.Name.Text) != "" {
			return ""
		}
		if list == "" && m.Value.Kind() == strictjson.Array {
			list = m.Name.Text
		}
	}
	return list
}

// hasList reports whether a document has a list of events inside.
func hasList(document []byte) bool {
	object, err := strictjson.Parse(document, documentLimits)
	return err == nil && object.Kind() == strictjson.Object && !isClaim(object) &&
		listInside(object, eventlist.RoleOf) != ""
}

// isClaim reports whether an object has a member that only claims have.
func isClaim(object strictjson.Value) bool {
	for _, name := range []string{"mir", "sig", "keyFingerprint"} {
		if _, has := object.Lookup(name); has {
			return true
		}
	}
	return false
}

// wholeNumber matches the numbers that databases use as IDs and times.
var wholeNumber = lazyregexp.New(`^[0-9]+$`)

// valueText returns the text of a value. IDs and Unix times may be whole numbers, and a member that is
// not part of the event, such as a status, may be anything.
func valueText(role string, v strictjson.Value) (string, error) {
	switch {
	case v.Kind() == strictjson.String && !v.Bad():
		return v.Text(), nil
	case role == "", role == eventlist.RoleStatus:
		return v.Literal(), nil
	case v.Kind() == strictjson.Number && wholeNumber.MatchString(v.Literal()) &&
		(role == eventlist.RoleUser || role == eventlist.RoleTimestamp || role == eventlist.RoleID):
		return v.Literal(), nil
	}
	return "", cellFault(role, fmt.Sprintf("the value is %v instead of a string", v.Kind()),
		"Write it in double quotes.")
}

// nameOf returns the name of a member for messages.
func (d *eventDocuments) nameOf(column string) string {
	if column == "" {
		return ""
	}
	return fmt.Sprintf("%q", column)
}

// heading returns nothing: each document has its names.
func (d *eventDocuments) heading() []byte { return nil }

func (d *eventDocuments) unused() []string { return d.left }
