package claim

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/base/amount"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/reading/ownmirror"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
	"mirnode/verifier"
)

func newClaimGetCommand() *cobra.Command {
	var verify bool
	cmd := &cobra.Command{
		Use:   "get CLAIM-ID",
		Short: "Get a claim from a node",
		Long: "Prints a claim byte for byte as it was submitted, and prints what the node says about it on standard\n" +
			"error. With --verify the claim is verified here, with keys that are looked up here or come from\n" +
			"--keys, so that the node need not be trusted for the signature. It is then printed only if it is\n" +
			"accepted. It is rejected if the node says that it was logged after its key had ended.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !verify && (cmd.Flags().Changed("keys") || cmd.Flags().Changed("key-name")) {
				return fmt.Errorf("--keys and --key-name need --verify")
			}
			return runClaimGet(cmd, args[0], verify)
		},
	}
	cmd.Flags().BoolVar(&verify, "verify", false, "verify the claim here")
	cli.AddReaderFlags(cmd, cli.LooksUp)
	keysource.AddFlags(cmd)
	return cmd
}

func runClaimGet(cmd *cobra.Command, id string, verify bool) error {
	if _, err := protocol.ParseClaimID(id); err != nil {
		return cli.WithHint(fmt.Sprintf("%q is not a claim ID", id),
			"A claim ID is claim_ followed by 64 hex digits, as `mir claim submit` and `mir claim list` print it.")
	}
	node, err := cli.NewReader(cmd)
	if err != nil {
		return err
	}
	stored, claim, raw, err := askClaim(node, strings.ToLower(id))
	if err != nil {
		return err
	}
	cli.NoteCoverage(cmd, stored.Coverage)
	if !cli.WantsJSON(cmd) {
		noteStored(cmd, node.Base.Host, stored)
	}
	if verify {
		if err := verifyHere(cmd, node, claim, stored); err != nil {
			return err
		}
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	return printDocument(cmd, claim)
}

// askClaim gets one claim, and checks that it has the requested ID, which is in lower case.
func askClaim(node *cli.Client, id string) (_ *client.StoredClaim, _ *protocol.Claim, raw []byte, _ error) {
	stored, raw, err := cli.GetSigned[client.StoredClaim](node, "/claims/"+id)
	if err != nil {
		return nil, nil, nil, err
	}
	if err := cli.CheckUnambiguous(raw); err != nil {
		return nil, nil, nil, cli.WrongAnswer("%w", err)
	}
	claim, err := protocol.ParseClaim(stored.Claim)
	if err != nil {
		return nil, nil, nil, cli.RejectInvalid(err)
	}
	if claim.ID() != id {
		return nil, nil, nil, cli.Rejected(fmt.Errorf("the node answered with another claim, %s", claim.ID()))
	}
	if stored.ClaimID != id {
		return nil, nil, nil, cli.WrongAnswer("it gives the claim %s another ID", id)
	}
	return stored, claim, raw, nil
}

// noteStored prints what a node says about a claim on the error stream.
func noteStored(cmd *cobra.Command, node string, stored *client.StoredClaim) {
	how := "the node found the key in " + cli.JoinChannels(stored.Verified.Channels)
	if observers := len(stored.Verified.Observers); observers > 0 {
		how = amount.Count(observers, "node") + " had seen the domain publish the key"
	}
	cli.Note(cmd, "Kept by %s since %s; %s.", node, stored.IngestedAt.Format(cli.AnswerTime), how)
	if stored.Key == nil {
		return
	}
	for _, fact := range words.ClaimKeyFacts(stored.LoggedAt, stored.Key) {
		cli.Note(cmd, "%s: %s.", fact.Label, fact.Value)
	}
	for _, warning := range words.ClaimWarnings(stored.Key) {
		cli.Note(cmd, "%s", warning)
	}
}

// verifyHere verifies a claim that a node returned, and prints the result on the error stream.
func verifyHere(cmd *cobra.Command, node *cli.Client, claim *protocol.Claim, stored *client.StoredClaim) error {
	keys, err := keysource.ForClaims(cmd)
	if err != nil {
		return err
	}
	defer keys.Close() //nolint:errcheck // nothing was written
	isMirror := cli.HasOwnMirror(cmd) || ownmirror.Is(node.Base.String(), stored.Coverage)
	fromMirror := isMirror && cli.Flag(cmd, "keys") == ""
	if fromMirror && !cli.HasOwnMirror(cmd) {
		keys.KeySource = ownmirror.Keys{Mirror: node}
	}
	verdict, err := verifier.New(keys, verifier.Options{}).VerifyClaim(cmd.Context(), claim, verifier.Policy{})
	report := newStoredReport(verdict, err, stored)
	report.fromMirror = fromMirror
	if note, _ := keyend.Judge(stored.Key, stored.LoggedAt); note != "" {
		report.warnings = append(report.warnings, "the node says that "+note)
	}
	if end := report.exit(); end != nil && cli.WantsJSON(cmd) { // the report takes the place of the claim
		return cmp.Or(cli.PrintJSON(cmd, report), end)
	}
	return cmp.Or(report.page(cmd.ErrOrStderr(), claim.ID()).Print(), report.exit())
}
