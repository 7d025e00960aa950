package log

import (
	"encoding/hex"
	"encoding/json"
	"io"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/base/textfile"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/translog"
	"mirnode/verifier"
)

// NewEventVerifyCommand returns `mir events verify`.
func NewEventVerifyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify [FILE|-]",
		Short: "Verify a private event that somebody has shown you",
		Long: "Verifies the domain's signature on the claim, and that the receipt commits to exactly this claim. The\n" +
			"file comes from `mir events show`, from the portal or from a person's account page.\n\n" +
			"The event is not sent anywhere. With --keys and --" + cli.FlagLogKey + " the command works offline;\n" +
			"otherwise it looks up the keys that the two domains publish. If you name a node and give no --keys,\n" +
			"that node is asked about the domain. The event is then rejected if its receipt is dated after a\n" +
			"revocation or theft of its key. If the node does not answer, the command warns and goes on.\n\n" +
			"The exit code is 0 if the event is valid, 1 if it is not, and 3 if a key cannot be looked up now.",
		Example: "  mir events verify event.json\n" +
			"  dig +short TXT _mir-key.shop.example > shop.txt\n" +
			"  mir events verify event.json --keys shop.txt --key node1.example.com/mir+5f3c1a90+AQkN…",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name := cli.InputArgument(args)
			data, err := cli.ReadInput(cmd, name, maxReceiptInput)
			if err != nil {
				return err
			}
			ends, err := keysource.NamedEnds(cmd)
			if err != nil {
				return err
			}
			report := new(eventReport)
			var end *cli.Exit
			report.Verdict, end = cli.VerdictOf(report.verifyEvent(cmd, ends, textfile.Decode(data)))
			if report.Result == cli.ResultUnreachable {
				report.Hint = "Try again later, or verify offline: give the shop's key with --keys, " +
					"and the node's key with --" + cli.FlagLogKey + "."
			}
			return cli.Finish(cmd, end, report, func(out io.Writer) *cli.Page { return report.eventPage(out, name) })
		},
	}
	keysource.AddLogKeyFlags(cmd)
	cli.AddReaderFlags(cmd, cli.LooksUp)
	cmd.Flags().Lookup(cli.FlagNode).Usage = "URL or domain of a node to ask about the key, or several with commas " +
		"between them (default: env " + cli.EnvNode + ", or else none)"
	cmd.Flags().String("keys", "", "read the keys of the event's domain from this file: its TXT records or its mir.json")
	cmd.Flags().String("key-name", "", "use only the key with this name in the --keys file")
	return cmd
}

// eventReport is the result of checking a private event. It describes the event only if that is valid.
type eventReport struct {
	receiptReport
	Domain    string `json:"domain,omitzero"`
	Type      string `json:"type,omitzero"`
	Subject   string `json:"subject,omitzero"`
	Timestamp string `json:"timestamp,omitzero"`
	Warning   string `json:"warning,omitzero"` // that the key has ended since the event was logged
}

func (r *eventReport) verifyEvent(cmd *cobra.Command, ends *keysource.Ends, data []byte) error {
	var event client.PrivateEvent
	if json.Unmarshal(data, &event) != nil || event.Claim == nil || event.Salt == "" {
		return &cli.Rejection{
			Fault: "form", Message: "this is not a private event",
			Hint: "A private event is JSON with the members claim, salt and receipt. " +
				"For a public one, use: mir claim verify",
		}
	}
	claim, err := protocol.ParseClaim(event.Claim)
	if err != nil {
		return &cli.Rejection{Fault: "form", Message: err.Error()}
	}
	if err := verifySignature(cmd, claim); err != nil {
		return err
	}
	keys, err := keysource.NewLogKeys(cmd)
	if err != nil {
		return err
	}
	defer keys.Close()
	if err := r.verify(cmd, keys, data, claim); err != nil {
		return err
	}
	if ends != nil {
		note, late := keyend.Judge(keysource.Disowned(ends.OrWarn(claim)), r.Entry.IngestedAt)
		if late != nil {
			return &cli.Rejection{Fault: "key", Message: "the node says that " + late.Message, Hint: late.Hint}
		}
		if note != "" {
			r.Warning = "the node says that " + note + ", if the clock of " + r.Origin + " can be trusted"
		}
	}
	r.Domain, r.Type, r.Subject, r.Timestamp = claim.Host(), claim.Type, claim.Subject, claim.Timestamp
	return nil
}

func verifySignature(cmd *cobra.Command, claim *protocol.Claim) error {
	keys, err := keysource.ForClaims(cmd)
	if err != nil {
		return err
	}
	defer keys.Close() //nolint:errcheck // nothing was written
	verdict, err := verifier.New(keys, verifier.Options{}).VerifyClaim(cmd.Context(), claim, verifier.Policy{})
	if err == nil && !verdict.Accepted() {
		return &cli.Rejection{Fault: "signature", Message: verdict.Reason, Hint: verdict.Hint}
	}
	return err
}

func (r *eventReport) eventPage(out io.Writer, name string) *cli.Page {
	page := r.Verdict.Page(out, name)
	page.Add("domain", r.Domain)
	page.Add("type", r.Type)
	page.Add("happened", r.Timestamp)
	page.Add("subject", r.Subject)
	r.describe(page)
	page.Add("note", r.Warning)
	return page
}

// checkAbout returns a *cli.Rejection unless an entry is about a claim. The entry of a private claim
// needs the salt and any path from the JSON document that has the receipt.
func checkAbout(entry protocol.Entry, claim *protocol.Claim, document []byte) error {
	const other = "the receipt is valid, but it is not about this claim"
	if entry.Kind != protocol.KindPrivateClaim {
		if hash := claim.RecordHash(); entry.Kind != claim.Kind() || entry.Record != hash {
			return &cli.Rejection{
				Fault: "claim", Message: other,
				Hint: "The claim's record hash " +
					"is " + hex.EncodeToString(hash[:]) + ", but the entry has a different one.",
			}
		}
		return nil
	}
	var event client.PrivateEvent
	_ = json.Unmarshal(document, &event) // a bare receipt has no salt
	salt, err := hex.DecodeString(event.Salt)
	if err != nil || len(salt) != protocol.SaltBytes {
		return &cli.Rejection{
			Fault: "form", Message: "this is the receipt of a private event, and its salt is missing or malformed",
			Hint: "Use the whole file that `mir events show` writes.",
		}
	}
	if translog.CheckCommitment(entry.Record, protocol.Commitment(salt, claim.RecordHash()), event.List) != nil {
		return &cli.Rejection{
			Fault: "claim", Message: other,
			Hint: "The claim or the salt is not the original one, or the member list has been changed or left out.",
		}
	}
	return nil
}
