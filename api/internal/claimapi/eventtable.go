package claimapi

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/format/eventlist"
	"mirnode/internal/format/eventtraits"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/services/events"
)

// eventQuery is the query of a request with events, and what its header says about their times.
type eventQuery struct {
	receipts bool
	minutes  bool
	table    eventlist.Options
	forTable string // a parameter that only a table can have; "" if there is none
}

// readEventQuery parses the query of POST /events. Its parameters for tables are the flags of
// `mir events send`.
func readEventQuery(c *gin.Context) (*eventQuery, error) {
	values, err := wire.Parameters(c, "receipts", "type", "columns", "timeZone", "dateOrder", "status", "where",
		"anyStatus", "realIds", "formattedIds", "earlyDates")
	if err != nil {
		return nil, err
	}
	q := &eventQuery{table: eventlist.Options{
		Purpose: eventlist.Receive, Type: values.Get("type"), TimeZone: values.Get("timeZone"),
		DateOrder: values.Get("dateOrder"),
	}}
	var columns []string
	switches := map[string]*bool{"anyStatus": &q.table.AnyStatus, "formattedIds": &q.table.FormattedIDs,
		"earlyDates": &q.table.EarlyDates}
	lists := map[string]*[]string{"columns": &columns, "status": &q.table.Statuses, "where": &q.table.Where,
		"realIds": &q.table.RealIDs}
	for _, p := range values {
		if p.Name != "receipts" {
			q.forTable = p.Name
		}
		if to := switches[p.Name]; to != nil {
			if *to, err = wire.BoolParameter(values, p.Name, false); err != nil {
				return nil, err
			}
		}
		if to := lists[p.Name]; to != nil {
			if *to, err = csv.NewReader(strings.NewReader(p.Value)).Read(); err != nil {
				return nil, wire.BadRequest("separate its entries with commas, and quote them as in CSV",
					"%s is not a list", p.Name)
			}
		}
	}
	q.table.Columns = make(map[string]string, len(columns))
	for _, entry := range columns {
		role, name, found := strings.Cut(entry, "=")
		if !found {
			return nil, wire.BadRequest("write it like user=Customer,timestamp=Date",
				"columns has an entry without a name")
		}
		q.table.Columns[role] = name
	}
	switch c.GetHeader(client.PrecisionHeader) {
	case "":
	case eventtraits.Minute:
		q.minutes = true
	default:
		return nil, wire.BadRequest("leave the header out unless your times lack seconds",
			"the header %s can only be %s", client.PrecisionHeader, eventtraits.Minute)
	}
	q.receipts, err = wire.BoolParameter(values, "receipts", true)
	return q, err
}

// inParameters rewrites the flags that a fault names as query parameters.
var inParameters = strings.NewReplacer(
	"--type gives", "The parameter type gives", "--type ", "?type=",
	"--columns ", "?columns=", "--date-order ", "?dateOrder=", "--status ", "?status=",
	"--where ", "?where=", "--real-id ", "?realIds=", "--any-status", "?anyStatus=true",
	"--formatted-ids", "?formattedIds=true", "--early-dates", "?earlyDates=true",
)

// quotedParameter matches a parameter whose value is still quoted for a shell.
var quotedParameter = lazyregexp.New(`\?\w+='(?:[^']|'\\'')*'`)

// asParameters is inParameters for messages, in which no value follows a flag.
var asParameters = strings.NewReplacer(
	"--time-zone", "the parameter timeZone", "--columns", "the parameter columns",
	"--date-order", "the parameter dateOrder",
	"--status", "the parameter status", "--any-status", "anyStatus", "--where", "the parameter where",
	"--type", "the parameter type",
)

// tableProblem returns the answer for a fault of a table. It never quotes a cell, which may be a
// user's ID.
func tableProblem(f *eventlist.Fault) error {
	hint := cmp.Or(f.Hint, "Correct the row, or leave it out.")
	if f.LeftOut() {
		hint = "The row holds no event, so there is nothing to correct."
	}
	if f.Reason == eventlist.ReasonNegative {
		hint += " " + f.Hint
	}
	hint = quotedParameter.ReplaceAllStringFunc(inParameters.Replace(hint), func(parameter string) string {
		name, value, _ := strings.Cut(parameter, "'")
		return name + url.QueryEscape(strings.ReplaceAll(strings.TrimSuffix(value, "'"), `'\''`, "'"))
	})
	return wire.BadRequest(asParameters.Replace(hint), "%s", asParameters.Replace(f.Discreet))
}

const tableHint = "the first line must name the columns: userExternalId,eventType,occurredAt"

// readTable reads the events of a body that is not JSON.
func readTable(body []byte, options eventlist.Options) ([]partner.Row, error) {
	table, err := openTable(body, options)
	var rows []partner.Row
	for err == nil {
		var row *eventlist.Row
		switch row, err = table.Next(); {
		case err != nil:
		case len(rows) == wire.MaxBatch:
			return nil, eventsError(errTooManyItems, 0)
		case row.Fault != nil:
			rows = append(rows, partner.Row{Err: tableProblem(row.Fault)})
		default:
			e := &row.Event
			rows = append(rows, partner.Row{
				Event: events.Event{User: e.User, Type: e.Type, At: e.Time, ID: e.ID}, MayBeMinute: e.IsMinute,
			})
		}
	}
	if f, is := errors.AsType[*eventlist.Fault](err); is {
		return nil, tableProblem(f)
	}
	if errors.Is(err, io.EOF) {
		return rows, eventsError(err, len(rows))
	}
	return nil, err
}

// openTable reads a body up to its first row.
func openTable(body []byte, options eventlist.Options) (*eventlist.Table, error) {
	first, _, _ := bytes.Cut(body, []byte("\n"))
	isForm := bytes.Contains(first, []byte("=")) && !bytes.ContainsAny(first, eventlist.Separators+"<")
	if isForm || bytes.HasPrefix(first, []byte("--")) {
		return nil, wire.BadRequest("send JSON instead: "+eventHint, "the body is a form")
	}
	// curl -d @FILE joins the lines. Each row has the digits of a time.
	if !bytes.ContainsAny(body, "\r\n") && bytes.Contains(body, []byte(memberUser)) &&
		bytes.ContainsAny(body, "0123456789") {
		return nil, wire.BadRequest("curl -d removes them: send the file with --data-binary @FILE",
			"the table has no line breaks")
	}
	rules, err := eventlist.NewRules(options)
	if err != nil {
		return nil, err
	}
	file := io.NewSectionReader(bytes.NewReader(body), 0, int64(len(body)))
	input, err := eventlist.NewInput(file, file)
	if err != nil {
		return nil, err
	}
	table, err := rules.Open(input)
	f, _ := errors.AsType[*eventlist.Fault](err)
	switch {
	case err != nil && (f == nil || f.Reason == eventlist.ReasonFormat):
		return nil, wire.BadRequest(tableHint+"; or send JSON",
			"the body is neither JSON nor CSV with the columns of events")
	case err != nil:
		return nil, err
	}
	// Only a client that names its columns can mean to send others.
	unused := table.Unused()
	if len(options.Columns) == 0 && len(unused) > 0 && !options.AnyStatus {
		return nil, unknownEventMember(unused[0])
	}
	if slices.Contains(table.Roles(), eventlist.RoleDomain) {
		return nil, unknownEventMember(table.Name(eventlist.RoleDomain))
	}
	return table, nil
}
