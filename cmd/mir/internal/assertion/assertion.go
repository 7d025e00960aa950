// Package assertion has the commands that sign, look up and verify assertions about files: `mir
// assert`, `mir assertion`, `mir lookup` and `mir hash`.
package assertion

import (
	"bytes"
	"cmp"
	"fmt"
	"net/url"
	"reflect"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/protocol"
)

// NewCommand returns `mir assertion`.
func NewCommand() *cobra.Command {
	return cli.Group("assertion", "Get, list, revoke, supersede, edit and verify assertions about files",
		newGetCommand(), newListCommand(), newRevokeCommand(), newSupersedeCommand(), newEditCommand(),
		newMatchCommand(), newVerifyCommand())
}

// askAssertion gets one assertion, and checks that its signed record hashes to the requested ID.
func askAssertion(node *cli.Client, id string) (*client.ProvenAssertion, *protocol.Assertion, error) {
	proven, raw, err := cli.Get[client.ProvenAssertion](node, "/assertions/"+id)
	if err != nil {
		return nil, nil, err
	}
	proven.Raw = raw
	record, err := protocol.ParseAssertion([]byte(proven.Proof.Record))
	if err != nil {
		return nil, nil, cli.WrongAnswer("its record is invalid: %w", err)
	}
	if record.ID() != id {
		return nil, nil, cli.Rejected(fmt.Errorf("the node answered with another assertion, %s", record.ID()))
	}
	return proven, record, checkIDs(proven.Assertion)
}

func newGetCommand() *cobra.Command {
	var withNote bool
	cmd := &cobra.Command{
		Use:   "get ASSERTION-ID",
		Short: "Show one assertion, or with --json its proof for `mir assertion verify`",
		Long: "Shows a node's answer about one assertion. With --json, it prints the whole answer, with everything\n" +
			"needed to verify it. You can keep that file or pass it on, and verify it anywhere with\n" +
			"`mir assertion verify FILE`.\n\n" +
			"The issuer's note is only for its team. It is shown when you ask the issuer's home with the issuer's\n" +
			"API key. JSON output includes it only with --note.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := assertionArgument(args[0])
			if err != nil {
				return err
			}
			node, err := cli.NewClient(cmd)
			if err != nil {
				return err
			}
			// the proof is kept and passed on, so it must not contain the private note
			if withNote || !cli.WantsJSON(cmd) {
				if err := maybeAPIKey(cmd, node); err != nil {
					return err
				}
			}
			proven, record, err := askAssertion(node, id)
			switch {
			case err != nil:
				return err
			case cli.WantsJSON(cmd) && withNote:
				return cli.PrintRaw(cmd, proven.Raw)
			case cli.WantsJSON(cmd):
				body, err := withoutNote(proven.Raw)
				if err != nil {
					return err
				}
				return cli.PrintRaw(cmd, body)
			}
			proven.Assertion.Note = cmp.Or(proven.Assertion.Note, proven.Note)
			page := cli.NewPage(cmd.OutOrStdout())
			page.Text(fmt.Sprintf("%x\n", record.Payload.Artifact))
			describe(page, &proven.Assertion, node.Base.Host)
			cli.NoteCoverage(cmd, proven.Coverage)
			issuer.NoteNode(cmd, node)
			return page.Print()
		},
	}
	addReadFlags(cmd)
	cmd.Flags().BoolVar(&withNote, "note", false, "with --json: include the issuer's private note")
	return cmd
}

// addReadFlags adds the flags that choose the node to read from.
func addReadFlags(cmd *cobra.Command) {
	issuer.AddIdentityFlag(cmd)
	cli.AddNodeFlags(cmd)
	cmd.Flags().String(cli.FlagAPIKeyFile, "", issuer.APIKeyUsage)
}

