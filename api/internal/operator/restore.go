package operator

import (
	"net/http"

	"mirnode/client"
)

// acknowledgeRestore is POST /admin/restore/acknowledge.
func (a *API) acknowledgeRestore(r *http.Request) (any, error) {
	open, err := a.AcknowledgeRestore(r.Context())
	return client.Acknowledgement{Acknowledged: open}, err
}
