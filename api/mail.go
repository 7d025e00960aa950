package api

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"mirnode/accounts"
	"mirnode/client"
)

// mailStatus returns nil for a node that sends no mail.
func (a *API) mailStatus() *client.MailStatus {
	if a.Accounts == nil {
		return nil
	}
	return new(client.MailStatus(a.Accounts.MailStatus()))
}

// adminTestMail is POST /admin/mail/test.
func (a *API) adminTestMail(r *http.Request) (any, error) {
	email, err := readEmail(r)
	if err != nil {
		return nil, err
	}
	err = a.Accounts.SendTestMail(r.Context(), email)
	if _, refused := errors.AsType[*accounts.Refusal](err); err != nil && !refused {
		return nil, refuse(http.StatusBadGateway,
			"check the address, the mail server, and the settings accounts.smtp, accounts.from and accounts.smtp_*",
			"the test email was not sent: %v", err)
	}
	return client.TestMail{SentTo: email}, err
}

// mailMetrics collects the metrics of mail. They are 0 on a node without accounts.
type mailMetrics struct {
	api                                     *API
	sent, failed, dropped, waiting, failing *prometheus.Desc
}

func newMailMetrics(a *API) *mailMetrics {
	describe := func(name, help string) *prometheus.Desc { return prometheus.NewDesc(name, help, nil, nil) }
	return &mailMetrics{
		api:     a,
		sent:    describe("mir_mail_sent_total", "Mails that the mail server accepted."),
		failed:  describe("mir_mail_failures_total", "Failed attempts to send a mail, including retried ones."),
		dropped: describe("mir_mail_dropped_total", "Mails that were given up."),
		waiting: describe("mir_mail_waiting", "Alerts in the outbox, and other mails that wait for a retry."),
		failing: describe("mir_mail_failing", "1 from a failure of the mail server until it accepts a mail again."),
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
