package api

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"mirnode/client"
)

// Metrics returns a handler of GET /metrics alone, for who has the bearer token.
func (a *API) Metrics(token string) http.Handler {
	mux, want := http.NewServeMux(), sha256.Sum256([]byte("Bearer "+token))
	mux.Handle("GET /metrics", promhttp.HandlerFor(a.metrics.registry, promhttp.HandlerOpts{}))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := sha256.Sum256([]byte(r.Header.Get("Authorization"))); subtle.ConstantTimeCompare(got[:],
			want[:]) != 1 {
			w.Header().Set("WWW-Authenticate", "Bearer")
			http.Error(w, "send the token of metrics.token_file as Authorization: Bearer", http.StatusUnauthorized)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

func (a *API) machine() (m client.Machine) {
	if a.Machine != nil {
		m = a.Machine()
	}
	return m
}

// machineMetrics are the gauges that `mir status` has too.
func (a *API) machineMetrics() []prometheus.Collector {
	gauge := func(name, help string, value func() float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value)
	}
	all := []prometheus.Collector{
		gauge("mir_ready", "1 while /readyz answers 200.", func() float64 {
			return map[bool]float64{true: 1}[a.checks.run(context.Background()).Ready]
		}),
		gauge("mir_disk_free_bytes", "Free on the disk of data_dir.",
			func() float64 { return float64(a.machine().DiskFree) }),
		gauge("mir_disk_bytes", "The size of that disk.", func() float64 { return float64(a.machine().DiskBytes) }),
		gauge("mir_certificate_end_timestamp_seconds", "When tls.cert ends; 0 without one.",
			func() float64 { return float64(max(0, a.machine().CertificateEnds.Unix())) }),
	}
	if a.machine().Database {
		return append(all, gauge("mir_leader", "1 in the process that leads a node on a database.",
			func() float64 { return boolValue(a.machine().Leads) }))
	}
	return append(all, gauge("mir_backup_timestamp_seconds", "When the last backup was made; 0 for never.",
		func() float64 { return float64(max(0, a.machine().LastBackup.Unix())) }))
}

// adminBackup is GET /admin/backup. The node's key goes over a Unix socket alone: every user of a machine can reach
// its loopback addresses.
func (a *API) adminBackup(w http.ResponseWriter, r *http.Request) {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	w.Header().Set("Content-Type", "application/zstd")
	out := &patientWriter{w: w}
	err := a.Backup(r.Context(), out, local != nil && local.Network() == "unix")
	switch {
	case err == nil:
		a.logOperator(r, http.StatusOK)
	case !out.begun:
		a.operatorFail(w, r, refuse(http.StatusInternalServerError, "`mir status` may say more", "no backup: %v", err))
	default:
		a.Logger.Error("a backup was cut off", "error", err)
		panic(http.ErrAbortHandler) // the client must not take it for all
	}
}

// patientWriter gives each write a minute, however long all of them take.
type patientWriter struct {
	w     http.ResponseWriter
	begun bool
}

func (p *patientWriter) Write(b []byte) (int, error) {
	p.begun = true
	_ = http.NewResponseController(p.w).SetWriteDeadline(time.Now().Add(time.Minute)) // else the server's counts
	return p.w.Write(b)
}
