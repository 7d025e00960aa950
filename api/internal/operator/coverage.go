package operator

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"

	"mirnode/api/internal/statusapi"
	"mirnode/client"
)

// coverageMetrics are the gauges of the member "coverage". They are 0 on a node without a domain.
func (a *API) coverageMetrics() []prometheus.Collector {
	gauge := func(name, help string, value func(*client.Coverage) float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 {
			return value(cmp.Or(a.Coverage.Now().Summary(), &client.Coverage{State: client.CoverageCurrent}))
		})
	}
	return []prometheus.Collector{
		gauge("mir_coverage_incomplete", "1 while answers say that they are stale or partial.",
			func(c *client.Coverage) float64 { return boolValue(c.Incomplete()) }),
		gauge("mir_coverage_out_of_date", "1 while this node is itself cut off or lacks records.",
			func(c *client.Coverage) float64 { return boolValue(c.OutOfDate()) }),
		gauge("mir_coverage_silent_nodes", "Nodes of which there is no recent news, apart from strangers.",
			func(c *client.Coverage) float64 { return float64(cmp.Or(c.Silent, &client.Silence{}).Nodes) }),
		gauge("mir_coverage_lag_seconds", "The time since all logs that count were known to be current.",
			func(c *client.Coverage) float64 {
				if c.CurrentAsOf.IsZero() {
					return 0
				}
				return max(0, a.Now().Sub(c.CurrentAsOf).Seconds())
			}),
		gauge("mir_coverage_set_aside_logs", "Stale or missing logs that do not count towards coverage.",
			func(c *client.Coverage) float64 { return float64(c.SetAside) }),
		healthMetric{a, prometheus.NewDesc("mir_log_health", "1 for each log, with its health and the cause.",
			[]string{"origin", "health", "cause"}, nil)},
	}
}

// healthMetric has one series for each log.
type healthMetric struct {
	api         *API
	description *prometheus.Desc
}

// Describe implements prometheus.Collector.
func (m healthMetric) Describe(descriptions chan<- *prometheus.Desc) { descriptions <- m.description }

// Collect implements prometheus.Collector.
func (m healthMetric) Collect(values chan<- prometheus.Metric) {
	details := m.api.Coverage.Now().Details(m.api.Now())
	if details == nil {
		return
	}
	for _, log := range details.Logs[:min(len(details.Logs), statusapi.MaxLogSeries)] {
		values <- prometheus.MustNewConstMetric(m.description, prometheus.GaugeValue, 1,
			cmp.Or(log.Origin, log.Domain), log.Health, log.Cause)
	}
}
