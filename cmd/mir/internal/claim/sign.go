package claim

import (
	"crypto"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/eventlist"
	"mirnode/protocol"
)

func newClaimSignCommand() *cobra.Command {
	var keyFile string
	var ndjson bool
	cmd := &cobra.Command{
		Use:   "sign [--key FILE] [FILE|-]",
		Short: "Sign a claim, or a list of them",
		Long: "Signs an unsigned claim and writes the signed one to standard output. Claims that a conformant\n" +
			"signer must not sign are refused with the reason: unknown types in the protocol's namespace, email\n" +
			"addresses and phone numbers in metadata, values that two implementations would write differently,\n" +
			"timestamps in the future.\n\n" +
			"A list of events becomes one signed claim per line, for `mir claim submit`. It is a table (CSV or an\n" +
			"Excel workbook) whose first row names the columns, or JSON: one event per line, an array, or\n" +
			"indented as jq prints it. The columns, or members, are:\n" +
			"  type              what happened\n" +
			"  user or subject   whom it is about: your own ID, from which the subject is derived as in\n" +
			"                    `mir subject`, or the subject itself\n" +
			"  timestamp         when: 2026-02-16T15:30:00Z, or as spreadsheets write it; --time-zone for times\n" +
			"                    without a zone\n" +
			"  domain            or --domain for all\n" +
			"  metadata.NAME     optional: a member of the metadata, in a table always text\n" +
			"  metadata          instead: all of it as a JSON object\n\n" +
			"If the rows differ in their status, choose them with --status. Guests, totals, further line items\n" +
			"and purchases with a negative amount are left out. --dry-run shows what would be signed.\n" +
			"docs/reference/event-lists.md describes all the rules.\n\n" +
			"Events that cannot be signed are reported at the end with their lines, and the exit code is 1; the\n" +
			"others are signed. Signing the same event again gives the same claim, which a node stores only once.\n\n" +
			coreTypesHelp(),
		Example: `  mir claim sign draft.json > claim.json
  mir claim sign --domain shop.example.com --secret-file .mir/subject.secret events.csv > claims.ndjson
  mir claim submit claims.ndjson > results.ndjson`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cli.InputArgument(args) == cli.StdinName && keyfile.PassphraseOnStdin(cmd) {
				return errors.New(
					"standard input cannot provide both the claims and the passphrase: use a file for one of them")
			}
			var key crypto.Signer // a dry run needs none
			var err error
			if !DryRun(cmd) {
				if key, err = keyfile.DomainSigner(cmd, keyFile); err != nil {
					return err
				}
			}
			in, err := cli.OpenInput(cmd, cli.InputArgument(args))
			if err != nil {
				return err
			}
			defer in.Close() //nolint:errcheck // a file that was only read
			err = signInput(cmd, key, in, cli.InputArgument(args), ndjson)
			if errors.Is(err, textfile.ErrTooLarge) {
				return fmt.Errorf("%s: %w", cli.InputArgument(args), err)
			}
			return err
		},
	}
	cmd.Flags().StringVar(&keyFile, "key", keyfile.DefaultFile, keyfile.KeyUsage)
	cmd.Flags().BoolVar(&ndjson, "ndjson", false, "treat the input as a JSON list, even if it has only one event")
	cmd.Flags().String(flagRefusedFile, "",
		"new file for the refused events, so that you can correct and sign them separately")
	addEventFlags(cmd)
	keyfile.AddPassphraseFileFlag(cmd)
	addSecretFlags(cmd)
	return cmd
}

