package claimapi

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/nearest"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/base/userid"
	"mirnode/internal/format/eventlist"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/services/events"
)

const (
	// maxEventBytes bounds one event, in bytes.
	maxEventBytes = 4 << 10
	// maxEventsBytes bounds a request with events.
	maxEventsBytes = wire.MaxBatch * (2 << 10)
)

// eventForm is the form of a request with events.
type eventForm int

const (
	oneEvent   eventForm = iota // a JSON object
	eventArray                  // a JSON array
	eventLines                  // NDJSON
	eventTable                  // CSV
)

// The members of an event, and the columns of a table.
const (
	memberUser = "userExternalId"
	memberType = "eventType"
	memberAt   = "occurredAt"
	memberID   = "eventExternalId"
)

var (
	requiredMembers = []string{memberUser, memberType, memberAt}
	eventMembers    = []string{memberUser, memberType, memberAt, memberID}
)

const eventHint = `send {"userExternalId":"4711","eventType":"transaction.completed",` +
	`"occurredAt":"2026-12-18T15:30:00Z"}`

// memberOfEvent returns where an event has a member, or nil for an unknown one.
func memberOfEvent(e *events.Event, name string) *string {
	switch name {
	case memberUser:
		return &e.User
	case memberType:
		return &e.Type
	case memberAt:
		return &e.At
	case memberID:
		return &e.ID
	}
	return nil
}

// unknownEventMember is the error for a member or a column that an event does not have.
func unknownEventMember(name string) error {
	if near := nearest.Name(name, eventMembers); near != "" {
		return wire.BadRequest("did you mean "+near+"?", "unknown member %.60q", name)
	}
	return wire.BadRequest("an event has only "+strings.Join(eventMembers, ", ")+
		", and cannot carry free text or other data", "unknown member %.60q", name)
}

func missingEventMember(name string) error {
	hint := eventHint
	if name == memberAt {
		hint = "the time is signed, so say when the event happened, with the time zone, as in 2026-12-18T15:30:00Z"
	}
	return wire.BadRequest(hint, "%s is missing", name)
}

// readEvents finds the form of a body by its label and its first character. curl labels everything as
// a form, so the character counts where they differ.
func readEvents(body []byte, label string, query *eventQuery) ([]partner.Row, eventForm, error) {
	whole := body
	body = bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\xef\xbb\xbf")))
	switch {
	case len(body) == 0:
		return nil, oneEvent, wire.BadRequest(eventHint, "the body is empty")
	case body[0] != '[' && body[0] != '{':
		rows, err := readTable(whole, query.table)
		return rows, eventTable, err
	case query.forTable != "":
		return nil, oneEvent, wire.BadRequest("leave it out, or send CSV", "the parameter %s is only for tables",
			query.forTable)
	case body[0] == '[':
		rows, err := splitEvents(body)
		return rows, eventArray, err
	}
	kind, _, _ := mime.ParseMediaType(label)
	if kind != "application/x-ndjson" && kind != "application/jsonl" {
		row := readEvent(body)
		if !errors.Is(row.Err, strictjson.ErrTrailingData) {
			return []partner.Row{row}, oneEvent, nil
		}
	}
	rows, err := splitEvents(body)
	return rows, eventLines, err
}

// splitEvents reads a JSON array or NDJSON.
func splitEvents(body []byte) (rows []partner.Row, err error) {
	split, err := newSplitter(bytes.NewReader(body))
	for err == nil {
		var item []byte
		if item, _, err = split.next(); err == nil {
			rows = append(rows, readEvent(item))
		}
		if len(rows) > wire.MaxBatch {
			err = errTooManyItems
		}
	}
	return rows, eventsError(err, len(rows))
}

// eventsError returns the answer to the error that ended a list of events.
func eventsError(err error, rows int) error {
	switch {
	case errors.Is(err, errTooManyItems):
		return wire.BadRequest(fmt.Sprintf("send at most %d events at a time", wire.MaxBatch),
			"too many events in one request")
	case !errors.Is(err, io.EOF):
		return wire.BadRequest("send [event, event, …], or one event per line",
			"the body is neither a JSON array nor NDJSON")
	case rows == 0:
		return wire.BadRequest(eventHint, "the request contains no events")
	}
	return nil
}

// eventLimits are wider than an event needs, so that a wrapper around one is refused by the name of its member.
var eventLimits = strictjson.Limits{Depth: 6, Values: 128}

func readEvent(document []byte) (row partner.Row) {
	if len(document) > maxEventBytes {
		row.Err = wire.BadRequest(eventHint, "the event is larger than %d bytes", maxEventBytes)
		return row
	}
	row.Err = parseEvent(&row.Event, document)
	return row
}

func parseEvent(event *events.Event, document []byte) error {
	v, err := strictjson.Parse(document, eventLimits)
	if err != nil {
		return &wire.Problem{Status: http.StatusBadRequest, Hint: eventHint, Cause: err, Message: whyUnreadable(err)}
	}
	if v.Kind() != strictjson.Object {
		return wire.BadRequest(eventHint, "the event is %s, but must be an object", v.Kind())
	}
	for i := range v.Len() {
		m := v.Member(i)
		to := memberOfEvent(event, m.Name.Text)
		if to == nil {
			return unknownEventMember(m.Name.Text)
		}
		if m.Value.Kind() == strictjson.Null {
			continue
		}
		if m.Name.Text == memberUser && (m.Value.Literal() == "0" || m.Value.Literal() == userid.Nobody) {
			*to = m.Value.Literal() // a guest's, which is refused as such: quotation marks would not help
			continue
		}
		if m.Value.Kind() != strictjson.String || m.Value.Bad() {
			return notText(m.Name.Text, m.Value.Kind())
		}
		*to = m.Value.Text()
		if m.Name.Text == memberID && event.ID == "" {
			return wire.BadRequest("send the event's ID, such as its order number, or leave the member out",
				"%s is empty", memberID)
		}
	}
	if at, err := time.Parse(time.RFC3339, event.At); err == nil && eventlist.IsInSeconds(at) {
		return wire.BadRequest("multiply the Unix time by 1000; in JavaScript: new Date(seconds * 1000)",
			"%s is in January 1970, so a number of seconds was taken for milliseconds", memberAt)
	}
	return complete(event)
}

// whyUnreadable words an error of the parser without quoting the event, which may name a person.
func whyUnreadable(err error) string {
	switch {
	case errors.Is(err, strictjson.ErrTooDeep):
		return "the event is nested too deeply"
	case errors.Is(err, strictjson.ErrTooMany):
		return "the event has too many values"
	case errors.Is(err, strictjson.ErrDuplicateName):
		return "the event has a duplicate member"
	}
	return "the event is not valid JSON"
}

// notText is the error for a member whose value is no text.
func notText(name string, kind strictjson.Kind) error {
	hint := "write it in quotation marks"
	switch {
	case kind != strictjson.Object && kind != strictjson.Array:
	case name == memberAt:
		hint = `write it as text, as in "2026-12-18T15:30:00Z"; in PHP: $time->format(DATE_ATOM)`
	default:
		hint = "send only the text: " + eventHint
	}
	return wire.BadRequest(hint, "%s is %s, but must be a string", name, kind)
}

// complete returns the error for a member that is missing.
func complete(event *events.Event) error {
	for _, name := range requiredMembers {
		if *memberOfEvent(event, name) == "" {
			return missingEventMember(name)
		}
	}
	return nil
}
