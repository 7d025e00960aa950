package command

import (
	"errors"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/account"
	"mirnode/cmd/mir/internal/assertion"
	"mirnode/cmd/mir/internal/audit"
	"mirnode/cmd/mir/internal/claim"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/domain"
	"mirnode/cmd/mir/internal/erasure"
	"mirnode/cmd/mir/internal/event"
	"mirnode/cmd/mir/internal/feed"
	"mirnode/cmd/mir/internal/history"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/cmd/mir/internal/log"
)

// choiceOfNode describes cli.ReadContext.
const choiceOfNode = "A command asks the first node that is named, in this order, or else " + cli.DefaultNode + ":\n" +
	"  To act for an issuer:             --node, the identity's home, MIR_NODE\n" +
	"  To check a file, claim or proof:  your own mirror, --node, MIR_NODE, a link's node\n" +
	"  For anything else:                --node, MIR_NODE, the identity's home\n" +
	"The identity is " + cli.DefaultIdentity + " in this folder, unless --identity or MIR_IDENTITY names another."

// newRootCommand builds the whole command tree.
func newRootCommand(s cli.Streams) *cobra.Command {
	root := &cobra.Command{
		Use:           "mir",
		Short:         "MIR node and tools: signed claims, anchored in DNS",
		Long:          choiceOfNode + "\n\n" + conventions,
		SilenceUsage:  true,
		SilenceErrors: true,
		Annotations:   map[string]string{cli.GroupAnnotation: "yes"},
		Args:          cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if version, err := cmd.Flags().GetBool(cli.FlagVersion); err != nil || version {
				return errors.Join(err, cli.PrintVersion(cmd))
			}
			return cmd.Help()
		},
	}
	root.SetIn(s.In)
	root.SetOut(s.Out)
	root.SetErr(s.Err)
	root.PersistentFlags().Bool("json", false, "print results and errors as JSON")
	root.Flags().Bool(cli.FlagVersion, false, "print the version of the program")
	admin := cli.Group("admin", "Administer a running node through its operator listener",
		issuer.NewAdminIssuerCommand(), account.NewAdminCommand(), account.NewAdminMailCommand(),
		audit.NewAdminCommand())
	addServerCommands(root, admin)
	root.AddCommand(
		claim.NewCommand(),
		domain.NewCommand(),
		domain.NewKeyCommand(),
		claim.NewSubjectCommand(),
		assertion.NewHashCommand(), assertion.NewCodeCommand(),
		log.NewReceiptCommand(),
		log.NewCommand(),
		assertion.NewAssertCommand(),
		assertion.NewCommand(),
		assertion.NewLookupCommand(),
		assertion.NewProofCommand(),
		account.NewLoginCommand(),
		account.NewWhoamiCommand(),
		account.NewLogoutCommand(),
		account.NewOrganisationCommand(),
		admin,
		issuer.NewCommand(),
		event.NewCommand(),
		history.NewCommand(),
		history.NewLinkCommand(),
		erasure.NewCommand(),
		audit.NewCommand(),
		feed.NewWatchCommand(),
		feed.NewWebhookCommand(),
		cli.NewVersionCommand(),
	)
	root.SetHelpCommand(cli.NewHelpCommand())
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	cli.ExplainMisuse(root)
	showFirstSteps(root)
	return root
}
