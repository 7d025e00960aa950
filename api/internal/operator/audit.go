package operator

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"

	"mirnode/api/internal/auditapi"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/audit"
)

// adminAuditEvents is GET /admin/audit/events: everybody's rows.
func (a *API) adminAuditEvents(w http.ResponseWriter, request *http.Request) {
	r, err := auditapi.ReadRowRequest(request.URL.RawQuery)
	r.All = r.Organisation == ""
	r.Of = a.ownersIn(r.Organisation)
	if a.Audit == nil {
		err = refusal.ErrNoAccessLog
	}
	if err == nil && r.Format != "json" {
		var s *wire.Stream
		if s, err = a.Wire.OpenStream(w, request, "", auditapi.RowFormats[r.Format]); err == nil {
			a.logOperator(request, http.StatusOK)
			a.Rows.StreamRows(s, &r, func() ([]string, bool) { return a.ownersIn(r.Organisation), true })
			return
		}
	}
	a.operatorHandle(func(*http.Request) (any, error) {
		if err != nil {
			return nil, err
		}
		page, err := a.Rows.AppendRowPage(request.Context(), nil, &r)
		return json.RawMessage(page), err
	})(w, request)
}

// ownersIn returns whose rows belong to an organisation at present, and nil for "".
func (a *API) ownersIn(organisation string) []string {
	var q audit.Query
	if organisation != "" {
		a.Organisations.RowsOf(&q, organisation)
	}
	return q.Of
}

// adminAuditRoot is POST /admin/audit/root.
func (a *API) adminAuditRoot(r *http.Request) (any, error) {
	if a.Audit == nil {
		return nil, refusal.ErrNoAccessLog
	}
	root, err := a.Audit.Publish(r.Context())
	if errors.Is(err, audit.ErrNoRoot) {
		return nil, wire.BadRequest("a node needs a domain for a log of its own", "%v", err)
	}
	return client.AuditRoot{
		Root: hex.EncodeToString(root.Root[:]), Origin: root.Origin, Entry: root.Index, LoggedAt: root.IngestedAt,
	}, err
}
