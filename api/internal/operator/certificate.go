package operator

import (
	"net/http"

	"mirnode/api/internal/wire"
)

// retryCertificate is POST /admin/certificate/retry.
func (a *API) retryCertificate(r *http.Request) (any, error) {
	if err := a.RetryCertificate(r.Context()); err != nil {
		return nil, wire.Refuse(http.StatusConflict, "`mir status` shows the state of the certificate", "%v", err)
	}
	return struct{}{}, nil
}
