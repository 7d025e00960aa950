package operator

import (
	"errors"
	"net/http"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/logs/sole"
)

// acknowledgeRestore is POST /admin/restore/acknowledge.
func (a *API) acknowledgeRestore(r *http.Request) (any, error) {
	open, err := a.AcknowledgeRestore(r.Context())
	return client.Acknowledgement{Acknowledged: open}, err
}

// takeOver is POST /admin/restore/take-over.
func (a *API) takeOver(r *http.Request) (any, error) {
	waited, err := a.Guard.TakeOver(r.Context())
	if errors.Is(err, sole.ErrOriginalAnswers) {
		return nil, wire.Refuse(http.StatusConflict, "stop that process permanently, and try again", "%v", err)
	}
	if err != nil && !a.Guard.Waiting() {
		return nil, wire.Refuse(http.StatusConflict, "restore the backup again, and start it without --inspect",
			"%v", err)
	}
	return client.Acknowledgement{Acknowledged: waited}, err
}
