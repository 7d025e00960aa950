package issuer

import (
	"net/http"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

const flagDiscardKeys = "discard-keys"

func newEventsStopCommand() *cobra.Command {
	var discard bool
	cmd := &cobra.Command{
		Use:   "stop",
		Short: "Delete the signing keys that the issuer's home holds",
		Long: "The home stops signing events. Keep the TXT record of its key, because others need it to verify\n" +
			"your users' history. Remove the record only if somebody else may have the key. Once the subject\n" +
			"secret has been used, the home keeps it, so your users keep their subjects if you start again.\n\n" +
			"Only the keys that have signed your public events can erase them. The command therefore first saves\n" +
			"those keys and the subject secret in the identity's folder, and says how to use them. If it cannot\n" +
			"save them, it deletes nothing.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runEventsStop(cmd, discard) },
	}
	AddIssuerFlags(cmd)
	cmd.Flags().BoolVar(&discard, flagDiscardKeys, false,
		"do not save the keys; without a copy of them, you can never erase your public events yourself")
	return cmd
}

func runEventsStop(cmd *cobra.Command, discard bool) error {
	id, home, err := Home(cmd, true)
	if err != nil {
		return err
	}
	path := "/issuers/" + id.IssuerID + "/events/key"
	// The home is about to forget the records. It shows none to an issuer without a verified domain.
	before, _, err := cli.Get[client.EventKeys](home, path)
	if err != nil {
		before = nil
	}
	if !discard {
		if err := id.File.CheckFolder(); err != nil {
			return err
		}
		rescue := &keyRescue{cmd: cmd, id: id, issuer: id.IssuerID, home: home, present: before}
		if err := rescue.run(); err != nil {
			return rescue.explain(err)
		}
	}
	return cli.Show(home, http.MethodDelete, path, nil, func(*client.WithdrawnEvents) error {
		if err := cli.Print(cmd, "stopped\n"); err != nil || before == nil {
			return err
		}
		for _, key := range before.Keys {
			if key.PublishedSince.IsZero() {
				continue
			}
			cli.Note(cmd, "Keep this record: without it nobody can verify your users' history any more. Remove it "+
				"only if somebody else may have the key.")
			cli.Note(cmd, "%s", cli.Printable(key.Record))
		}
		return nil
	})
}