// signInput signs the claim of an input, or each event of a list.
func signInput(cmd *cobra.Command, key crypto.Signer, input io.Reader, name string, ndjson bool) error {
	in := &beforeRead{in: input}
	if ndjson {
		rules, err := newEventRules(cmd)
		if err != nil {
			return err
		}
		documents := cli.NewDocuments(textfile.NewReader(in))
		return signList(cmd, key, in, rules, &eventDocuments{rules: rules.Rules, documents: documents})
	}
	list, err := openList(cmd.Context(), in, input)
	if err != nil {
		return cli.Rejected(err)
	}
	if list.IsJSON() {
		return signDocuments(cmd, key, in, list.Text, name)
	}
	rules, err := newEventRules(cmd)
	if err != nil {
		return err
	}
	table, err := openTable(cmd, rules.Rules, list)
	what := " is neither JSON nor a table with column names"
	switch {
	case err == nil:
		return signList(cmd, key, in, rules, table)
	case errors.Is(err, eventlist.ErrEmpty):
		what = " is empty"
	case errors.Is(err, cli.ErrInterrupted):
		return err
	case !errors.Is(err, eventlist.ErrNoTable):
		return cli.Rejected(err)
	}
	return cli.RejectInvalid(&protocol.Error{
		Code: protocol.InvalidSchema, Message: cli.InputName(name) + what,
		Hint: "`mir claim sign --help` shows what can be signed.",
	})
}

// signDocuments signs JSON: an unsigned claim alone, or a list.
func signDocuments(cmd *cobra.Command, key crypto.Signer, in *beforeRead, text io.Reader, name string) error {
	documents := cli.NewDocuments(text)
	first, err := documents.Block(2)
	if err == nil && len(first) == 1 {
		var second []cli.InputLine
		second, err = documents.Block(1)
		first = append(first, second...)
	}
	if err != nil && !errors.Is(err, io.EOF) && len(first) < 2 {
		return err
	}
	if len(first) == 1 && err != nil && !documents.Array() && !isEvent(first[0].Text) && !hasList(first[0].Text) &&
		!cmd.Flags().Changed(flagType) && !cmd.Flags().Changed(flagColumns) {
		for _, flag := range []string{flagSecretFile, flagDomain, flagTimeZone, flagDryRun, flagStatus, flagWhere} {
			if cmd.Flags().Changed(flag) {
				return cli.WithHint("--"+flag+" only applies to events, but this is a claim, which is signed unchanged",
					"Leave it out.")
			}
		}
		return signDocument(cmd, key, first[0].Text, name)
	}
	rules, err := newEventRules(cmd)
	if err != nil {
		return err
	}
	return signList(cmd, key, in, rules, &eventDocuments{rules: rules.Rules, documents: documents, waiting: first})
}

// signDocument signs a claim and writes it.
func signDocument(cmd *cobra.Command, key crypto.Signer, document []byte, name string) error {
	draft, err := protocol.ParseDraft(document)
	if err != nil {
		return rejectDocument(err, document, name, "sign")
	}
	claim, err := signDraft(key, draft)
	if err != nil {
		return cli.RejectInvalid(err)
	}
	if hasInternationalTop(claim) {
		cli.Note(cmd, internationalTopWarning)
	}
	return printDocument(cmd, claim)
}

const internationalTopWarning = "warning: the protocol's schema allows no top-level domain that begins with xn--. " +
	"mirnode accepts it; other verifiers may answer INVALID_SCHEMA"

func hasInternationalTop(claim *protocol.Claim) bool {
	return strings.HasPrefix(strings.ToLower(path.Ext(claim.Domain)), ".xn--")
}

// signDraft signs a claim, unless it is from the future.
func signDraft(key crypto.Signer, draft *protocol.Draft) (*protocol.Claim, error) {
	claim, err := draft.SignWith(key)
	if err == nil {
		err = notFromTheFuture(claim, time.Now())
	}
	return claim, err
}

// notFromTheFuture checks a claim's timestamp. The format allows clocks to differ by five minutes.
func notFromTheFuture(claim *protocol.Claim, now time.Time) error {
	if !claim.Time().After(now.Add(protocol.ClockSkew)) {
		return nil
	}
	return &protocol.Error{
		Code:    protocol.ClaimExpired,
		Message: fmt.Sprintf("the timestamp %s is more than %v in the future", claim.Timestamp, protocol.ClockSkew),
		Hint:    "a claim states what has already happened: sign it after the event, and check this machine's clock",
	}
}

// printDocument writes a claim unchanged, on its own line.
func printDocument(cmd *cobra.Command, claim *protocol.Claim) error {
	return cli.WriteData(cmd.OutOrStdout(), append(slices.Clip(claim.Raw()), '\n'))
}
