package api

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// metrics has what Prometheus reads on the operator's listener. It is safe for concurrent use.
type metrics struct {
	registry  *prometheus.Registry
	requests  *prometheus.CounterVec
	durations *prometheus.HistogramVec
	inFlight  prometheus.Gauge
	refused   *prometheus.CounterVec
	verdicts  *prometheus.CounterVec
	kept      *prometheus.CounterVec
	served    prometheus.Counter
	hints     prometheus.Counter
	cosigned  prometheus.Counter
	written   *prometheus.CounterVec
	lookups   lookupMetrics
	series    sync.Map // of seriesKey to series, to find counters without an allocation
}

// seriesKey identifies the counters of one kind of answer. Its fields have few possible values, so
// that clients cannot create series.
type seriesKey struct {
	method, route string
	status        int
}

type series struct {
	count    prometheus.Counter
	duration prometheus.Observer
}

func newMetrics(a *API) *metrics {
	m := &metrics{registry: prometheus.NewRegistry()}
	to := promauto.With(m.registry)
	counters := func(name, help string, labels ...string) *prometheus.CounterVec {
		return to.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	counter := func(name, help string) prometheus.Counter {
		return to.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	m.requests = counters("mir_http_requests_total", "Requests answered, by method, route and status.",
		"method", "route", "status")
	m.durations = to.NewHistogramVec(prometheus.HistogramOpts{
		Name: "mir_http_request_duration_seconds", Help: "Time from a request's header to its answer.",
		Buckets: prometheus.ExponentialBuckets(0.00025, 4, 10),
	}, []string{"route"})
	m.inFlight = to.NewGauge(prometheus.GaugeOpts{Name: "mir_http_requests_in_flight", Help: "Requests under way."})
	m.refused = counters("mir_limited_total",
		"Requests and batch items refused because a budget was used up, by budget.", "budget")
	m.verdicts = counters("mir_verdicts_total",
		"Verdicts given, by result: ACCEPT, a code of the protocol, or none when no verdict could be given.", "result")
	m.kept = counters("mir_claims_submitted_total",
		"Claims stored (new) and claims that were stored before (duplicate).", "outcome")
	m.served = counter("mir_peer_bytes_served_total",
		"Bytes of tiles, entries and records answered, before compression.")
	m.hints = counter("mir_hints_received_total", "Hints received over HTTP.")
	m.cosigned = counter("mir_cosigned_total", "Checkpoints of other logs that were cosigned on request.")
	m.written = counters("mir_assertions_written_total", "Writes of issuers by outcome: created, superseded, revoked, "+
		"edited; duplicate for what was written before.", "outcome")
	m.lookups = newLookupMetrics(counters("mir_assertion_lookups_total",
		"Look-ups of files, by what was found: none, found, conflict; batch for many at once.", "result"))
	m.registry.MustRegister(a.machineMetrics()...)
	m.registry.MustRegister(collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), newLogMetrics(a), newMailMetrics(a))

	gauge := func(name, help string, value func() float64) {
		to.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value)
	}
	count := func(name, help string, value func() int64) {
		to.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help}, func() float64 { return float64(value()) })
	}
	gauge("mir_store_claims", "Claims held.", func() float64 { return float64(a.Store.Stats().Claims) })
	gauge("mir_store_erased", "Claims erased.", func() float64 { return float64(a.Store.Stats().Erased) })
	gauge("mir_store_read_only", "1 while the store takes no claims.",
		func() float64 { return boolValue(a.storeFault() != nil) })
	count("mir_store_damage_total", "Requests that found damage in the store's files.", a.damage.reports.Load)
	gauge("mir_store_damaged_records", "Damaged records that are not repaired yet.",
		func() float64 { return float64(a.Store.Stats().Damaged) })
	gauge("mir_store_log_bytes", "Bytes of the log in use.",
		func() float64 { return float64(a.Store.Stats().LogBytes) })
	gauge("mir_store_index_bytes", "Bytes of the index in use.",
		func() float64 { return float64(a.Store.Stats().IndexBytes) })
	gauge("mir_store_queue", "Submissions that wait to be written.",
		func() float64 { return float64(a.Store.Stats().QueueLength) })
	count("mir_key_lookups_total", "Domains asked for their keys.", func() int64 { return a.Keys.Stats().Lookups })
	count("mir_key_cache_hits_total", "Keys found in the cache.", func() int64 { return a.Keys.Stats().Hits })
	count("mir_key_busy_total", "Look-ups refused because too many were under way.",
		func() int64 { return a.Keys.Stats().BusyRefusals })
	gauge("mir_key_cached_domains", "Domains whose keys are in the cache.",
		func() float64 { return float64(a.Keys.Stats().CachedDomains) })
	gauge("mir_start_time_seconds", "When the node started, in Unix time.",
		func() float64 { return float64(a.started.Unix()) })
	return m
}

func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// answered counts a finished request.
func (m *metrics) answered(c *gin.Context, took time.Duration) {
	m.inFlight.Dec()
	s := m.of(seriesKey{methodLabel(c.Request.Method), routeLabel(c), c.Writer.Status()})
	s.count.Inc()
	s.duration.Observe(took.Seconds())
}

func (m *metrics) of(key seriesKey) series {
	if known, ok := m.series.Load(key); ok {
		return known.(series)
	}
	s := series{m.requests.WithLabelValues(key.method, key.route, strconv.Itoa(key.status)),
		m.durations.WithLabelValues(key.route)}
	m.series.Store(key, s)
	return s
}

// verdict counts a verdict: ACCEPT, a code of the protocol, or "none" if there was no verdict.
func (m *metrics) verdict(result string) { m.verdicts.WithLabelValues(result).Inc() }

// submitted counts an answer to a submission.
func (m *metrics) submitted(status int) {
	if status == http.StatusCreated {
		m.kept.WithLabelValues("new").Inc()
	} else {
		m.kept.WithLabelValues("duplicate").Inc()
	}
}

// maxLogSeries bounds the logs with series of their own. A node holds few more logs than it has
// peers.
const maxLogSeries = 1024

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
		entries: perLog("mir_log_entries", "Entries held of a log, the node's own included."),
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
			"For how long the mirror of a peer has been behind; 0 while it is not."),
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
	logs, _ := m.api.Store.LogStatuses(0, maxLogSeries)
	send(m.logs, float64(len(logs)))
	send(m.forks, m.api.forkCount())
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
	for _, p := range m.api.peerList.now() {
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
