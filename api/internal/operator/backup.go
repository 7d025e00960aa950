package operator

import (
	"net/http"
	"time"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/progress"
)

// adminBackup is GET /admin/backup. The node's key goes over a Unix socket alone: every user of a machine can reach
// its loopback addresses.
func (a *API) adminBackup(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/zstd")
	ctx, stopReports := progress.Report(w, r) // checking and packing the data can take hours
	defer stopReports()
	out := &patientWriter{w: w, begin: stopReports}
	err := a.Backup(ctx, out, listenerOf(r) == unixSocket)
	stopReports()
	switch {
	case err == nil:
		a.logOperator(r, http.StatusOK)
	case !out.begun:
		a.operatorFail(w, r, wire.Refuse(http.StatusInternalServerError, "`mir status` may say more",
			"the backup failed: %v",
			err))
	default:
		a.Logger.Error("a backup was interrupted", "error", err)
		panic(http.ErrAbortHandler) // the client must not take it for all
	}
}

// adminBackupSecrets is GET /admin/backup/secrets. The caller cannot choose who can decrypt the answer.
func (a *API) adminBackupSecrets(w http.ResponseWriter, r *http.Request) {
	sealed, err := a.BackupSecrets()
	takesPart := sealed != nil && r.URL.Query().Get("partial") == "true"
	if err != nil && !takesPart {
		a.operatorFail(w, r, wire.Refuse(http.StatusConflict, "`mir status` may say more", "%v", err))
		return
	}
	a.logOperator(r, http.StatusOK)
	w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = w.Write(sealed) // the client notices a short answer
}

// patientWriter gives each write a minute, however long all of them take.
type patientWriter struct {
	w     http.ResponseWriter
	begin func() // is called before the first write
	begun bool
}

func (p *patientWriter) Write(b []byte) (int, error) {
	if !p.begun {
		p.begin()
		p.begun = true
	}
	_ = http.NewResponseController(p.w).SetWriteDeadline(time.Now().Add(time.Minute)) // else the server's counts
	return p.w.Write(b)
}
