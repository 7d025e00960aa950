package node

import (
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/command/cli"
)

// certificate shows when the certificate expires, and warns if its renewal is overdue. Renewal is due
// when a third of the lifetime is left, so it has been failing for a while when a sixth is left.
// configs/mirnode-alerts.yml has the same rule.
func (s *screen) certificate() {
	starts, ends := s.Machine.CertificateStarts, s.Machine.CertificateEnds
	if ends.IsZero() {
		state := "none of its own"
		if slices.ContainsFunc(s.Checks, isCertificateCheck) {
			state = "waiting for a certificate"
		}
		s.Add("TLS", state)
		return
	}
	s.Addf("TLS", "the certificate expires on %s", ends.Format(time.DateOnly))
	if ends.Sub(s.Node.Time) < min(ends.Sub(starts)/6, 14*day) {
		s.needs("the certificate expires soon, or has expired",
			"Unless tls.acme is set, renew it yourself (certbot renew). The node reloads it automatically.")
	}
}

// isCertificateCheck recognises the check that only a node with tls.acme has.
func isCertificateCheck(check client.Check) bool { return check.Name == "certificate" }

// retryCertificate asks the node to repeat a failed order, and returns a sentence about the outcome.
// It returns "" if no order has failed.
func retryCertificate(operator *cli.Client, status *client.Status) string {
	for _, check := range status.Checks {
		if !isCertificateCheck(check) || check.Detail == "" {
			continue
		}
		answer, err := operator.Ask(http.MethodPost, "/admin/certificate/retry", "application/json", []byte("{}"))
		switch {
		case err != nil:
			return "The node could not be asked to order its certificate again: " + err.Error()
		case answer.Err() != nil:
			return "The node is waiting before it orders its certificate again: " + answer.Reason() + "."
		}
		return "The domain leads to this node, which is now ordering its certificate again."
	}
	return ""
}