func newListCommand() *cobra.Command {
	var withNotes bool
	list := cli.List{Noun: "assertion", Header: "SINCE\tTYPE\tSTATE\tNAME\tHASH\tASSERTION"}
	cmd := &cobra.Command{
		Use:   "list [--issuer ISSUER-ID]",
		Short: "List an issuer's assertions, newest first",
		Long: "Lists the assertions of the issuer that is set up here, or of the one that --issuer names,\n" +
			"including revoked ones. With --json, it prints each page of the node's answer on a line.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			id, err := issuer.ReadIdentity(cmd)
			if err != nil {
				return err
			}
			issuerID, err := cli.IssuerArgument(id.IssuerID)
			if err != nil {
				return err
			}
			node, err := cli.NewClient(cmd)
			if err != nil {
				return err
			}
			if withNotes {
				if err := maybeAPIKey(cmd, node); err != nil {
					return err
				}
			}
			if err := cli.PrintList(&list, node, "/issuers/"+issuerID+"/assertions", url.Values{}, rows); err != nil {
				return err
			}
			issuer.NoteNode(cmd, node)
			return nil
		},
	}
	addReadFlags(cmd)
	cmd.Flags().String(issuer.FlagIssuer, "", "the issuer (default: the one that is set up here)")
	list.AddFlags(cmd)
	cmd.Flags().BoolVar(&withNotes, "note", false, "with --json: include the issuer's private notes")
	return cmd
}

// rows returns a page of a list as the rows of a table.
func rows(page *client.AssertionPage) (rows [][]string, next string, err error) {
	for _, a := range page.Assertions {
		state, name := "active", ""
		if a.Revoked {
			state = strings.ToLower(a.Revocation)
		}
		if a.Metadata != nil {
			name = shortened(a.Metadata.DisplayName)
		}
		rows = append(rows, []string{a.CreatedAt.Format(cli.AnswerTime), string(a.Type), state, name,
			fmt.Sprintf("%.12s…", a.ArtifactHash), a.ID})
	}
	return rows, page.NextCursor, checkIDs(page.Assertions...)
}

// shortened cuts an issuer's name for a file to the width of its column.
func shortened(name string) string {
	const most = 40
	if name = cli.OneLine(name); name == "" {
		return ""
	}
	if runes := []rune(name); len(runes) > most {
		name = string(runes[:most-1]) + "…"
	}
	return "“" + name + "”"
}

// revocation returns the signed statement that ends an assertion.
func (signer *assertionSigner) revocation(action protocol.RevocationAction, id, reason string) (*signedPart, error) {
	reason = cli.FlagText(reason)
	if err := checkLengths(nil, flagText{"reason", reason, protocol.MaxContext}); err != nil {
		return nil, err
	}
	payload := (&protocol.RevocationPayload{
		Action: action, AssertionID: id, IssuerID: signer.id.IssuerID, Timestamp: timestampNow(), Reason: reason,
	}).Encode()
	if _, err := protocol.ParseRevocationPayload(payload); err != nil {
		return nil, cli.WithoutCode(err)
	}
	return signer.sign(payload)
}

// stillActive is the error for a revocation that the home has logged, but that does not count.
func stillActive(id string) error {
	return cli.Rejected(cli.WithHint(
		"the revocation was logged, but "+id+" is still active: an anchored key signed it, and this key is not anchored",
		"Revoke it with an anchored key, or have one endorse this key: mir issuer key endorse FINGERPRINT"))
}

// supersession is the body of POST /assertions/{id}/supersede.
type supersession struct {
	Revocation *signedPart `json:"revocation"`
	assertionRequest
}

func newSupersedeCommand() *cobra.Command {
	var a assertFlags
	var reason string
	cmd := &cobra.Command{
		Use:   "supersede ASSERTION-ID [FILE]",
		Short: "Replace an assertion with another one about the same file",
		Long: "Creates a new assertion and ends the old one in a single step, so exactly one of them is active\n" +
			"at any time. Values for which you give no flag stay the same. If you give FILE, the command\n" +
			"reads its name, type and size again, and it must be the same file. An edited version is a\n" +
			"different file, so sign a new assertion about it and revoke the old one if necessary.",
		Example: "  mir assertion supersede assertion_5d2c… --context \"Fabricated; we have informed the police\"",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := assertionArgument(args[0])
			if err != nil {
				return err
			}
			signer, err := newAssertionSigner(cmd, &a)
			if err != nil {
				return err
			}
			return signer.supersede(id, args[1:], reason)
		},
	}
	a.addFlags(cmd)
	cmd.Flags().StringVar(&a.kind, "type", "", "type of the assertion (default: unchanged)")
	cmd.Flags().StringVar(&reason, "reason", "", "why the old assertion is being replaced; public and signed")
	return cmd
}

