package assertion

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/format/document"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

func newVerifyCommand() *cobra.Command {
	var about string
	cmd := &cobra.Command{
		Use:   "verify (FILE | ASSERTION-ID | -)",
		Short: "Verify an assertion's signature, issuer and log entry on this machine",
		Long: "Verifies an answer about one assertion, as `mir assert` saves it in .mir/receipts and\n" +
			"`mir assertion get --json` prints it. It checks that the issuer signed it with a key that was valid,\n" +
			"that the issuer belongs to its home node, and that the home's log contains it. It only needs the\n" +
			"home's key. With --key it makes no requests; otherwise it looks the key up in the home's domain. For\n" +
			"an ID, the answer is fetched from a node first, which need not be trusted. FILE may also be a saved\n" +
			"proof (`mir proof`): each record in it is verified, and its script is not run. The issuer's domain is\n" +
			"then asked whether it vouches for the keys that signed the assertion and its revocation.\n\n" +
			"FILE may also be a run's file of receipts, .mir/receipts/NAME.jsonl.gz, or its unpacked lines. Every\n" +
			"receipt is then verified, and those that fail are named. With --json, each gets one line. The exit\n" +
			"code is 1 if any receipt is invalid, or if the file is empty or cut off.\n\n" +
			"The log must belong to the expected network. That is the network of a verifier key, of --network, or\n" +
			"of the node that is asked (through --node or MIR_NODE, or to fetch an ID). The default is\n" +
			"production. Unless --key is given, that node is also asked for the issuer's newest record: the key\n" +
			"may have been revoked since, or the badge may have changed. For a saved proof, the node also\n" +
			"supplies the records by which later keys vouch for the one that signed.\n\n" +
			"The output says what was proved and what was not: no answer can prove that there is no later\n" +
			"revocation. Exit code 0: the answer is valid (even if the assertion is revoked, which is reported).\n" +
			"1: it is not. 3: the home's key or the node cannot be reached now, or --own-mirror leaves a part\n" +
			"unchecked. 2: FILE is a claim, which `mir lookup` checks.",
		Example: "  mir assertion verify .mir/receipts/assertion_5d2c….json --key " +
			"node1.example.com+a2c00981+Ae/t0PkF…\n" +
			"  mir assertion verify .mir/receipts/NAME.jsonl.gz\n" +
			"  mir assertion verify assertion_5d2c… --file photo.jpg",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, err := keysource.NewLogKeys(cmd)
			if err != nil {
				return err
			}
			defer keys.Close()
			in, err := openToVerify(cmd, args[0])
			if err != nil {
				return err
			}
			defer in.Close() //nolint:errcheck // it was only read
			input, err := readToVerify(args[0], in)
			if err != nil {
				return err
			}
			answer := input.answer
			found := document.Identify(answer)
			if found.Claim != "" || found.Kind == document.Several {
				return cli.WithHint(cli.InputName(args[0])+" has a claim, and is not an answer about an assertion",
					"To check the claim, run: mir lookup "+cli.ShellQuote(args[0]))
			}
			node, err := nodeToAsk(cmd, keys, args[0])
			if err != nil {
				return err
			}
			options, err := proofOptions(cmd, keys, node)
			if err != nil {
				return err
			}
			if input.list != nil {
				if about != "" && len(answer) > 0 {
					return cli.WithHint("--file is for a single receipt, but "+cli.InputName(args[0])+" is a list",
						"Leave out --file to verify the whole list, or give the ID of one assertion.")
				}
				return verifyList(cmd, args[0], input.list, options)
			}
			var hash string
			if about != "" {
				file, err := lookupArtifact(cmd, about)
				if err != nil {
					return err
				}
				hash = file.hash
			}
			if found.Kind == document.Proof {
				return verifySaved(cmd, args[0], string(answer), options, domainKeys(cmd, keys), hash)
			}
			report, end := verifyAssertion(answer, options, hash)
			if _, notID := assertionArgument(args[0]); end == nil && notID != nil {
				report.addLaterTheft(cmd, options)
			}
			end = report.limitToMirror(cmd, end)
			return cli.Finish(cmd, end, report, func(out io.Writer) *cli.Page { return report.page(out, args[0]) })
		},
	}
	addReadFlags(cmd)
	cmd.Flags().String(cli.FlagLogKey, "",
		"the home node's public key: its verifier key (name+hash+key), its 43 characters, or a file that contains "+
			"it\n"+
			"(PEM, mir.json or a verifier key), so that no key is looked up. Default: the keys that the home's "+
			"domain publishes")
	cmd.Flags().StringArray(keysource.FlagCosigner, nil,
		"verifier key (name+hash+key) of a node that must have cosigned the log, or a file that contains it; may be "+
			"repeated")
	cmd.Flags().String(flagNetwork, "", "the expected network: production, staging or development")
	cmd.Flags().Bool(flagSavedKeys, false,
		"trust the keys in a saved proof instead of looking them up; use this if its domains no longer exist")
	cmd.MarkFlagsMutuallyExclusive(flagSavedKeys, cli.FlagLogKey)
	keysource.AddPolicyFlag(cmd)
	keysource.AddVoucherFlag(cmd)
	cli.AddDiscoveryFlags(cmd)
	cmd.Flags().StringVar(&about, "file", "", "also check that the assertion is about this file")
	return cmd
}

