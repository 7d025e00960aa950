// Package metrics has the counters that requests increase. The gauges, which are read from the node
// when Prometheus asks, are in package operator, which serves both.
package metrics

import (
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Counters are those of one node. They are safe for concurrent use.
type Counters struct {
	Registry *prometheus.Registry

	InFlight prometheus.Gauge       // requests under way; [Counters.Answered] decreases it
	Refused  *prometheus.CounterVec // by the name of the budget that was used up
	Written  *prometheus.CounterVec // writes of assertions, by outcome
	Failures prometheus.Counter     // answers with a 5xx for which the node is responsible
	Served   prometheus.Counter     // bytes of tiles, entries and records
	Hints    prometheus.Counter
	Cosigned prometheus.Counter
	Lookups  Lookups
	Events   Events

	requests  *prometheus.CounterVec
	durations *prometheus.HistogramVec
	verdicts  *prometheus.CounterVec
	kept      *prometheus.CounterVec
	series    sync.Map // of seriesKey to series, to find counters without an allocation
}

// Lookups count look-ups of files by their result. The counters are found once, because finding one
// takes longer than a look-up.
type Lookups struct{ None, Found, Conflict, Batch prometheus.Counter }

// Events count the events of partners by their outcome. A request that is refused as a whole counts once.
type Events struct {
	New, Duplicate, Erased prometheus.Counter
	Limited                prometheus.Counter // a budget is used up
	Refused                prometheus.Counter // the sender has to correct something
	Waiting                prometheus.Counter // the sender can repeat it once its own side has acted
	Failed                 prometheus.Counter // the node is at fault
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

// New returns counters at zero, in a registry of their own.
func New() *Counters {
	m := &Counters{Registry: prometheus.NewRegistry()}
	to := promauto.With(m.Registry)
	counters := func(name, help string, labels ...string) *prometheus.CounterVec {
		return to.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	counter := func(name, help string) prometheus.Counter {
		return to.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	m.requests = counters("mir_http_requests_total", "Requests answered, by method, route and status.",
		"method", "route", "status")
	m.durations = to.NewHistogramVec(prometheus.HistogramOpts{
		Name: "mir_http_request_duration_seconds", Help: "Time from receiving a request's header to answering it.",
		Buckets: prometheus.ExponentialBuckets(0.00025, 4, 10),
	}, []string{"route"})
	m.Failures = counter("mir_http_failures_total", "Requests that got a 5xx for which the node is responsible. "+
		"It leaves out a shop's own problems, domains that do not answer, clients that have left, and /readyz.")
	m.InFlight = to.NewGauge(prometheus.GaugeOpts{Name: "mir_http_requests_in_flight", Help: "Requests in progress."})
	m.Refused = counters("mir_limited_total",
		"Requests and batch items refused because a budget was used up, by budget.", "budget")
	m.verdicts = counters("mir_verdicts_total",
		"Verdicts given, by result: ACCEPT, a code of the protocol, or none when no verdict could be given.", "result")
	m.kept = counters("mir_claims_submitted_total",
		"Claims stored (new) and claims that were stored before (duplicate).", "outcome")
	m.Served = counter("mir_peer_bytes_served_total",
		"Bytes of tiles, entries and records served, before compression.")
	m.Hints = counter("mir_hints_received_total", "Hints received over HTTP.")
	m.Cosigned = counter("mir_cosigned_total", "Checkpoints of other logs that were cosigned on request.")
	m.Written = counters("mir_assertions_written_total", "Writes by issuers, by outcome: created, superseded, "+
		"revoked, edited, or duplicate for a repeated write.", "outcome")
	lookups := counters("mir_assertion_lookups_total",
		"Look-ups of files, by what was found: none, found, conflict; batch for many at once.", "result")
	m.Lookups = Lookups{
		None: lookups.WithLabelValues("none"), Found: lookups.WithLabelValues("found"),
		Conflict: lookups.WithLabelValues("conflict"), Batch: lookups.WithLabelValues("batch"),
	}
	events := counters("mir_events_total", "Events sent by shops, by outcome: new, duplicate, erased, limited "+
		"(429), refused (any other 4xx), waiting (a 503 that the shop has to cure) or failed (any other 5xx). "+
		"A request that is refused as a whole counts once.", "outcome").WithLabelValues
	m.Events = Events{
		New: events("new"), Duplicate: events("duplicate"), Erased: events("erased"), Limited: events("limited"),
		Refused: events("refused"), Waiting: events("waiting"), Failed: events("failed"),
	}
	return m
}

// Answered counts a finished request. Clients must not be able to invent the method or the route.
func (m *Counters) Answered(method, route string, status int, took time.Duration) {
	m.InFlight.Dec()
	s := m.of(seriesKey{method, route, status})
	s.count.Inc()
	s.duration.Observe(took.Seconds())
}

func (m *Counters) of(key seriesKey) series {
	if known, ok := m.series.Load(key); ok {
		return known.(series)
	}
	s := series{m.requests.WithLabelValues(key.method, key.route, strconv.Itoa(key.status)),
		m.durations.WithLabelValues(key.route)}
	m.series.Store(key, s)
	return s
}

// Verdict counts a verdict: ACCEPT, a code of the protocol, or "none" if there was no verdict.
func (m *Counters) Verdict(result string) { m.verdicts.WithLabelValues(result).Inc() }

// Submitted counts an answer to a submission.
func (m *Counters) Submitted(status int) {
	if status == http.StatusCreated {
		m.kept.WithLabelValues("new").Inc()
	} else {
		m.kept.WithLabelValues("duplicate").Inc()
	}
}
