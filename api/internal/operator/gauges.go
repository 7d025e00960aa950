package operator

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"mirnode/api/internal/statusapi"
	"mirnode/client"
)

// registerGauges adds what is read from the node when Prometheus asks.
func (a *API) registerGauges() {
	registry := a.Metrics.Registry
	to := promauto.With(registry)
	registry.MustRegister(a.machineMetrics()...)
	registry.MustRegister(newBudgetMetrics(a), newProblemMetric(a), newWebhookMetric(a.Feed))
	registry.MustRegister(collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), newLogMetrics(a), newMailMetrics(a))

	gauge := func(name, help string, value func() float64) {
		to.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value)
	}
	count := func(name, help string, value func() int64) {
		to.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help}, func() float64 { return float64(value()) })
	}
	gauge("mir_store_claims", "Claims held.", func() float64 { return float64(a.Store.Stats().Claims) })
	gauge("mir_store_erased", "Claims erased.", func() float64 { return float64(a.Store.Stats().Erased) })
	gauge("mir_store_read_only", "1 while the store accepts no claims.",
		func() float64 { return boolValue(a.Status.StoreFault() != nil) })
	count("mir_store_damage_total", "Requests that found damage in the store's files.", a.Wire.Damage.Reports)
	gauge("mir_store_damaged_records", "Damaged records that have not been repaired yet.",
		func() float64 { return float64(a.Store.Stats().Damaged) })
	gauge("mir_store_log_bytes", "Bytes of the log in use.",
		func() float64 { return float64(a.Store.Stats().LogBytes) })
	gauge("mir_store_index_bytes", "Bytes of the index in use.",
		func() float64 { return float64(a.Store.Stats().IndexBytes) })
	gauge("mir_store_queue", "Submissions waiting to be written.",
		func() float64 { return float64(a.Store.Stats().QueueLength) })
	count("mir_key_lookups_total", "Domains asked for their keys.", func() int64 { return a.Keys.Stats().Lookups })
	count("mir_key_cache_hits_total", "Keys found in the cache.", func() int64 { return a.Keys.Stats().Hits })
	count("mir_key_busy_total", "Look-ups refused because too many were in progress.",
		func() int64 { return a.Keys.Stats().BusyRefusals })
	gauge("mir_key_cached_domains", "Domains whose keys are in the cache.",
		func() float64 { return float64(a.Keys.Stats().CachedDomains) })
	gauge("mir_start_time_seconds", "When the node started, in Unix time.",
		func() float64 { return float64(a.Started.Unix()) })
}

func (a *API) metricsHandler() http.Handler {
	return promhttp.HandlerFor(a.Metrics.Registry, promhttp.HandlerOpts{})
}

func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// logMetrics collects the metrics of the logs that the node holds. It is safe for concurrent use.
type logMetrics struct {
	api                                                *API
	entries, signed, unprocessed, quarantined, missing *prometheus.Desc
	refused, frozen, lag, lagSeconds, failures, logs   *prometheus.Desc
	forks                                              *prometheus.Desc
}

func newLogMetrics(a *API) *logMetrics {
	perLog := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, []string{"origin"}, nil)
	}
	perPeer := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, []string{"peer"}, nil)
	}
	return &logMetrics{
		api:     a,
		entries: perLog("mir_log_entries", "Entries of a log that this node holds, including its own log."),
		signed:  perLog("mir_log_checkpoint_entries", "Entries of the newest checkpoint whose entries are all held."),
		unprocessed: perLog("mir_log_unsettled_entries", "Entries held whose records have not been fetched and "+
			"verified yet."),
		quarantined: perLog("mir_log_quarantined_records", "Records in quarantine: their key cannot be found now."),
		missing:     perLog("mir_log_missing_records", "Records that no peer has sent so far."),
		refused:     perLog("mir_log_refused_records", "Records that were found to be wrong."),
		frozen:      perLog("mir_log_frozen", "1 for a log that is frozen."),
		lag: perPeer("mir_peer_lag_entries",
			"Entries of a peer's newest known checkpoint that are not held yet."),
		lagSeconds: perPeer("mir_peer_lag_seconds",
			"The time since the mirror of a peer's log was last known to be complete."),
		failures: perPeer("mir_peer_failures", "Failures to reach a peer since it last answered."),
		logs:     prometheus.NewDesc("mir_logs", "Logs held, the node's own included.", nil, nil),
		forks:    prometheus.NewDesc("mir_log_forks", "Logs with a proof that they showed two histories.", nil, nil),
	}
}

