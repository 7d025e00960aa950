package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/audit"
	"mirnode/client"
	"mirnode/hosted"
	"mirnode/internal/strictjson"
)

var errNoAudit = refuse(http.StatusNotFound, "ask your home node", "this node keeps no access log")

// rowFilters are the parameters that select rows by a field. A value that no row can have is refused:
// an empty answer would read as "nothing happened".
var rowFilters = []struct {
	name  string
	field func(*client.AuditRow) string
	form  *regexp.Regexp
	like  string
}{
	{"action", func(r *client.AuditRow) string { return r.Event.Action },
		regexp.MustCompile(`^(\w+ \S+|omitted)$`), "a method and a route, like POST /resolve"},
	{"outcome", func(r *client.AuditRow) string { return r.Event.Outcome },
		regexp.MustCompile(`^(success|failure)$`), "success or failure"},
	{"category", func(r *client.AuditRow) string { return strings.Join(r.Event.Category, " ") },
		regexp.MustCompile(`^(api|authentication|configuration)$`), "api, authentication or configuration"},
	{"issuer", func(r *client.AuditRow) string { return r.MIR.Issuer }, regexp.MustCompile(`^issuer_`), "an ID: issuer_…"},
	{"key", func(r *client.AuditRow) string { return r.MIR.Key }, regexp.MustCompile(`^key_`), "an ID: key_…"},
	{"account", func(r *client.AuditRow) string { return r.User.ID }, regexp.MustCompile(`^acc_`), "an ID: acc_…"},
	{"subject", func(r *client.AuditRow) string { return r.MIR.Subject },
		regexp.MustCompile(`^[0-9a-fA-F]{64}$`), "64 hex digits, as `mir history` shows them"},
}

// rowFormats has the content type of each format.
var rowFormats = map[string]string{"json": "", "ndjson": "application/x-ndjson", "csv": "text/csv; charset=utf-8"}

// rowRequest is a request for rows.
type rowRequest struct {
	audit.Query
	organisation, format string
	limited, follow      bool
}

func readRowRequest(query string) (r rowRequest, err error) {
	known := []string{"organisation", "after", "before", "limit", "cursor", "order", "format", "proofs", "follow"}
	for _, filter := range rowFilters {
		known = append(known, filter.name)
	}
	values, err := parametersOf(query, known...)
	if err != nil {
		return r, err
	}
	r.organisation, r.format, r.limited = values.Get("organisation"), cmp.Or(values.Get("format"), "json"),
		values.Has("limit")
	r.Newest, r.Proofs, r.follow = values.Get("order") == "newest", values.Get("proofs") == "true",
		values.Get("follow") == "true"
	var faults [5]error
	r.After, faults[0] = timeParameter(values, "after")
	r.Before, faults[1] = timeParameter(values, "before")
	r.Limit, faults[2] = pageSize(values)
	r.From, faults[3] = cursorNumber(cmp.Or(values.Get("cursor"), "0"))
	r.Match, faults[4] = rowMatcher(values)
	switch {
	case !r.Before.IsZero() && r.After.After(r.Before):
		err = badRequest("swap them", "after is later than before")
	case r.Proofs && r.format == "csv":
		err = badRequest("ask for format=ndjson", "CSV has no proofs")
	case r.follow && (r.format != "ndjson" || r.Newest || r.limited):
		err = badRequest("send it with format=ndjson, and without order and limit",
			"follow is for a stream of all rows")
	}
	return r, cmp.Or(cmp.Or(faults[:]...), values.oneOf("format", "json", "ndjson", "csv"),
		values.oneOf("order", "oldest", "newest"), values.oneOf("proofs", "true", "false"),
		values.oneOf("follow", "true", "false"), err)
}

// oneOf refuses a parameter that has none of these values.
func (p parameterValues) oneOf(name string, allowed ...string) error {
	if p.Has(name) && !slices.Contains(allowed, p.Get(name)) {
		return badRequest("it is one of "+strings.Join(allowed, ", "), "%s is %.40q", name, p.Get(name))
	}
	return nil
}

func cursorNumber(text string) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		return 0, badRequest("send the cursor of an earlier answer, or 0 for the beginning", "this is not a cursor")
	}
	return n, nil
}

