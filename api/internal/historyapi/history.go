package historyapi

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/audit"
	"mirnode/client"
	"mirnode/history"
	"mirnode/hosted"
	"mirnode/internal/strictjson"
)

const personHint = `name one of subject and userExternalId, as in {"userExternalId":"4711"}`

var errByEmail = wire.BadRequest("name your own subject or userExternalId of the person",
	"nobody is looked up by e-mail address")

// readPerson reads whom a partner asks about, from the query or the body. signed allows the member link.
func (a *API) readPerson(c *gin.Context, signed bool) (p client.Person, err error) {
	if wire.Reads(c.Request.Method) {
		values, err := wire.Parameters(c, "subject", "userExternalId")
		if err != nil && c.Request.URL.Query().Has("email") {
			err = errByEmail
		}
		return client.Person{Subject: values.Get("subject"), User: values.Get("userExternalId")}, err
	}
	members := wire.Shape{
		{Name: "subject", Take: wire.TakeText(&p.Subject)},
		{Name: "userExternalId", Take: takeUser(&p.User)},
	}
	if signed {
		members = append(members, wire.Slot{Name: "link", Take: wire.TakeText(&p.Link)})
	}
	if _, err = wire.Parameters(c); err != nil {
		return p, err
	}
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return p, err
	}
	if err = wire.ReadShape(document, wire.IssuerLimits, personHint, members); err != nil &&
		strings.Contains(string(document), `"email"`) {
		err = errByEmail
	}
	return p, err
}

// takeUser accepts a user's ID: a string, or a whole number.
func takeUser(to *string) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		if *to = v.Literal(); v.Kind() == strictjson.Number && strings.Trim(*to, "0123456789") == "" {
			return nil
		}
		return wire.TakeText(to)(v, where)
	}
}

// subjectOf returns the subject that a partner means.
func (a *API) subjectOf(caller *hosted.Caller, p client.Person) (string, error) {
	switch {
	case (p.Subject == "") == (p.User == ""):
		return "", wire.BadRequest(personHint, "the request does not name one person")
	case p.User == "":
		return wire.SubjectParameter(p.Subject)
	case a.Events == nil || len(a.Events.Keys(caller.Issuer, caller.Domain)) == 0:
		return "", wire.BadRequest("send the subject, which `mir subject` derives with your secret",
			"this node signs no events for the issuer, so it cannot derive the subject of a userExternalId")
	}
	signer, err := a.Events.Signer(caller.Issuer, caller.Domain)
	if err != nil {
		return "", err
	}
	return signer.Subject(p.User)
}

// askedAbout returns the partner that sends a request about a person, and the person's subject.
func (a *API) askedAbout(c *gin.Context) (caller hosted.Caller, subject string, err error) {
	if caller, err = a.Auth.CallerFor(c, hosted.ScopeHistory); err != nil {
		return caller, "", err
	}
	p, err := a.readPerson(c, false)
	if err == nil {
		subject, err = a.subjectOf(&caller, p)
	}
	return caller, subject, err
}

// showHistory is GET /history and POST /resolve.
func (a *API) showHistory(c *gin.Context) error {
	caller, subject, err := a.askedAbout(c)
	if err != nil {
		return err
	}
	auth.NoteSubject(c, subject, auth.AnswerRefused)
	if err := a.Partners.May(caller.Issuer, hosted.ActionHistory); err != nil {
		return err
	}
	counted := a.Limit.NewPlan(c.Writer.Header(), &caller, hosted.UseHistory)
	if _, err := counted.Charge(1); err != nil {
		return err
	}
	h, err := a.loggedHistory(c, &caller, subject)
	if err != nil {
		counted.Settle(0)
		return err
	}
	return wire.WriteBuilt(c, http.StatusOK, func(b []byte) ([]byte, error) { return appendSummary(b, h), nil })
}

// appendSummary encodes by hand: reflection would take half as long again as finding the history.
func appendSummary(b []byte, h *client.History) []byte {
	b = fmt.Appendf(b, `{"subject":"%s","tier":%d,"events":%d,"days":%d,"linked":%t`,
		h.Subject, h.Tier, h.Events, h.Days, h.Linked)
	if h.Events > 0 {
		b = strictjson.AppendTime(append(b, `,"firstSeen":`...), h.FirstSeen)
		b = strictjson.AppendTime(append(b, `,"lastSeen":`...), h.LastSeen)
	}
	b = append(b, `,"counts":[`...)
	for i, count := range h.Counts {
		if i > 0 {
			b = append(b, ',')
		}
		b = strictjson.AppendString(append(b, `{"domain":`...), count.Domain)
		b = strictjson.AppendString(append(b, `,"type":`...), count.Type)
		b = append(strconv.AppendUint(append(b, `,"events":`...), count.Events, 10), '}')
	}
	return append(b, "]}"...)
}

