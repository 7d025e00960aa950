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
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/services/hosted"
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
	admitted, err := a.narrowToReader(c, &r)
	if err != nil {
		return err
	}
	if r.Format == "json" {
		return a.Wire.WritePage(c, wire.JSONType, limit.PageReserve,
			func(ctx context.Context, b []byte) ([]byte, error) {
				return a.AppendRowPage(ctx, b, &r)
			})
	}
	s, err := a.Auth.OpenStream(c, admitted.owner, RowFormats[r.Format])
	if err != nil {
		return err
	}
	a.StreamRows(s, &r, func() ([]string, bool) {
		again := RowRequest{Organisation: r.Organisation}
		reader, err := a.narrowToReader(c, &again)
		return again.Of, err == nil && reader == admitted
	})
	return nil
}

// rowReader says in which capacity somebody reads the access log.
type rowReader struct {
	owner      string // the organisation, or else the issuer, whose rows they read
	issuerOnly bool   // they read only the rows about the issuer of their API key
}

// narrowToReader finds out who sends a request, and narrows it to the rows that they may read.
func (a *API) narrowToReader(c *gin.Context, r *RowRequest) (rowReader, error) {
	if r.Organisation != "" && a.Auth.HasSession(c) {
		s, err := a.Auth.Session(c)
		if err != nil {
			return rowReader{}, err
		}
		if err := a.Organisations.RowsForMember(&r.Query, s, r.Organisation); err != nil {
			return rowReader{}, err
		}
		return rowReader{owner: r.Organisation}, a.Auth.LogReading(c, r.Organisation)
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeAudit)
	if p, ok := errors.AsType[*wire.Problem](err); ok && p.Status == http.StatusUnauthorized && a.Auth.HasSession(c) {
		err = wire.Refuse(p.Status, "add ?organisation=ID (GET /orgs has yours), or send an API key", "%s", p.Message)
	}
	if err != nil {
		return rowReader{}, err
	}
	reader := rowReader{owner: caller.Payer, issuerOnly: caller.IssuerOnly}
	return reader, a.Organisations.RowsForKey(&r.Query, &caller, r.Organisation)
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
