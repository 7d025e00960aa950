package auditapi

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/hosted"
	"mirnode/internal/base/refusal"
	"mirnode/internal/format/strictjson"
)

// auditEvents is GET /audit/events.
func (a *API) auditEvents(c *gin.Context) error {
	if a.Audit == nil {
		return refusal.ErrNoAccessLog
	}
	r, err := ReadRowRequest(c.Request.URL.RawQuery)
	if err != nil {
		return err
	}
	owner, err := a.narrowToReader(c, &r)
	if err != nil {
		return err
	}
	if r.Format == "json" {
		return a.Wire.WritePage(c, wire.JSONType, limit.PageReserve,
			func(ctx context.Context, b []byte) ([]byte, error) {
				return a.AppendRowPage(ctx, b, &r)
			})
	}
	s, err := a.Auth.OpenStream(c, owner, RowFormats[r.Format])
	if err == nil {
		a.StreamRows(s, &r)
	}
	return err
}

// narrowToReader finds out who sends a request, and narrows it to the rows that they may read. It
// returns the organisation, or else the issuer, whose rows those are.
func (a *API) narrowToReader(c *gin.Context, r *RowRequest) (owner string, _ error) {
	if r.Organisation != "" && a.Auth.HasSession(c) {
		s, err := a.Auth.Session(c)
		if err != nil {
			return "", err
		}
		if err := a.Organisations.RowsForMember(&r.Query, s, r.Organisation); err != nil {
			return "", err
		}
		return r.Organisation, a.Auth.LogReading(c, r.Organisation)
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeAudit)
	if p, ok := errors.AsType[*wire.Problem](err); ok && p.Status == http.StatusUnauthorized && a.Auth.HasSession(c) {
		err = wire.Refuse(p.Status, "add ?organisation=ID (GET /orgs has yours), or send an API key", "%s", p.Message)
	}
	if err != nil {
		return "", err
	}
	return caller.Payer, a.Organisations.RowsForKey(&r.Query, &caller, r.Organisation)
}

// AppendRowPage appends a client.AuditPage, with the rows byte for byte.
func (a *API) AppendRowPage(ctx context.Context, b []byte, r *RowRequest) ([]byte, error) {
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

func (r *RowRequest) appendRow(b []byte, row client.ProvenRow) []byte {
	if r.Proofs {
		proven, _ := strictjson.Marshal(row) // texts, bytes and numbers
		return append(b, proven...)
	}
	return append(b, row.Row...)
}

// StreamRows sends all rows, and closes the stream.
func (a *API) StreamRows(s *wire.Stream, r *RowRequest) {
	defer s.Close()
	_ = a.Audit.Sync(s.Ctx) // as above
	var piece []byte
	if r.Format == "csv" {
		piece = []byte(rowColumns)
	}
	if !r.limited {
		r.Limit = wire.MaxPage
	}
	for ; ; piece = piece[:0] {
		grown := a.Audit.Grown()
		page, err := a.Audit.Read(s.Ctx, r.Query)
		for _, row := range page.Rows {
			if r.Format != "csv" {
				piece = append(r.appendRow(piece, row), '\n')
			} else if err == nil {
				piece, err = appendCSV(piece, row)
			}
		}
		if err != nil {
			a.Logger.Error("the access log cannot be read", "error", err)
		}
		if err != nil || s.Ctx.Err() != nil || !s.Send(piece) {
			panic(http.ErrAbortHandler) // the client must not take it for all
		}
		if r.From = page.Next; r.limited {
			r.Limit -= len(page.Rows)
		}
		if r.Limit == 0 || !page.More && (!r.follow || !s.Await(grown, "\n")) {
			return
		}
	}
}
