package operator

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"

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
		gauge("mir_coverage_lag_seconds", "The time since all logs that count were known to be current.",
			func(c *client.Coverage) float64 {
				if c.CurrentAsOf.IsZero() {
					return 0
				}
				return max(0, a.Now().Sub(c.CurrentAsOf).Seconds())
			}),
		gauge("mir_coverage_set_aside_logs", "Stale or missing logs that do not count towards coverage.",
			func(c *client.Coverage) float64 { return float64(c.SetAside) }),
	}
}
