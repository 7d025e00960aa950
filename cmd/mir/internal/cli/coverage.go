package cli

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/reading/words"
)

// NoteCoverage warns if the node is out of date, or has lost touch with a home that its answer depends on.
func NoteCoverage(cmd *cobra.Command, c *client.Coverage) {
	switch {
	case c.OutOfDate():
		Note(cmd, "warning: %s", words.Coverage(c))
	case c != nil && len(c.StaleHomes) > 0:
		Note(cmd, "warning: This node has lost touch with %s, so it may have missed a withdrawal.",
			Printable(strings.Join(c.StaleHomes, ", ")))
	}
}

// NoteListCoverage tells the user what a list or a count may lack, if any node could add records to it.
// It reports whether there was anything to tell.
func NoteListCoverage(cmd *cobra.Command, c *client.Coverage) bool {
	notice := words.Coverage(c)
	if c.OutOfDate() {
		notice = "warning: " + notice
	}
	if notice != "" {
		Note(cmd, "%s", notice)
	}
	return notice != ""
}

// AskCoverage returns a node's coverage. Its answers about keys have none, although a node that is out of date
// may have missed a key or its end. The result is nil if the node has no such route. The error is for Explain.
func AskCoverage(ctx context.Context, node *client.Client) (*client.Coverage, error) {
	details, err := node.Coverage(ctx)
	if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Status == http.StatusNotFound {
		return nil, nil //nolint:nilnil // a nil coverage says nothing
	}
	if err != nil {
		return nil, err
	}
	return &details.Coverage, nil
}

// WarnOfCoverage is [NoteCoverage] for a command whose answer has no coverage of its own.
func WarnOfCoverage(cmd *cobra.Command, node *Client) {
	api, err := node.Node()
	if err != nil {
		return
	}
	if coverage, err := AskCoverage(cmd.Context(), api); err == nil {
		NoteCoverage(cmd, coverage)
	}
}

// WarnIfRefused is [WarnOfCoverage] if err is the node's refusal, because a node that is out of date may
// only lack the record so far.
func WarnIfRefused(cmd *cobra.Command, node *Client, err error) {
	if FaultOf(err).Refusal != nil {
		WarnOfCoverage(cmd, node)
	}
}