// Describe implements prometheus.Collector.
func (m *logMetrics) Describe(descriptions chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{m.entries, m.signed, m.unprocessed, m.quarantined, m.missing, m.refused,
		m.frozen, m.lag, m.lagSeconds, m.failures, m.logs, m.forks} {
		descriptions <- d
	}
}

// Collect implements prometheus.Collector.
func (m *logMetrics) Collect(values chan<- prometheus.Metric) {
	send := func(d *prometheus.Desc, value float64, labels ...string) {
		values <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	logs, _ := m.api.Store.LogStatuses(0, statusapi.MaxLogSeries)
	send(m.logs, float64(len(logs)))
	send(m.forks, m.api.forks.Get(m.api.forkCount))
	for _, h := range logs {
		send(m.entries, float64(h.Size), h.Origin)
		send(m.signed, float64(h.Checkpoint.Size), h.Origin)
		send(m.quarantined, float64(h.Quarantined), h.Origin)
		send(m.missing, float64(h.Missing), h.Origin)
		send(m.refused, float64(h.Refused), h.Origin)
		send(m.frozen, boolValue(h.Frozen), h.Origin)
		if !h.Own {
			send(m.unprocessed, float64(h.Size-min(h.Processed, h.Size)), h.Origin)
		}
	}
	for _, p := range m.api.Peers.List() {
		if p.Domain == "" || !p.Admitted {
			continue
		}
		send(m.lag, float64(p.LagEntries), p.Domain)
		send(m.lagSeconds, p.LagSeconds, p.Domain)
		send(m.failures, float64(p.Failures), p.Domain)
	}
}

// forkCount returns the number of logs with a proof that they forked.
func (a *API) forkCount() float64 {
	forks, err := a.Store.Forks(context.Background())
	if err != nil {
		return 0
	}
	caught := make(map[string]bool)
	for _, f := range forks {
		caught[f.Proof.Origin] = true
	}
	return float64(len(caught))
}

// MetricsFor returns a handler of GET /metrics alone, for who has the bearer token.
func (a *API) MetricsFor(token string) http.Handler {
	mux, want := http.NewServeMux(), sha256.Sum256([]byte("Bearer "+token))
	mux.Handle("GET /metrics", a.metricsHandler())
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

// machineMetrics are the gauges that `mir status` has too.
func (a *API) machineMetrics() []prometheus.Collector {
	gauge := func(name, help string, value func() float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value)
	}
	all := []prometheus.Collector{
		gauge("mir_ready", "1 while /readyz answers 200.", func() float64 {
			return map[bool]float64{true: 1}[a.Status.Readiness(context.Background()).Ready]
		}),
		gauge("mir_disk_free_bytes", "Free space on the disk of data_dir.",
			func() float64 { return float64(a.machine().DiskFree) }),
		gauge("mir_disk_bytes", "The size of the disk of data_dir.",
			func() float64 { return float64(a.machine().DiskBytes) }),
		gauge("mir_certificate_start_timestamp_seconds", "When the certificate became valid; 0 if there is none.",
			func() float64 { return float64(max(0, a.machine().CertificateStarts.Unix())) }),
		gauge("mir_certificate_end_timestamp_seconds", "When tls.cert expires; 0 if there is no certificate.",
			func() float64 { return float64(max(0, a.machine().CertificateEnds.Unix())) }),
		gauge("mir_revocations_file_failing", "1 while the file of revocations cannot be read or written.",
			func() float64 { return boolValue(a.machine().RevocationsError != "") }),
		gauge("mir_restore_unreviewed", "1 from a restore until the operator acknowledges it.",
			func() float64 { return boolValue(a.machine().Restore != nil) }),
		gauge("mir_unpublished_records", "Records in the node's own log that its peers were asked about in vain.",
			a.unpublishedRecords),
		gauge("mir_domains_waiting", "Issuers' domains that await their first check.",
			func() float64 { return float64(a.machine().WaitingDomains) }),
		gauge("mir_domains_waiting_seconds", "About how long the last of those domains has to wait.",
			func() float64 { return float64(a.machine().WaitingSeconds) }),
		gauge("mir_witnesses_failing", "Independent witnesses that did not cosign when they were last asked.",
			a.countWitnesses(func(w client.WitnessStatus) bool { return w.Error != "" })),
		gauge("mir_witness_alarms", "Independent witnesses that contradict the node's log.",
			a.countWitnesses(func(w client.WitnessStatus) bool { return w.Alarm != "" })),
	}
	all = append(all, a.coverageMetrics()...)
	if a.machine().Database {
		all = append(all, gauge("mir_leader", "1 in the process that leads a node on a database.",
			func() float64 { return boolValue(a.machine().Leads) }))
	}
	scrub := func() *client.Scrub { return cmp.Or(a.machine().Scrub, &client.Scrub{}) }
	all = append(all,
		gauge("mir_scrub_timestamp_seconds", "When all data was last read; 0 if not since the start.",
			func() float64 { return float64(max(0, scrub().Time.Unix())) }),
		gauge("mir_scrub_damage", "1 if the last read of all data found damage.",
			func() float64 { return boolValue(len(scrub().Damage) > 0) }))
	return append(all, gauge("mir_backup_timestamp_seconds", "When the last backup was made; 0 for never.",
		func() float64 { return float64(max(0, a.machine().LastBackup.Unix())) }))
}

func (a *API) countWitnesses(counts func(client.WitnessStatus) bool) func() float64 {
	return func() (count float64) {
		for _, w := range a.machine().Witnesses {
			count += boolValue(counts(w))
		}
		return count
	}
}

// mailMetrics collects the metrics of mail. They are 0 on a node without accounts.
type mailMetrics struct {
	api                                     *API
	sent, failed, dropped, waiting, failing *prometheus.Desc
}

func newMailMetrics(a *API) *mailMetrics {
	describe := func(name, help string) *prometheus.Desc { return prometheus.NewDesc(name, help, nil, nil) }
	return &mailMetrics{
		api:  a,
		sent: describe("mir_mail_sent_total", "Emails that the mail server accepted."),
		failed: describe("mir_mail_failures_total",
			"Failed attempts to send an email, including those that were retried."),
		dropped: describe("mir_mail_dropped_total", "Emails that were dropped because they could not be sent."),
		waiting: describe("mir_mail_waiting", "Alerts in the outbox, and other emails waiting for a retry."),
		failing: describe("mir_mail_failing", "1 from a failure of the mail server until it accepts an email again."),
	}
}

// Describe implements prometheus.Collector.
func (m *mailMetrics) Describe(descriptions chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{m.sent, m.failed, m.dropped, m.waiting, m.failing} {
		descriptions <- d
	}
}

// Collect implements prometheus.Collector.
func (m *mailMetrics) Collect(values chan<- prometheus.Metric) {
	s := cmp.Or(m.api.mailStatus(), &client.MailStatus{})
	values <- prometheus.MustNewConstMetric(m.sent, prometheus.CounterValue, float64(s.Sent))
	values <- prometheus.MustNewConstMetric(m.failed, prometheus.CounterValue, float64(s.Failed))
	values <- prometheus.MustNewConstMetric(m.dropped, prometheus.CounterValue, float64(s.Dropped))
	values <- prometheus.MustNewConstMetric(m.waiting, prometheus.GaugeValue, float64(s.Waiting))
	values <- prometheus.MustNewConstMetric(m.failing, prometheus.GaugeValue, boolValue(s.Error != ""))
}

func (a *API) unpublishedRecords() float64 {
	p := a.machine().Publication
	if p == nil || p.State != client.PublicationFailed {
		return 0
	}
	return float64(p.Size - p.PublishedSize)
}
