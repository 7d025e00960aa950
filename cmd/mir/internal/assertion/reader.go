package assertion

import (
	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
)

// lookupClient returns the client for a look-up. Several files share a request if there is an API key.
func lookupClient(cmd *cobra.Command, questions []*artifact) (*cli.Client, error) {
	sites := make([]string, len(questions))
	for i, q := range questions {
		sites[i] = q.node
	}
	client, err := cli.ReaderOfLinks(cmd, sites)
	if err != nil || client.Linked || len(questions) < 2 {
		return client, err
	}
	return client, client.OfferAPIKeyToRead()
}
