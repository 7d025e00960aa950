package historyapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
)

var errByEmail = wire.BadRequest("send the subject or the userExternalId that you use for the person",
	"people cannot be looked up by email address")

// readPerson reads whom a partner asks about, from the query or the body. signed allows the members
// of an invitation.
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
		members = append(members, wire.Slot{Name: "link", Take: wire.TakeText(&p.Link)},
			wire.Slot{Name: "returnUrl", Take: wire.TakeText(&p.ReturnURL)})
	}
	if _, err = wire.Parameters(c); err != nil {
		return p, err
	}
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return p, err
	}
	if err = wire.ReadShape(document, wire.IssuerLimits, partner.PersonHint, members); err != nil &&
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

// readDue returns the time by which the sender needs its history, or zero if it has named none.
func readDue(c *gin.Context) (time.Time, error) {
	text := c.GetHeader(client.WaitHeader)
	if text == "" {
		return time.Time{}, nil
	}
	milliseconds, err := strconv.ParseUint(text, 10, 32) // a larger number becomes the largest
	if errors.Is(err, strconv.ErrSyntax) {
		return time.Time{}, wire.BadRequest("write it like Mir-Wait: 200",
			"the header Mir-Wait is not a whole number of milliseconds")
	}
	return time.Now().Add(time.Duration(milliseconds) * time.Millisecond), nil
}

// askedAbout returns the partner that sends a request, and whom it asks about.
func (a *API) askedAbout(c *gin.Context) (caller hosted.Caller, p client.Person, err error) {
	if caller, err = a.Auth.CallerFor(c, hosted.ScopeHistory); err != nil {
		return caller, p, err
	}
	p, err = a.readPerson(c, false)
	return caller, p, err
}

// showHistory is GET /history and POST /resolve.
func (a *API) showHistory(c *gin.Context) error {
	caller, person, err := a.askedAbout(c)
	if err != nil {
		return err
	}
	return a.tellHistory(c, &caller, person, access{a.Auth, c})
}

// A telling is the way in which a route logs and answers a request for a history.
type telling interface {
	partner.Access
	// finish returns the answer for the JSON of the history, or the error to answer with instead.
	finish(answer []byte) ([]byte, error)
}

// tellHistory answers with a person's history.
func (a *API) tellHistory(c *gin.Context, caller *hosted.Caller, person client.Person, how telling) error {
	due, err := readDue(c)
	if err != nil {
		return err
	}
	plan := a.Limit.NewPlan(c.Writer.Header(), caller, hosted.UseHistory)
	covered := a.Coverage.Now()
	h, err := a.Histories.Ask(c.Request.Context(), caller, person, due, plan, how)
	if err != nil {
		return err
	}
	covered = covered.About(c.Request.Context(), "", h.Subject)
	for _, platform := range h.Platforms { // by domain, so that the answer reveals nothing about a linked subject
		covered = covered.About(c.Request.Context(), platform.Domain, "")
	}
	return wire.WriteBuilt(c, http.StatusOK, func(b []byte) ([]byte, error) {
		b = appendSummary(b, h)
		if len(h.Unanswered) == 0 {
			return how.finish(covered.Add(b))
		}
		b = appendMember(b[:len(b)-1], "unanswered", h.Unanswered)
		return how.finish(append(appendMember(b, "coverage", unanswered(covered.Summary())), '}'))
	})
}

// unanswered returns the coverage of a history that lacks another node's part.
func unanswered(ofLogs *client.Coverage) client.Coverage {
	c := *cmp.Or(ofLogs, &client.Coverage{})
	c.State = client.CoveragePartial
	c.Reasons = append(slices.Clone(c.Reasons), client.ReasonUnanswered)
	slices.Sort(c.Reasons)
	return c
}

// appendMember appends a comma and a member whose value has only texts, numbers and times.
func appendMember(b []byte, name string, value any) []byte {
	encoded, _ := strictjson.MarshalAnswer(value) // such values cannot fail
	return fmt.Appendf(b, `,"%s":%s`, name, encoded)
}

// access is a request's row of the access log, as a [partner.Access].
type access struct {
	auth *auth.Authenticator
	c    *gin.Context
}

// NoteSubject records which subject the request asked about, and what kind of answer it got.
func (r access) NoteSubject(subject, answer string) { auth.NoteSubject(r.c, subject, answer) }

// Answered finishes the row with status 200, and returns it.
func (r access) Answered() audit.Row { return r.auth.FinishRow(r.c, http.StatusOK) }

func (access) finish(answer []byte) ([]byte, error) { return answer, nil }

// appendSummary encodes by hand: reflection would take half as long again as finding the history.
func appendSummary(b []byte, h *client.History) []byte {
	b = fmt.Appendf(b, `{"subject":"%s","tier":%d,"events":%d,"days":%d,"linked":%t`,
		h.Subject, h.Tier, h.Events, h.Days, h.Linked)
	if h.Events > 0 {
		b = strictjson.AppendTime(append(b, `,"firstSeen":`...), h.FirstSeen)
		b = strictjson.AppendTime(append(b, `,"lastSeen":`...), h.LastSeen)
	}
	if !h.FirstLogged.IsZero() {
		b = strictjson.AppendTime(append(b, `,"firstLogged":`...), h.FirstLogged)
		b = strictjson.AppendTime(append(b, `,"lastLogged":`...), h.LastLogged)
	}
	if h.Excluded > 0 {
		b = strconv.AppendUint(append(b, `,"excluded":`...), h.Excluded, 10)
	}
	if len(h.Blocked) > 0 {
		b = appendMember(b, "blocked", h.Blocked)
	}
	if len(h.Sources) > 0 {
		b = appendMember(b, "sources", h.Sources)
	}
	if len(h.Platforms) > 0 {
		b = appendMember(b, "platforms", h.Platforms)
	}
	if h.Summary {
		b = append(b, `,"summary":true`...)
	}
	if h.SameAccount > 0 {
		b = appendMember(b, "sameAccount", h.SameAccount)
	}
	if h.VouchedBy != "" {
		b = strictjson.AppendString(append(b, `,"vouchedBy":`...), h.VouchedBy)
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
	page, err := a.Sharing.WhoAsked(c.Request.Context(), s, values.Get("cursor"), limit)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, page)
}

// peerQueries is POST /peers/queries.
func (a *API) peerQueries(c *gin.Context) error {
	if a.Queries == nil {
		return refusal.ErrNoAccessLog
	}
	return a.answerPeer(c, func(ctx context.Context, body []byte) (string, any, error) {
		peer, answer, err := a.Queries.Answer(ctx, body)
		if err != nil {
			return peer, nil, err
		}
		return peer, answer, a.Auth.AdmitPeer(c, peer, budget.RowOnly) // answering has changed nothing
	})
}

// peerLinks is POST /peers/links.
func (a *API) peerLinks(c *gin.Context) error {
	charge := func(peer string, billing budget.Billing) error {
		if err := a.Limit.Links.Spend(peer, 1); err != nil {
			return err
		}
		return a.Auth.AdmitPeer(c, peer, billing)
	}
	return a.answerPeer(c, func(ctx context.Context, body []byte) (string, any, error) {
		return a.Sharing.Answer(ctx, body, charge)
	})
}

// answerPeer serves a signed request. Its row names the peer, and not the subject.
func (a *API) answerPeer(c *gin.Context, serve func(context.Context, []byte) (string, any, error)) error {
	body, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	peer, answer, err := serve(c.Request.Context(), body)
	if auth.RowOf(c).Peer = peer; err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, answer)
}