func rowMatcher(values parameterValues) (match func(row []byte) bool, err error) {
	filtered := false
	for _, filter := range rowFilters {
		if values.Has(filter.name) && !filter.form.MatchString(values.Get(filter.name)) {
			return nil, badRequest("it is "+filter.like, "no row can have this %s", filter.name)
		}
		filtered = filtered || values.Has(filter.name)
	}
	if !filtered {
		return nil, nil
	}
	return func(text []byte) bool {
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

// auditEvents is GET /audit/events.
func (a *API) auditEvents(c *gin.Context) error {
	if a.Audit == nil {
		return errNoAudit
	}
	r, err := readRowRequest(c.Request.URL.RawQuery)
	if err != nil {
		return err
	}
	owner, onlyIssuer, err := a.auditOwner(c, r.organisation)
	if err != nil {
		return err
	}
	r.Of = append(a.issuersOf(owner), owner)
	if onlyIssuer != "" {
		r.Match = narrowedTo(onlyIssuer, r.Match)
	}
	if r.format == "json" {
		return a.writePage(c, jsonType, pageReserve, func(ctx context.Context, b []byte) ([]byte, error) {
			return a.appendRowPage(ctx, b, &r)
		})
	}
	s, err := a.openOwnStream(c, owner, rowFormats[r.format])
	if err == nil {
		a.streamRows(s, &r)
	}
	return err
}

// narrowedTo restricts a matcher, which may be nil, to the rows about one issuer.
func narrowedTo(issuer string, match func(row []byte) bool) func(row []byte) bool {
	return func(text []byte) bool {
		var row client.AuditRow
		return json.Unmarshal(text, &row) == nil && row.MIR.Issuer == issuer && (match == nil || match(text))
	}
}

// auditOwner returns the organisation, or else the issuer, whose rows a request may read. For an
// API key from before its issuer joined the organisation, it also returns that issuer: the key
// reads no other rows.
func (a *API) auditOwner(c *gin.Context, organisation string) (owner, onlyIssuer string, _ error) {
	if organisation != "" && a.hasSession(c) {
		s, err := a.session(c)
		if err == nil {
			err = a.needRole(s, organisation, accounts.RoleOwner, accounts.RoleAdmin)
		}
		if row := rowOf(c); err == nil {
			row.keyed, row.Organisation = true, organisation
		}
		return organisation, "", err
	}
	caller, err := a.callerFor(c, hosted.ScopeAudit)
	if p, ok := errors.AsType[*problem](err); ok && p.status == http.StatusUnauthorized && a.hasSession(c) {
		err = refuse(p.status, "add ?organisation=ID (GET /orgs has yours), or send an API key", "%s", p.message)
	}
	if err == nil && organisation != "" && organisation != caller.Organisation {
		err = refuse(http.StatusForbidden, "leave organisation out", "the API key belongs to another organisation")
	}
	if caller.IssuerOnly {
		onlyIssuer = caller.Issuer
	}
	return caller.Payer, onlyIssuer, err
}

// hasSession reports whether a browser's session is all that a request has to say who sends it.
func (a *API) hasSession(c *gin.Context) bool {
	return a.Accounts != nil && c.GetHeader(apiKeyHeader)+c.GetHeader("Authorization") == "" &&
		readCookie(c, sessionCookie) != ""
}

// appendRowPage appends a client.AuditPage, with the rows byte for byte.
func (a *API) appendRowPage(ctx context.Context, b []byte, r *rowRequest) ([]byte, error) {
	_ = a.Audit.Sync(ctx) // while the disk is full, what it has is still shown
	page, err := a.Audit.Read(ctx, r.Query)
	b = append(b, `{"rows":[`...)
	for i, row := range page.Rows {
		if i > 0 {
			b = append(b, ',')
		}
		b = r.appendRow(b, row)
	}
	b = strconv.AppendUint(append(b, `],"cursor":"`...), page.Next, 10)
	return append(strconv.AppendBool(append(b, `","more":`...), page.More), '}'), err
}

func (r *rowRequest) appendRow(b []byte, row client.ProvenRow) []byte {
	if r.Proofs {
		proven, _ := strictjson.Marshal(row) // texts, bytes and numbers
		return append(b, proven...)
	}
	return append(b, row.Row...)
}

// streamRows sends all rows, and closes the stream.
func (a *API) streamRows(s *stream, r *rowRequest) {
	defer s.close()
	_ = a.Audit.Sync(s.ctx) // as above
	var piece []byte
	if r.format == "csv" {
		piece = []byte(rowColumns)
	}
	if !r.limited {
		r.Limit = maxPage
	}
	for ; ; piece = piece[:0] {
		grown := a.Audit.Grown()
		page, err := a.Audit.Read(s.ctx, r.Query)
		for _, row := range page.Rows {
			if r.format != "csv" {
				piece = append(r.appendRow(piece, row), '\n')
			} else if err == nil {
				piece, err = appendCSV(piece, row)
			}
		}
		if err != nil {
			a.Logger.Error("the access log cannot be read", "error", err)
		}
		if err != nil || s.ctx.Err() != nil || !s.send(piece) {
			panic(http.ErrAbortHandler) // the client must not take it for all
		}
		if r.From = page.Next; r.limited {
			r.Limit -= len(page.Rows)
		}
		if r.Limit == 0 || !page.More && (!r.follow || !s.await(grown, "\n")) {
			return
		}
	}
}

const rowColumns = "sequence,time,node,category,action,outcome,status,request,organisation,issuer,name,domain,key," +
	"account,peer,client,target,subject,answer,omitted\r\n"

// appendCSV appends a row in rowColumns. A field that a spreadsheet would run as a formula gets an apostrophe.
func appendCSV(b []byte, proven client.ProvenRow) ([]byte, error) {
	r, err := proven.Parse()
	if err != nil {
		return b, err
	}
	m := &r.MIR
	fields := []string{
		strconv.FormatUint(r.Event.Sequence, 10), strings.Trim(string(strictjson.AppendTime(nil, r.Time)), `"`),
		r.Observer.Name, strings.Join(r.Event.Category, " "), r.Event.Action, r.Event.Outcome,
		strconv.Itoa(r.HTTP.Response.Status), r.HTTP.Request.ID, r.Organisation.ID, m.Issuer, m.Name, m.Domain, m.Key,
		cmp.Or(r.User.ID, r.User.Name), m.Peer, m.Client, m.Target, m.Subject, m.Answer,
		strconv.FormatUint(m.Omitted, 10),
	}
	for i, field := range fields {
		if strings.IndexAny(field, "=+-@\t\r") == 0 {
			field = "'" + field
		}
		fields[i] = afterSemicolon.Replace(field)
	}
	buffer := bytes.NewBuffer(b)
	w := csv.NewWriter(buffer)
	w.UseCRLF = true
	err = w.WriteAll([][]string{fields})
	return buffer.Bytes(), err
}

// afterSemicolon is for spreadsheets that split lines at semicolons, as they do in much of Europe.
var afterSemicolon = strings.NewReplacer(";=", ";'=", ";+", ";'+", ";-", ";'-", ";@", ";'@")

// adminAuditEvents is GET /admin/audit/events: everybody's rows.
func (a *API) adminAuditEvents(w http.ResponseWriter, request *http.Request) {
	r, err := readRowRequest(request.URL.RawQuery)
	if r.All = r.organisation == ""; !r.All {
		r.Of = append(a.issuersOf(r.organisation), r.organisation)
	}
	if a.Audit == nil {
		err = errNoAudit
	}
	if err == nil && r.format != "json" {
		var s *stream
		if s, err = a.openStream(w, request, "", rowFormats[r.format]); err == nil {
			a.logOperator(request, http.StatusOK)
			a.streamRows(s, &r)
			return
		}
	}
	a.operatorHandle(func(*http.Request) (any, error) {
		if err != nil {
			return nil, err
		}
		page, err := a.appendRowPage(request.Context(), nil, &r)
		return json.RawMessage(page), err
	})(w, request)
}

// adminAuditRoot is POST /admin/audit/root.
func (a *API) adminAuditRoot(r *http.Request) (any, error) {
	if a.Audit == nil {
		return nil, errNoAudit
	}
	root, err := a.Audit.Publish(r.Context())
	if errors.Is(err, audit.ErrNoRoot) {
		return nil, badRequest("a node needs a domain for a log of its own", "%v", err)
	}
	return client.AuditRoot{
		Root: hex.EncodeToString(root.Root[:]), Origin: root.Origin, Entry: root.Index, LoggedAt: root.IngestedAt,
	}, err
}
