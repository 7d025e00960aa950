package assertion

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"reflect"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/dateline"
	"mirnode/internal/format/sourcelink"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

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
			"publishes its type and size. It must be the same file. An edited version is a different\n" +
			"file, so sign a new assertion about it and revoke the old one if necessary.\n\n" +
			"The new assertion keeps the codes of the old one. If it turns a claim into a denial, a dispute or a\n" +
			"label, give FILE, so that its keypoints or its sound codes are published again. Also give FILE if the\n" +
			"old assertion was signed while its key was stolen, because its codes then no longer count.",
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
	cmd.Flags().Lookup("display-name").Usage = "a short title, which is public (default: unchanged)"
	cmd.Flags().StringVar(&a.kind, "type", "", "type of the assertion (default: unchanged)")
	cmd.Flags().StringVar(&a.link, "link", "",
		`the address of the original or of your correction, or "" for none (default: unchanged)`)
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
	unchanged := record.KeyFingerprint == signer.fingerprint && sameContent(record, before, draft, &beside)
	dropsName := signer.flags.withoutName && beside.OriginalFilename != ""
	if unchanged && !dropsName && !checklist.SignedBeforeDomain(&before.Assertion) {
		return cli.WithHint("say what to change: the new assertion would be the same as the old one",
			"For example: mir assertion supersede "+id+" --context TEXT. To end it without a new one: mir assertion "+
				"revoke "+id)
	}
	defer signer.noteReceipts()
	plan, lost, err := signer.successorPlan(record, signedDuringTheft(&before.Assertion), draft.Type, file)
	if err != nil {
		return err
	}
	signer.home.Run = client.NewRunID()
	if !signer.flags.withoutName {
		signer.home.RunSource = cmp.Or(file.name(), before.OriginalFilename)
	}
	next, err := signer.replace(id, draft, beside, file.path, reason)
	if earlier, isRepeat := errors.AsType[repeatError](err); isRepeat {
		signer.noteMissingCodes(earlier, draft.Type, file, func(inherited signing.Plan) signing.Consent {
			wanted, _ := inherited.Successor(draft.Type)
			return wanted.Consent
		})
	}
	if err != nil {
		return err
	}
	return signer.completeSuccessor(next, plan, lost, file)
}

// replace signs and sends the successor of an assertion, prints the result, and returns the successor's ID.
func (signer *assertionSigner) replace(
	id string, draft *protocol.AssertionPayload, beside metadataPart, file, reason string,
) (next string, _ error) {
	draft.IssuerID, draft.Supersedes = signer.id.IssuerID, id
	request, payload, err := signer.request(draft, beside)
	if err != nil {
		return "", err
	}
	revocation, err := signer.revocation(protocol.ActionSupersede, id, reason)
	if err != nil {
		return "", err
	}
	body := supersession{revocation, *request}
	return payload.ID(), signer.create("/assertions/"+id+"/supersede", body, request, payload, file)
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

// unchangedSuccessor returns a new assertion with the content of an old one.
func unchangedSuccessor(
	record *protocol.Assertion, before *client.ProvenAssertion,
) (*protocol.AssertionPayload, metadataPart) {
	old := record.Payload
	draft := &protocol.AssertionPayload{Artifact: old.Artifact, Type: old.Type, IssuerID: old.IssuerID,
		Timestamp: timestampNow(), Context: old.Context, Scope: old.Scope,
		Disputes: old.Disputes, MimeType: old.MimeType, ByteSize: old.ByteSize}
	var beside metadataPart
	if m := before.Assertion.Metadata; m != nil { // the current values, edits included
		beside.Metadata = *m
	}
	beside.Note = before.Note
	return draft, beside
}

// successor returns the flags and the artifact of the assertion that replaces an old one: the old
// values, unless flags or the file change them. The home keeps the file's name.
func (signer *assertionSigner) successor(
	record *protocol.Assertion, before *client.ProvenAssertion, files []string,
) (*protocol.AssertionPayload, metadataPart, *artifact, error) {
	old := record.Payload
	draft, beside := unchangedSuccessor(record, before)
	hash := fmt.Sprintf("%x", old.Artifact)
	file := &artifact{path: hash, hash: hash, remote: true, mime: old.MimeType}
	if len(files) > 0 {
		a, err := readArtifact(signer.cmd, files[0])
		if err != nil {
			return nil, beside, nil, err
		}
		file = a
		if a.hash != hash {
			return nil, beside, nil, cli.Rejected(cli.WithHint(fmt.Sprintf("%s is not the file that the "+
				"assertion is about: its SHA-256 is %s", a.path, a.hash),
				"An edited version is a different file. Use `mir assert` for it, and revoke the old assertion if "+
					"needed."))
		}
		draft.MimeType, draft.ByteSize = a.mime, &a.size
		beside.ArtifactMimeType, beside.ArtifactByteSize = "", nil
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
	if err := signer.reword(p, m); err != nil {
		return err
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
	return nil
}

// reword applies --context and --link. The signed context holds the words, the link and a claim's
// date, and each of them stays unless it is replaced.
func (signer *assertionSigner) reword(p *protocol.AssertionPayload, m *metadataPart) (err error) {
	f, given := signer.flags, signer.cmd.Flags().Changed
	if !given("context") && !given("link") {
		return nil
	}
	if f.unsignedContext { // any signed context, even a link alone, would hide it
		p.Context, m.Context = "", f.context
		return nil
	}
	text, link := sourcelink.Split(p.Context)
	newText, newLink := sourcelink.Split(f.context) // --link is part of it already
	if given("context") {
		if p.Type == protocol.IssuedBy {
			newText = dateline.Inherit(newText, text)
		}
		text = newText
		m.Context = ""
	}
	if given("link") || newLink != "" {
		link = newLink
	}
	if p.Context, err = sourcelink.Attach(text, link); err != nil {
		return cli.WithHint(err.Error(), `Shorten the context, or remove the link with --link "".`)
	}
	return nil
}