// assertionReport is the result of verifying an assertion.
type assertionReport struct {
	cli.Verdict
	Code        protocol.Code `json:"code,omitzero"`
	AssertionID string        `json:"assertionId,omitzero"`
	ClaimID     string        `json:"claimId,omitzero"` // of a saved proof of a claim
	Type        string        `json:"type,omitzero"`
	Artifact    string        `json:"artifactHash,omitzero"`
	IssuerID    string        `json:"issuerId,omitzero"`
	IssuerName  string        `json:"issuerName,omitzero"`
	Home        string        `json:"home,omitzero"`
	Key         string        `json:"keyFingerprint,omitzero"`
	Origin      string        `json:"origin,omitzero"`
	Index       *uint64       `json:"index,omitzero"`
	LoggedAt    time.Time     `json:"loggedAt,omitzero"`
	Revoked     *bool         `json:"revoked,omitzero"`
	Superseded  bool          `json:"superseded,omitzero"`   // revoked and replaced
	Successor   string        `json:"supersededBy,omitzero"` // the replacement, if the answer proves it
	RevokedAt   time.Time     `json:"revokedAt,omitzero"`
	Reason      string        `json:"revocationReason,omitzero"`
	NotRevoked  time.Time     `json:"notRevokedAt,omitzero"`
	Cautions    []string      `json:"cautions,omitzero"` // about the issuer and its key
	Proved      []string      `json:"proved,omitzero"`
	Open        []string      `json:"notProved,omitzero"`
	Changed     []string      `json:"changedSince,omitzero"`

	genuine  bool   // every record of the saved proof, or of the node's answer, has verified
	doubtful bool   // some of what is not proved is a warning, which a short answer must keep
	keyEnded bool   // the rejection is for that, so other keys would not help
	outdated bool   // a node was asked, and may have later records about the issuer's keys
	stolen   bool   // the report already says that the domain has reported the key
	domain   string // that a saved proof gives the issuer; "" for none
	anchored bool   // that domain vouches for the signing key
	payload  *protocol.AssertionPayload
	says     words.Sentence
	cautions []words.Sentence

	// question is what a node is asked about a statement of a saved proof, and askedFile the hash of that
	// question's file.
	question  sharelink.Question
	askedFile string
}

// verifyAssertion verifies an answer. If hash is not "", the assertion must be about the file with
// that hash.
func verifyAssertion(answer []byte, o proof.Options, hash string) (*assertionReport, *cli.Exit) {
	v, err := proof.VerifyProof(answer, o)
	r := new(assertionReport)
	if err == nil {
		revocation, revokedAt := v.Revocation, v.Revoked.At
		if v.Decided != nil && v.Decided.Revoked {
			revocation, revokedAt = cmp.Or(v.Revocation, v.Reported), v.Decided.RevokedAt
		} else if v.Decided != nil {
			revocation = nil
		}
		revoked := revocation != nil
		payload := &v.Assertion.Payload
		*r = assertionReport{
			AssertionID: v.Assertion.ID(), Type: string(payload.Type), Artifact: fmt.Sprintf("%x", payload.Artifact),
			IssuerID: v.Issuer.ID, IssuerName: v.Issuer.Name, Home: v.Issuer.Home, Key: v.Key.Fingerprint,
			Origin: v.Logged.Origin, Index: &v.Logged.Index, LoggedAt: v.Logged.At, Revoked: &revoked,
			Proved: v.Proved, Open: v.Open, Changed: v.Changed, NotRevoked: v.NotRevokedAt, payload: payload,
		}
		r.outdated = v.Latest != nil && (v.Latest.Sequence > v.Issuer.Sequence || len(v.Latest.Keys) > 1)
		r.introduce(v, answer)
		if o.Evidence != nil {
			r.noteDomain(v)
		}
		r.doubtful = !r.anchored || revoked || v.Logged.Undated || len(r.cautions) > 0
		if revoked {
			r.RevokedAt, r.Reason = revokedAt, revocation.Reason
			r.Superseded = revocation.Action == protocol.ActionSupersede
		}
		if v.Successor != nil && (revoked || v.Decided == nil) {
			r.Successor = v.Successor.ID()
		}
		if hash != "" && hash != r.Artifact {
			err = otherFile(hash)
		}
	}
	return r.conclude(err)
}

