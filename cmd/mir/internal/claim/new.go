package claim

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
)

func newClaimNewCommand() *cobra.Command {
	var draft draftFlags
	cmd := &cobra.Command{
		Use:   "new --type TYPE --domain DOMAIN (--subject HEX | --user ID)",
		Short: "Write an unsigned claim",
		Long: "Writes an unsigned claim to standard output, for `mir claim sign`. The subject is given, or derived\n" +
			"from your own ID of the user as in `mir subject`. For many claims at once, give a table to\n" +
			"`mir claim sign`.\n\n" + coreTypesHelp(),
		Example: `  mir claim new --type mir.transaction.completed --domain shop.example.com \
      --user 5f0c2b1e-7d7f-4a53-9f1c-0d6c5ce2f9aa --metadata '{"count":1}' | mir claim sign > claim.json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runClaimNew(cmd, draft) },
	}
	flags := cmd.Flags()
	flags.StringVar(&draft.claimType, "type", "", "type of the claim: one of the protocol's, or DOMAIN:category.action")
	flags.StringVar(&draft.domain, "domain", "", "domain that issues the claim")
	flags.StringVar(&draft.subject, "subject", "", "subject: 64 lower-case hex digits")
	flags.StringVar(&draft.timestamp, "timestamp", "", "when it happened, like 2026-02-16T15:30:00Z (default: now)")
	flags.StringVar(&draft.metadata, "metadata", "", "metadata: a JSON object, or @FILE")
	addUserFlags(cmd, "your own ID of the user, or - to read it from standard input")
	cli.RequireFlags(cmd, "type", "domain")
	return cmd
}

type draftFlags struct {
	claimType, domain, subject, timestamp, metadata string
}

// draftDocument is an unsigned claim, with its members in the order of the protocol's examples.
type draftDocument struct {
	MIR       int             `json:"mir"`
	Type      string          `json:"type"`
	Domain    string          `json:"domain"`
	Subject   string          `json:"subject"`
	Timestamp string          `json:"timestamp"`
	Metadata  json.RawMessage `json:"metadata,omitzero"`
}

func runClaimNew(cmd *cobra.Command, flags draftFlags) error {
	if err := knownType(flags.claimType); err != nil {
		return err
	}
	subject, err := draftSubject(cmd, flags)
	if err != nil {
		return err
	}
	metadata, err := readMetadata(cmd, flags.metadata)
	if err != nil {
		return err
	}
	if flags.timestamp == "" {
		flags.timestamp = time.Now().UTC().Format(time.RFC3339)
	}
	draft := draftDocument{1, flags.claimType, flags.domain, subject, flags.timestamp, metadata}
	document, err := strictjson.Marshal(draft)
	if err != nil {
		return err
	}
	if _, err := protocol.ParseDraft(document); err != nil {
		return cli.WithoutCode(err)
	}
	var indented bytes.Buffer
	if err := json.Indent(&indented, document, "", "  "); err != nil {
		return err
	}
	fmt.Fprintln(cmd.OutOrStdout(), indented.String())
	return nil
}

// knownType refuses unknown types in the protocol's own namespace.
func knownType(name string) error {
	if !strings.HasPrefix(name, corePrefix) || strings.Contains(name, ":") || protocol.IsCoreType(name) {
		return nil
	}
	return cli.WithHint(fmt.Sprintf("--type %q is not a type of the protocol", name),
		cli.Suggest(name, protocol.CoreTypes(),
			"`mir claim new --help` lists the protocol's types. A type of your own has the form "+
				"DOMAIN:category.action."))
}

// coreTypesHelp lists the protocol's types for a help text.
func coreTypesHelp() string {
	return "The protocol's types:\n  " + strings.Join(protocol.CoreTypes(), "\n  ") +
		"\nAny other type has the form DOMAIN:category.action, such as shop.example.com:loyalty.earned."
}

func draftSubject(cmd *cobra.Command, flags draftFlags) (string, error) {
	given, user := flags.subject != "", cmd.Flags().Changed(flagUser)
	switch {
	case given && user:
		return "", errors.New(
			"--subject and --user cannot be used together, because the subject is derived from the user's ID")
	case user:
		return deriveSubject(cmd, flags.domain)
	case given:
		return flags.subject, nil
	}
	return "", errors.New("say whom the claim is about: --subject HEX, or --user ID to derive the subject")
}

// readMetadata returns the value of --metadata, or the content of the file that it names. Signing
// validates it.
func readMetadata(cmd *cobra.Command, value string) (json.RawMessage, error) {
	if value == "" {
		return nil, nil
	}
	data := []byte(value)
	if path, ok := strings.CutPrefix(value, "@"); ok {
		var err error
		if data, err = cli.ReadText(cmd, path, cli.MaxDocumentBytes); err != nil {
			return nil, fmt.Errorf("--metadata: %w", err)
		}
	}
	if !json.Valid(data) {
		return nil, errors.New("--metadata is not JSON: give an object like '{\"count\":1}', or @FILE")
	}
	return data, nil
}
