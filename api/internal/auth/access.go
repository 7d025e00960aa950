package auth

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
)

// This file writes the access log. The middleware and the handlers fill a request's row, and the
// middleware logs it at the end, unless the handler had to do so before its answer.

// Row is a request's row while it is made.
type Row struct {
	audit.Row
	Keyed    bool // it has an API key or a program's token, right or wrong
	logged   bool
	unneeded bool // see [NeedsNoRow]

	billing    budget.Billing    // if it differs from the route's
	session    string            // the ID of the session, or of the program's token
	person     *accounts.Session // nil for an API key
	newToken   string            // the session's token, if this request has rotated it
	streaming  bool              // see [Authenticator.OpenStream]
	addsNoData bool              // see [AddsNoData]
	decided    bool              // whether the sender is admitted
	refused    error             // why the sender is not admitted
}

type accessKey struct{}

// accessOf returns the row of a request, or nil: most have none.
func accessOf(c *gin.Context) *Row {
	row, _ := c.Get(accessKey{})
	found, _ := row.(*Row)
	return found
}

// RowOf returns the row of a request, to be filled.
func RowOf(c *gin.Context) *Row {
	row := accessOf(c)
	if row == nil {
		row = new(Row)
		c.Set(accessKey{}, row)
	}
	return row
}

func (r *Row) setCaller(caller *hosted.Caller) {
	r.Organisation, r.Issuer, r.Name, r.Domain = caller.Organisation, caller.Issuer, caller.Name, caller.Domain
}

func (r *Row) setSession(s *accounts.Session) {
	r.Account = s.Account
	r.session = s.ID
	r.person = s
}

// SessionOf returns the session by which a request has been authenticated, or nil for an API key.
func SessionOf(c *gin.Context) *accounts.Session { return RowOf(c).person }

// AdmitKey notes whose API key a request has, also on routes that need none, and returns the refusal if
// that issuer is not admitted. It comes first, since the request may be refused before its key is looked
// at, or may revoke that key.
func (a *Authenticator) AdmitKey(c *gin.Context) error {
	keys := c.Request.Header[APIKeyHeader]
	if len(keys) == 0 || keys[0] == "" {
		return nil
	}
	row := RowOf(c)
	row.Keyed = true
	if a.Callers == nil || len(keys[0]) > maxAPIKey {
		return nil
	}
	caller, err := a.Callers.Authenticate(keys[0])
	if err != nil {
		return nil //nolint:nilerr // only the routes that need a key refuse a wrong one
	}
	row.setCaller(&caller)
	row.Key = caller.KeyID
	return a.admit(c)
}

// NeedsNoRow notes that a request has succeeded, has changed nothing, and has told its sender only what
// the same sender has said before. Such a request gets no row, and so costs no storage.
func NeedsNoRow(c *gin.Context) { RowOf(c).unneeded = true }

// NoteSubject notes what a partner learns about a subject, for the person behind it.
func NoteSubject(c *gin.Context, subject, answer string) {
	if row := accessOf(c); row != nil && row.Issuer != "" && subject != "" {
		row.Subject, row.Answer = subject, answer
	}
}

// LoggedID matches the IDs that a row may name. Those of links would join an account to a subject.
var LoggedID = lazyregexp.New(`^((issuer|key|org|acc|claim|assertion|hook)_[0-9A-Za-z]{1,64}|[0-9a-f]{64})$`)

// FinishRow returns the row of a request that is answered with a status.
func (a *Authenticator) FinishRow(c *gin.Context, status int) audit.Row {
	row := RowOf(c)
	row.logged, row.Status, row.Request, row.Client = true, status, wire.RequestID(c), a.Wire.ClientKey(c)
	if row.Key != "" { // a proxy's ID of a person's request could lead to the person's address
		row.Trace = wire.TraceID(c.Request)
	}
	route := a.Wire.RouteOf(c)
	row.Method, row.Route = wire.MethodLabel(c.Request.Method), route.Name()
	row.Category = cmp.Or(route.Category, audit.API)
	if status == http.StatusForbidden && row.Subject == "" && wire.AskedToConfirm(c) {
		row.Answer = audit.AnswerConfirm
	}
	// What a refused request has in its path may be anything, such as a secret.
	if n := len(c.Params); n > 0 && status < http.StatusBadRequest && LoggedID.MatchString(c.Params[n-1].Value) {
		row.Target = cmp.Or(row.Target, c.Params[n-1].Value)
	}
	return row.Row
}

// LogAccess logs a request with a key, for an issuer or an organisation's log, or of a peer; and
// one by which a person changes something, or tries to. Its sender pays for the row.
func (a *Authenticator) LogAccess(c *gin.Context) {
	r := accessOf(c)
	if r == nil || r.unneeded || (!r.Keyed && r.Issuer == "" && wire.Reads(c.Request.Method)) {
		return
	}
	hasRoom := a.settle(c, r)
	if a.Audit == nil || r.logged {
		return
	}
	if !hasRoom {
		a.Audit.Omit()
		return
	}
	a.noteEndedKey(c, r)
	row := a.FinishRow(c, c.Writer.Status())
	if row.Category == audit.API || row.Status >= http.StatusBadRequest || row.Issuer+row.Account == "" {
		a.Audit.Add(row)
		return
	}
	a.WriteRow(c.Request.Context(), row)
}

// noteEndedKey gives a stranger's row to the issuer whose revoked or expired API key was refused. It
// must come after the bill is settled, so that the key's holder cannot spend the issuer's budget.
func (a *Authenticator) noteEndedKey(c *gin.Context, row *Row) {
	key := c.GetHeader(APIKeyHeader)
	strangerRefused := c.Writer.Status() == http.StatusUnauthorized && row.Issuer == "" && row.Account == ""
	if !strangerRefused || a.Callers == nil || len(key) > maxAPIKey {
		return
	}
	if owner, due := a.Callers.ReportEndedKey(key); due {
		row.setCaller(&owner)
		row.Key = owner.KeyID
		row.Answer = audit.AnswerEndedKey
	}
}

// WriteRow holds the answer to a change back until its row is on disk. If the disk fails, the
// change stands all the same, as the revocation of a key must, and the row waits in memory.
func (a *Authenticator) WriteRow(ctx context.Context, row audit.Row) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	_ = a.Audit.Write(ctx, row)
}
