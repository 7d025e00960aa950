package api

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/audit"
	"mirnode/client"
	"mirnode/history"
	"mirnode/hosted"
	"mirnode/internal/strictjson"
)

// auditRoutes adds the routes for histories, and for who asked what.
func (a *API) auditRoutes(engine *gin.Engine) {
	a.get(engine, "/history", a.readBudget, a.showHistory)
	for _, path := range []string{"/resolve", "/v1/resolve"} {
		engine.POST(path, a.limited(a.readBudget), within(a.work.Deadline), a.handle(a.showHistory))
	}
	engine.GET("/audit/events", a.limited(a.readBudget), a.handle(a.auditEvents))
	a.get(engine, "/audit/queries", a.logInBudget, a.withAccounts(a.listQueries), within(a.work.Deadline))
	a.get(engine, "/account/queries", a.logInBudget, a.withAccounts(a.queriesPage), within(a.work.Deadline))
	engine.POST(history.PeerPath, a.limited(a.readBudget), within(a.work.Deadline), a.handle(a.peerQueries))
}

const personHint = `name one of subject and userExternalId, as in {"userExternalId":"4711"}`

var errByEmail = badRequest("name your own subject or userExternalId of the person", "nobody is looked up by e-mail address")

// readPerson reads whom a partner asks about, from the query or the body. signed allows the member link.
func (a *API) readPerson(c *gin.Context, signed bool) (p client.Person, err error) {
	if reads(c.Request.Method) {
		values, err := parameters(c, "subject", "userExternalId")
		if err != nil && c.Request.URL.Query().Has("email") {
			err = errByEmail
		}
		return client.Person{Subject: values.Get("subject"), User: values.Get("userExternalId")}, err
	}
	members := shape{{name: "subject", take: takeText(&p.Subject)}, {name: "userExternalId", take: takeUser(&p.User)}}
	if signed {
		members = append(members, slot{name: "link", take: takeText(&p.Link)})
	}
	if _, err = parameters(c); err != nil {
		return p, err
	}
	document, err := a.readBody(c, maxIssuerBody)
	if err != nil {
		return p, err
	}
	if err = readShape(document, issuerLimits, personHint, members); err != nil && strings.Contains(string(document), `"email"`) {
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
		return takeText(to)(v, where)
	}
}

func subjectParameter(text string) (string, error) {
	subject := strings.ToLower(text)
	if _, ok := parseHash(subject); !ok {
		return "", badRequest("a subject is 64 hex digits; `mir subject` makes one from your domain and an ID",
			"the subject is not a hash")
	}
	return subject, nil
}

// subjectOf returns the subject that a partner means.
func (a *API) subjectOf(caller *hosted.Caller, p client.Person) (string, error) {
	switch {
	case (p.Subject == "") == (p.User == ""):
		return "", badRequest(personHint, "the request does not name one person")
	case p.User == "":
		return subjectParameter(p.Subject)
	case a.Events == nil || len(a.Events.Keys(caller.Issuer, caller.Domain)) == 0:
		return "", badRequest("send the subject, which `mir subject` derives with your secret",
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
	if caller, err = a.callerFor(c, hosted.ScopeHistory); err != nil {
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
	noteSubject(c, subject, answerRefused)
	if err := a.Hosted.May(caller.Issuer, hosted.ActionHistory); err != nil {
		return err
	}
	counted := &plan{api: a, c: c, caller: &caller, use: hosted.UseHistory}
	if _, err := counted.charge(1); err != nil {
		return err
	}
	h, err := a.loggedHistory(c, &caller, subject)
	if err != nil {
		counted.settle(0)
		return err
	}
	return writeBuilt(c, http.StatusOK, func(b []byte) ([]byte, error) { return appendSummary(b, h), nil })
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
		return nil, errNoAudit
	case a.AccountsSealed: // the history would lack what is linked
		return nil, errAccountsSealed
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
		noteSubject(c, subject, answerNothing)
	case h.Linked:
		noteSubject(c, subject, answerLinked)
	default:
		noteSubject(c, subject, answerHistory)
	}
	return h, a.Audit.Write(c.Request.Context(), a.finishRow(c, http.StatusOK))
}

func linksOf(subjects []accounts.Subject) (links []history.Link) {
	for _, s := range subjects {
		links = append(links, history.Link{Domain: s.Domain, Subject: s.Subject, Signed: s.Signed})
	}
	return links
}

// queriesAbout returns a page of who asked about a person.
func (a *API) queriesAbout(ctx context.Context, s *accounts.Session, cursor string, limit int) (*client.Queries, error) {
	subjects, err := a.Accounts.Subjects(s)
	if err != nil || a.Queries == nil {
		return &client.Queries{}, err
	}
	return a.Queries.About(ctx, linksOf(subjects), cursor, limit)
}

// listQueries is GET /audit/queries.
func (a *API) listQueries(c *gin.Context) error {
	values, err := parameters(c, "limit", "cursor")
	if err != nil {
		return err
	}
	limit, err := pageSize(values)
	if err != nil {
		return err
	}
	s, err := a.person(c, false)
	if err != nil {
		return err
	}
	page, err := a.queriesAbout(c.Request.Context(), s, values.Get("cursor"), limit)
	if err != nil {
		return err
	}
	return writeValue(c, http.StatusOK, page)
}

// maxExported bounds the queries in the export of an account, and its rows.
const maxExported = 10_000

// exportAudit adds a person's links, the queries about them, and the person's own rows to an export.
func (a *API) exportAudit(ctx context.Context, s *accounts.Session, export *client.AccountExport) error {
	subjects, err := a.Accounts.Subjects(s)
	if err != nil {
		return err
	}
	export.Links = describeLinks(subjects)
	all, err := a.queriesAbout(ctx, s, "", history.MaxQueries)
	// With a node that does not answer each page takes seconds: the cursor leads to the rest.
	for err == nil && all.NextCursor != nil && len(all.Queries) < maxExported && len(all.Unanswered) == 0 {
		before := all.Queries
		if all, err = a.queriesAbout(ctx, s, *all.NextCursor, history.MaxQueries); err == nil {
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
		return errNoAudit
	}
	body, err := a.readBody(c, history.MaxRequestBytes)
	if err != nil {
		return err
	}
	peer, answer, err := a.Queries.Answer(c.Request.Context(), body)
	if rowOf(c).Peer = peer; err != nil {
		return err
	}
	return writeValue(c, http.StatusOK, answer)
}
