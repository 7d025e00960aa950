package assertion

import (
	"errors"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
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
	return client, maybeAPIKey(cmd, client)
}

// maybeAPIKey is issuer.WithAPIKey for public data: an API key that is set up but cannot be read is
// only a warning. One that a flag names must be readable.
func maybeAPIKey(cmd *cobra.Command, client *cli.Client) error {
	if client.Several() {
		return nil
	}
	client.Public = true
	err := issuer.WithAPIKey(cmd, client)
	if err == nil || errors.Is(err, cli.ErrInterrupted) || cmd.Flags().Changed(cli.FlagAPIKeyFile) ||
		cmd.Flags().Changed(issuer.FlagIdentity) {
		return err
	}
	client.APIKey = ""
	cli.Note(cmd, "warning: the request was sent without the API key: %s", cli.FaultOf(err).Message)
	return nil
}
