package claim

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/protocol"
)

func newClaimSubmitCommand() *cobra.Command {
	var ndjson bool
	cmd := &cobra.Command{
		Use:   "submit [FILE|-]",
		Short: "Submit claims to a node",
		Long: "Submits a signed claim to a node, which verifies and stores it. Submitting a claim again is " +
			"harmless.\n" +
			"If the node is busy, the command waits as long as the node asks, and tries again.\n\n" +
			"A list of claims, as `mir claim sign` writes it, is submitted in batches. The output has one result\n" +
			"per line in the same order: its number from 0, the status (201 accepted, 200 already known, 400\n" +
			"rejected), and the node's answer with its receipt. The exit code is 1 if a claim was rejected, 3 if\n" +
			"the node did not process all of them. Blank lines are skipped and not counted. A list that may have\n" +
			"one claim or none needs --ndjson, or a file whose name ends with .ndjson.",
		Example: `  mir claim submit claim.json --node https://mir.example.com
  mir claim submit claims.ndjson > results.ndjson`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			node, err := cli.NewClient(cmd)
			if err != nil {
				return err
			}
			if err := node.OfferAPIKey(); err != nil { // only nodes that take claims from partners alone need one
				return err
			}
			name := cli.InputArgument(args)
			in, err := cli.OpenInput(cmd, name)
			if err != nil {
				return err
			}
			defer in.Close() //nolint:errcheck // a file that was only read
			text := textfile.NewReader(in)
			ndjson = ndjson || isListName(name)
			if !ndjson {
				buffered := bufio.NewReaderSize(text, listStart)
				start, _ := buffered.Peek(listStart) // reading it again reports what is wrong with it
				text, ndjson = buffered, cli.IsList(start)
			}
			if ndjson {
				return submitList(cmd, node, text)
			}
			return submitOne(cmd, node, text, name)
		},
	}
	cmd.Flags().BoolVar(&ndjson, "ndjson", false, "treat the input as a list, even if it has only one claim")
	cli.AddNodeFlags(cmd, cli.AsksAnyNode)
	cli.AddAPIKeyFlags(cmd)
	return cmd
}

func submitOne(cmd *cobra.Command, node *cli.Client, in io.Reader, name string) error {
	document, err := io.ReadAll(io.LimitReader(in, cli.MaxDocumentBytes+1)) // a longer one is refused below
	if err != nil {
		return fmt.Errorf("%s: %w", cli.InputName(name), err)
	}
	claim, err := protocol.ParseClaim(document)
	if err != nil {
		return rejectDocument(err, document, name, "submit") // the node would refuse it too
	}
	kept, raw, err := cli.Send[client.Submitted](node, http.MethodPost, "/claims", document)
	if err != nil {
		return err
	}
	var late lateClaims
	late.add(kept.Verified.Flags, kept.Duplicate)
	defer late.warn(cmd)
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	err = cli.Print(cmd, "%s\n", claim.ID())
	if at := kept.IngestedAt.Format(cli.AnswerTime); kept.Duplicate {
		cli.Note(cmd, "The node has had it since %s.", at)
	} else {
		cli.Note(cmd, "The node verified and stored it at %s.", at)
	}
	cli.Note(cmd, "See it: mir claim get %s --node %s", claim.ID(), cli.ShellQuote(node.Base.String()))
	return err
}

// isListName reports whether a file is a list by its name, even if it has one claim or none.
func isListName(name string) bool {
	return slices.Contains([]string{".ndjson", ".jsonl"}, strings.ToLower(filepath.Ext(name)))
}

// listStart is how much of an input shows whether it is a list: more than two claims.
const listStart = 4 * protocol.MaxClaimBytes