// loggedHistory returns a history once the person can see that it was asked for.
func (a *API) loggedHistory(c *gin.Context, caller *hosted.Caller, subject string) (_ *client.History, err error) {
	var shared []accounts.Subject
	switch {
	case a.Audit == nil:
		return nil, wire.ErrNoAudit
	case a.AccountsSealed: // the history would lack what is linked
		return nil, wire.ErrAccountsSealed
	case a.Audit.Fault() != nil:
		return nil, audit.ErrNotWritten
	case a.Accounts != nil:
		if shared, err = a.Accounts.LinkedSubjects(caller.Issuer, subject); err != nil {
			return nil, err
		}
	}
	if len(shared) > 0 && shared[0].Domain != caller.Domain { // the person shared with that domain
		shared = nil
	}
	h, err := history.Summarise(c.Request.Context(), a.Store, subject, linksOf(shared))
	switch {
	case err != nil:
		return nil, err
	case h.Events == 0:
		auth.NoteSubject(c, subject, auth.AnswerNothing)
	case h.Linked:
		auth.NoteSubject(c, subject, auth.AnswerLinked)
	default:
		auth.NoteSubject(c, subject, auth.AnswerHistory)
	}
	return h, a.Audit.Write(c.Request.Context(), a.Auth.FinishRow(c, http.StatusOK))
}

func linksOf(subjects []accounts.Subject) (links []history.Link) {
	for _, s := range subjects {
		links = append(links, history.Link{Domain: s.Domain, Subject: s.Subject, Signed: s.Signed})
	}
	return links
}

// QueriesAbout returns a page of who asked about a person.
func (a *API) QueriesAbout(
	ctx context.Context, s *accounts.Session, cursor string, limit int,
) (*client.Queries, error) {
	subjects, err := a.Accounts.Subjects(s)
	if err != nil || a.Queries == nil {
		return &client.Queries{}, err
	}
	return a.Queries.About(ctx, linksOf(subjects), cursor, limit)
}

// listQueries is GET /audit/queries.
func (a *API) listQueries(c *gin.Context) error {
	values, err := wire.Parameters(c, "limit", "cursor")
	if err != nil {
		return err
	}
	limit, err := wire.PageSize(values)
	if err != nil {
		return err
	}
	s, err := a.Auth.Person(c, false)
	if err != nil {
		return err
	}
	page, err := a.QueriesAbout(c.Request.Context(), s, values.Get("cursor"), limit)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, page)
}

// maxExported bounds the queries in the export of an account, and its rows.
const maxExported = 10_000

// ExportAudit adds a person's links, the queries about them, and the person's own rows to an
// export.
func (a *API) ExportAudit(ctx context.Context, s *accounts.Session, export *client.AccountExport) error {
	subjects, err := a.Accounts.Subjects(s)
	if err != nil {
		return err
	}
	export.Links = describeLinks(subjects)
	all, err := a.QueriesAbout(ctx, s, "", history.MaxQueries)
	// With a node that does not answer each page takes seconds: the cursor leads to the rest.
	for err == nil && all.NextCursor != nil && len(all.Queries) < maxExported && len(all.Unanswered) == 0 {
		before := all.Queries
		if all, err = a.QueriesAbout(ctx, s, *all.NextCursor, history.MaxQueries); err == nil {
			all.Queries = append(before, all.Queries...)
		}
	}
	if export.Queries = all; err != nil || a.Audit == nil {
		return err
	}
	page, err := a.Audit.Read(ctx, audit.Query{Of: []string{s.Account}, Newest: true, Limit: maxExported, Proofs: true})
	export.Rows = page.Rows
	return err
}

// peerQueries is POST /peers/queries. Its row names the peer, and not the subject.
func (a *API) peerQueries(c *gin.Context) error {
	if a.Queries == nil {
		return wire.ErrNoAudit
	}
	body, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	peer, answer, err := a.Queries.Answer(c.Request.Context(), body)
	if auth.RowOf(c).Peer = peer; err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, answer)
}
