package auditapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/services/audit"
)

// rowFilters are the parameters that select rows by a field. A value that no row can have is refused:
// an empty answer would read as "nothing happened".
var rowFilters = []struct {
	name  string
	field func(*client.AuditRow) string
	form  *lazyregexp.Regexp
	like  string
}{
	{"action", func(r *client.AuditRow) string { return r.Event.Action },
		lazyregexp.New(`^(\w+ \S+|omitted)$`), "a method and a route, like POST /resolve"},
	{"outcome", func(r *client.AuditRow) string { return r.Event.Outcome },
		lazyregexp.New(`^(success|failure)$`), "success or failure"},
	{"category", func(r *client.AuditRow) string { return strings.Join(r.Event.Category, " ") },
		lazyregexp.New(`^(api|authentication|configuration)$`), "api, authentication or configuration"},
	{"issuer", func(r *client.AuditRow) string { return r.MIR.Issuer }, lazyregexp.New(`^issuer_`), "an ID: issuer_…"},
	{"key", func(r *client.AuditRow) string { return r.MIR.Key }, lazyregexp.New(`^key_`), "an ID: key_…"},
	{"account", func(r *client.AuditRow) string { return r.User.ID }, lazyregexp.New(`^acc_`), "an ID: acc_…"},
	{"subject", func(r *client.AuditRow) string { return r.MIR.Subject },
		lazyregexp.New(`^[0-9a-fA-F]{64}$`), "64 hex digits, as `mir history` shows them"},
}

// RowFormats has the content type of each format.
var RowFormats = map[string]string{"json": "", "ndjson": "application/x-ndjson", "csv": "text/csv; charset=utf-8"}

// RowRequest is a request for rows.
type RowRequest struct {
	audit.Query
	Organisation, Format string
	limited, follow      bool
}

// ReadRowRequest parses the query of a request for rows.
func ReadRowRequest(query string) (r RowRequest, err error) {
	known := []string{"organisation", "after", "before", "limit", "cursor", "order", "format", "proofs", "follow"}
	for _, filter := range rowFilters {
		known = append(known, filter.name)
	}
	values, err := wire.ParametersOf(query, known...)
	if err != nil {
		return r, err
	}
	r.Organisation, r.Format, r.limited = values.Get("organisation"), cmp.Or(values.Get("format"), "json"),
		values.Has("limit")
	r.Newest, r.Proofs, r.follow = values.Get("order") == "newest", values.Get("proofs") == "true",
		values.Get("follow") == "true"
	var faults [5]error
	r.After, faults[0] = wire.TimeParameter(values, "after")
	r.Before, faults[1] = wire.TimeParameter(values, "before")
	r.Limit, faults[2] = wire.PageSize(values)
	r.From, faults[3] = wire.CursorNumber(cmp.Or(values.Get("cursor"), "0"))
	r.Match, faults[4] = RowMatcher(values)
	r.Subject = strings.ToLower(values.Get("subject"))
	switch {
	case !r.Before.IsZero() && r.After.After(r.Before):
		err = wire.BadRequest("swap them", "the parameter after is later than the parameter before")
	case r.Proofs && r.Format == "csv":
		err = wire.BadRequest("ask for format=ndjson", "CSV has no proofs")
	case r.follow && (r.Format != "ndjson" || r.Newest || r.limited):
		err = wire.BadRequest("send it with format=ndjson, and without order and limit",
			"follow works only for a stream of all rows")
	}
	return r, cmp.Or(cmp.Or(faults[:]...), values.OneOf("format", "json", "ndjson", "csv"),
		values.OneOf("order", "oldest", "newest"), values.OneOf("proofs", "true", "false"),
		values.OneOf("follow", "true", "false"), err)
}

// RowMatcher returns what selects the rows that the parameters name, or nil for all rows.
func RowMatcher(values wire.ParameterValues) (match func(row []byte) bool, err error) {
	var texts [][]byte // that a matching row contains, in lower case
	for _, filter := range rowFilters {
		if values.Has(filter.name) && !filter.form.MatchString(values.Get(filter.name)) {
			return nil, wire.BadRequest("use "+filter.like, "the value of %s is not valid", filter.name)
		}
		if values.Has(filter.name) {
			texts = append(texts, strictjson.AppendString(nil, strings.ToLower(values.Get(filter.name))))
		}
	}
	if len(texts) == 0 {
		return nil, nil
	}
	return func(text []byte) bool {
		lower := bytes.ToLower(text)
		if slices.ContainsFunc(texts, func(wanted []byte) bool { return !bytes.Contains(lower, wanted) }) {
			return false // this spares most rows the decoding, which costs far more
		}
		var row client.AuditRow
		_ = json.Unmarshal(text, &row) // a damaged one matches nothing
		for _, filter := range rowFilters {
			if values.Has(filter.name) && !strings.EqualFold(filter.field(&row), values.Get(filter.name)) {
				return false
			}
		}
		return true
	}, nil
}
