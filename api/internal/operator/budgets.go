package operator

import (
	"math"

	"github.com/prometheus/client_golang/prometheus"

	"mirnode/client"
)

// budgetMetrics collects the metrics of the storage budgets. It is safe for concurrent use.
type budgetMetrics struct {
	api                                         *API
	stored, limit, refused, postponed, daysLeft *prometheus.Desc
}

func newBudgetMetrics(a *API) *budgetMetrics {
	describe := func(name, help string) *prometheus.Desc { return prometheus.NewDesc(name, help, nil, nil) }
	return &budgetMetrics{
		api:    a,
		stored: describe("mir_budget_strangers_bytes", "Bytes that strangers have stored since midnight UTC."),
		limit: describe("mir_budget_strangers_limit_bytes",
			"The daily limit on bytes that strangers can store; 0 for no limit."),
		refused:   describe("mir_budget_refusals_total", "Records refused or postponed for lack of space."),
		postponed: describe("mir_budget_postponed_records", "Mirrored records that are waiting for a storage budget."),
		daysLeft: describe("mir_disk_days_left",
			"Days until only the disk's reserve is free, at the last day's rate of growth; +Inf if that is "+
				"not in sight."),
	}
}

// Describe implements prometheus.Collector.
func (m *budgetMetrics) Describe(descriptions chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{m.stored, m.limit, m.refused, m.postponed, m.daysLeft} {
		descriptions <- d
	}
}

// Collect implements prometheus.Collector.
func (m *budgetMetrics) Collect(values chan<- prometheus.Metric) {
	b, days := m.api.machine().Budgets, math.Inf(1)
	if b == nil {
		b = &client.StorageBudgets{}
	}
	if b.DaysLeft != nil {
		days = *b.DaysLeft
	}
	values <- prometheus.MustNewConstMetric(m.stored, prometheus.GaugeValue, float64(b.StrangersBytes))
	values <- prometheus.MustNewConstMetric(m.limit, prometheus.GaugeValue, float64(b.StrangersLimit))
	values <- prometheus.MustNewConstMetric(m.refused, prometheus.CounterValue, float64(b.Refused))
	values <- prometheus.MustNewConstMetric(m.postponed, prometheus.GaugeValue, float64(b.Postponed))
	values <- prometheus.MustNewConstMetric(m.daysLeft, prometheus.GaugeValue, days)
}
