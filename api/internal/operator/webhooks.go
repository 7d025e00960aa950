package operator

import (
	"github.com/prometheus/client_golang/prometheus"

	"mirnode/internal/base/lastknown"
	"mirnode/internal/serving/services/feed"
)

// webhookMetric collects the numbers of webhooks. They are 0 in a process without a feed.
type webhookMetric struct {
	feed   *feed.Feed
	desc   *prometheus.Desc
	counts lastknown.Value[feed.WebhookCounts]
}

func newWebhookMetric(f *feed.Feed) *webhookMetric {
	return &webhookMetric{feed: f, desc: prometheus.NewDesc("mir_webhooks",
		"Issuers' webhooks, by state: working, failing (three times in a row or more) or disabled.",
		[]string{"state"}, nil)}
}

// Describe implements prometheus.Collector.
func (m *webhookMetric) Describe(descriptions chan<- *prometheus.Desc) { descriptions <- m.desc }

// Collect implements prometheus.Collector.
func (m *webhookMetric) Collect(values chan<- prometheus.Metric) {
	counts := m.counts.Get(m.count)
	byState := map[string]int{"working": counts.Working, "failing": counts.Failing, "disabled": counts.Disabled}
	for state, count := range byState {
		values <- prometheus.MustNewConstMetric(m.desc, prometheus.GaugeValue, float64(count), state)
	}
}

func (m *webhookMetric) count() (counts feed.WebhookCounts) {
	if m.feed != nil {
		counts, _ = m.feed.CountWebhooks() // the node's problems report a file that cannot be read
	}
	return counts
}
