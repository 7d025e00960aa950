package node

import (
	"encoding/json"
	"net/http"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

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
		case !json.Valid(answer.Body): // the node's own answer has no member that could be required
			return "The node could not be asked to order its certificate again: something else answered."
		}
		return "The domain leads to this node, which is now ordering its certificate again."
	}
	return ""
}
