package operator

import (
	"context"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"mirnode/client"
	"mirnode/internal/serving/rules/problems"
)

// WatchProblems looks for the node's problems until ctx ends, and logs when each begins and ends.
func (a *API) WatchProblems(ctx context.Context, log *problems.Log) {
	a.watch.Run(ctx, log, func(ctx context.Context) {
		a.Status.CostlyChecks(ctx) // unlike those in describe, these end as soon as the node stops
		if ctx.Err() == nil {
			a.describe(ctx)
		}
	})
}

// problemMetric has one series for each name of a problem.
type problemMetric struct {
	api         *API
	description *prometheus.Desc
}

func newProblemMetric(a *API) problemMetric {
	return problemMetric{a, prometheus.NewDesc("mir_problem",
		"1 while the node has the problem with this name.", []string{"name"}, nil)}
}

// Describe implements prometheus.Collector.
func (m problemMetric) Describe(descriptions chan<- *prometheus.Desc) { descriptions <- m.description }

// Collect implements prometheus.Collector.
func (m problemMetric) Collect(values chan<- prometheus.Metric) {
	list := m.api.describe(context.Background()).Problems
	for _, name := range problems.Names() {
		has := slices.ContainsFunc(list, func(p client.Problem) bool { return p.Name == name })
		values <- prometheus.MustNewConstMetric(m.description, prometheus.GaugeValue, boolValue(has), name)
	}
}