// otherFile rejects a valid answer for the file with a hash.
func otherFile(hash string) *cli.Rejection {
	return &cli.Rejection{Message: "the answer is valid, but it is not about this file, whose SHA-256 is " + hash}
}

// introduce says who signed, by the issuer's newest record, and adds the pages' cautions.
func (r *assertionReport) introduce(v *proof.Verified, answer []byte) {
	var shown client.ProvenAssertion
	if json.Unmarshal(answer, &shown) != nil {
		shown.Assertion = client.Assertion{Type: v.Assertion.Payload.Type} // it then has no verified domain
	}
	a := cmp.Or(v.Decided, &shown.Assertion)
	r.stolen = a.KeyStolen
	if v.Latest != nil && v.Latest.Sequence > v.Issuer.Sequence {
		a.Issuer.Status = v.Latest.Status
	}
	if v.Compromised {
		a.CreatedAt, a.KeyCompromisedAt = v.Logged.At, v.Logged.At
		a.KeyStolenSince = time.Time{} // the proof has not confirmed a later date
	}
	if v.Decided != nil {
		r.says, r.cautions = words.Says(a), words.Cautions(a)
		for _, warning := range namesakeWarnings([]client.Assertion{*a}, []client.Assertion{shown.Assertion}) {
			r.cautions = append(r.cautions, words.Sentence{{Text: warning}})
		}
	} else {
		r.says, r.cautions = words.Proved(a, v.Issuer, v.Logged.At)
	}
	for _, caution := range r.cautions {
		r.Cautions = append(r.Cautions, caution.String())
	}
}

// conclude gives the report its verdict.
func (r *assertionReport) conclude(err error) (*assertionReport, *cli.Exit) {
	if wrong, ok := errors.AsType[*protocol.Error](err); ok {
		r.Code = wrong.Code
		err = &cli.Rejection{Message: wrong.Message, Hint: wrong.Hint}
	}
	var end *cli.Exit
	r.Verdict, end = cli.VerdictOf(err)
	return r, end
}

// shortened returns the report without its steps, for a look-up in a terminal.
func (r *assertionReport) shortened() *assertionReport {
	if !r.Accepted() {
		return r
	}
	short := *r
	short.Proved = []string{"The signatures verify on this machine. To see what that does and does not prove, add --" +
		flagVerbose + "."}
	if !r.doubtful {
		short.Open = nil
	}
	return &short
}

// page returns the report as text.
func (r *assertionReport) page(out io.Writer, name string) *cli.Page {
	page := r.Verdict.Page(out, name)
	if r.payload == nil {
		issuer.AddCautions(page, r.cautions)
	} else {
		page.Add("type", r.Type)
		page.Fact("says", issuer.Spans(page, r.says)...)
		issuer.AddCautions(page, r.cautions)
		page.Fact("name", issuer.ChosenName(words.Name(&client.Issuer{Name: r.IssuerName}))...)
		page.Add("about", r.Artifact)
		if *r.Revoked {
			title, text := "REVOKED", "its issuer revoked it"
			if r.Superseded {
				title, text = "SUPERSEDED", "its issuer replaced it with "+cmp.Or(r.Successor, "another one")
			}
			ending := []cli.Span{cli.Trusted(text + " at " + cli.FormatTime(r.RevokedAt))}
			if r.Reason != "" {
				ending = append(ending, cli.Trusted(": "), cli.Untrusted(r.Reason))
			}
			page.Fact(title, ending...)
		}
		page.Fact("scope", cli.Untrusted(r.payload.Scope))
		page.Fact("context", cli.Untrusted(r.payload.Context))
		page.Add("assertion", r.AssertionID)
	}
	for _, part := range []struct {
		label     string
		sentences []string
	}{{"SINCE THEN", r.Changed}, {"proved", r.Proved}, {"not proved", r.Open}} {
		for _, sentence := range part.sentences {
			page.Add(part.label, sentence)
			part.label = "" // only at the first
		}
	}
	return page
}
