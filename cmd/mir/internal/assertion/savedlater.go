package assertion

import (
	"slices"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/sharelink"
)

// A saved proof cannot have the records by which later keys vouch for its key, and DNS shows only
// those later keys. This file fetches the records from a node, which need not be trusted.

// withLaterRecords verifies a saved answer again, together with what the command's node has about the
// issuer's keys today. It returns the earlier report if the node has nothing that verifies.
func withLaterRecords(cmd *cobra.Command, earlier *assertionReport, answer []byte, o proof.Options) *assertionReport {
	const warning = "warning: only the records in the file were checked, because %s"
	current, err := currentProof(cmd, earlier.AssertionID)
	if err != nil {
		cli.Note(cmd, warning, "the node gave no later ones: "+cli.FaultOf(err).Message)
		return earlier
	}
	// The saved evidence stays, so that the node cannot hide a theft that the file shows.
	o.Evidence = append(slices.Clip(o.Evidence), current.Evidence...)
	if current.Indexes != nil {
		o.Indexes = current.Indexes
	}
	if report, end := verifyAssertion(answer, o, ""); end == nil {
		return report
	}
	// Today's index contradicts the saved answer if a revocation has been logged since.
	for _, later := range current.Assertions {
		report, end := verifyAssertion(later, o, "")
		if end == nil && report.AssertionID == earlier.AssertionID && !*earlier.Revoked {
			return report
		}
	}
	cli.Note(cmd, warning, "the node's later ones do not verify. Try another node.")
	return earlier
}

// addLaterTheft adds the node's word if it now says that the domain has disowned the signing key, which
// records cannot always prove. It does nothing unless the options ask a node, and warns if that fails.
func (r *assertionReport) addLaterTheft(cmd *cobra.Command, o proof.Options) {
	if o.Latest == nil || r.stolen {
		return
	}
	node, err := cli.NewReader(cmd)
	if err != nil {
		return
	}
	current, _, err := askAssertion(node, r.AssertionID)
	if err != nil {
		cli.Note(cmd, "warning: the node has not said whether the signing key was reported as stolen: %s",
			cli.FaultOf(err).Message)
		return
	}
	if current.Assertion.KeyStolen {
		r.Changed = append(r.Changed, "The node now says that the domain has reported the signing key as stolen, "+
			"revoked or not its own. That is the node's word, and is not proved here.")
	}
}

// currentProof returns the proof that the command's node would save for an assertion now.
func currentProof(cmd *cobra.Command, id string) (*proof.Saved, error) {
	node, err := cli.NewReader(cmd)
	if err != nil {
		return nil, err
	}
	saved, _, err := askProof(node, sharelink.Question{ID: id}, false)
	return saved, err
}