func (signer *assertionSigner) supersede(id string, files []string, reason string) error {
	before, record, err := askAssertion(signer.home, id)
	if err != nil {
		return err
	}
	if record.Payload.IssuerID != signer.id.IssuerID && before.Assertion.Issuer.Party() != signer.id.IssuerID {
		return cli.Rejected(cli.WithHint("the assertion belongs to another issuer: "+record.Payload.IssuerID,
			"Only its issuer can replace it. To contradict it: mir assert FILE --type DISPUTE --disputes "+id))
	}
	draft, beside, file, err := signer.successor(record, before, files)
	if err != nil {
		return err
	}
	if record.KeyFingerprint == signer.fingerprint && sameContent(record, before, draft, &beside) {
		return cli.WithHint("say what to change: the new assertion would be the same as the old one",
			"For example: mir assertion supersede "+id+" --context TEXT. To end it without a new one: mir assertion "+
				"revoke "+id)
	}
	draft.IssuerID, draft.Supersedes = signer.id.IssuerID, id
	request, payload, err := signer.request(draft, beside)
	if err != nil {
		return err
	}
	revocation, err := signer.revocation(protocol.ActionSupersede, id, reason)
	if err != nil {
		return err
	}
	defer signer.noteReceipts()
	return signer.create("/assertions/"+id+"/supersede", supersession{revocation, *request}, request, payload, file)
}

// sameContent reports whether a successor has the same content as the assertion that it replaces,
// metadata included.
func sameContent(
	record *protocol.Assertion, before *client.ProvenAssertion, next *protocol.AssertionPayload, beside *metadataPart,
) bool {
	same := *next
	same.Timestamp, same.Supersedes = record.Payload.Timestamp, record.Payload.Supersedes
	old := metadataPart{Note: before.Note}
	if before.Assertion.Metadata != nil {
		old.Metadata = *before.Assertion.Metadata
	}
	return bytes.Equal(same.Encode(), record.Payload.Encode()) && reflect.DeepEqual(&old, beside)
}

// successor returns the flags and the artifact of the assertion that replaces an old one: the old
// values, unless flags or the file change them.
func (signer *assertionSigner) successor(
	record *protocol.Assertion, before *client.ProvenAssertion, files []string,
) (*protocol.AssertionPayload, metadataPart, string, error) {
	old := record.Payload
	draft := &protocol.AssertionPayload{Artifact: old.Artifact, Type: old.Type, IssuerID: old.IssuerID,
		Timestamp: timestampNow(), Context: old.Context, Scope: old.Scope,
		Disputes: old.Disputes, MimeType: old.MimeType, ByteSize: old.ByteSize}
	var beside metadataPart
	if m := before.Assertion.Metadata; m != nil { // the current values, edits included
		beside.Metadata = *m
	}
	beside.Note = before.Note
	file := fmt.Sprintf("%x", old.Artifact)
	if len(files) > 0 {
		file = files[0]
		a, err := readArtifact(signer.cmd, file)
		if err != nil {
			return nil, beside, "", err
		}
		if a.hash != fmt.Sprintf("%x", old.Artifact) {
			return nil, beside, "", cli.Rejected(cli.WithHint(fmt.Sprintf("%s is not the file that the "+
				"assertion is about: its SHA-256 is %s", file, a.hash),
				"An edited version is a different file. Use `mir assert` for it, and revoke the old assertion if "+
					"needed."))
		}
		draft.MimeType, draft.ByteSize = a.mime, &a.size
		beside.ArtifactMimeType, beside.ArtifactByteSize = "", nil
		if !signer.flags.withoutName {
			beside.OriginalFilename = a.name(protocol.MaxFilename)
		}
	}
	return draft, beside, file, signer.overlay(draft, &beside)
}

// overlay replaces the old values with those of the flags.
func (signer *assertionSigner) overlay(p *protocol.AssertionPayload, m *metadataPart) error {
	f, given := signer.flags, signer.cmd.Flags().Changed
	if given("type") {
		kind, err := typeFlag(f.kind)
		if err != nil {
			return err
		}
		p.Type = kind
	}
	if given("context") {
		p.Context, m.Context = f.context, ""
		if f.unsignedContext {
			p.Context, m.Context = "", f.context
		}
	}
	for flag, to := range map[string][2]*string{
		"scope": {&f.scope, &p.Scope}, "disputes": {&f.disputes, &p.Disputes}, "mime-type": {&f.mime, &p.MimeType},
		"display-name": {&f.displayName, &m.DisplayName}, "note": {&f.note, &m.Note},
	} {
		if given(flag) {
			*to[1] = *to[0]
		}
	}
	if given("tag") {
		m.Tags = f.tags
	}
	if f.withoutName {
		m.OriginalFilename = ""
	}
	return nil
}
