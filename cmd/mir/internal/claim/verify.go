package claim

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/document"
	"mirnode/internal/format/sharelink"
	"mirnode/protocol"
	"mirnode/verifier"
)

func newClaimVerifyCommand() *cobra.Command {
	var ndjson, details bool
	cmd := &cobra.Command{
		Use:   "verify [FILE | CLAIM-ID | LINK | -]...",
		Short: "Verify claims",
		Long: "Verifies claims with the keys that their domains publish, or with those of a file, which needs no\n" +
			"network. The exit code is 0 if all were accepted, 1 if one was rejected, 3 if a key could not be\n" +
			"looked up because the domain does not answer. A saved proof gets no verdict and exit code 2:\n" +
			"check it with `mir lookup`, which also finds a claim in a message.\n\n" +
			"If you name a node, it is asked whether the key has ended, and the verdict is that of `mir lookup`.\n" +
			"The node learns only the domain, and the claim's ID if the key has ended. If it does not answer, the\n" +
			"command warns and goes on. With --keys, no node is asked about a file.\n\n" +
			"For an ID or a link, the claim is fetched from a node first. The exit code is also 1 if that node has\n" +
			"no public record of it.\n\n" +
			"A file may be in UTF-8 or UTF-16. Standard input is verified byte for byte, like a submission.\n\n" +
			"With --ndjson, reads one claim per line and writes one result per line in the same order:\n" +
			"{\"result\":\"ACCEPT\"} or {\"result\":\"REJECT\",\"code\":\"…\"}; {\"result\":\"UNREACHABLE\"}\n" +
			"if no verdict is possible now. Blank lines are skipped. With --json or --details each result also\n" +
			"has the line's number, from 1, the error and the hint.",
		Example: `  mir claim verify claim.json
  mir claim verify https://mir.example.com/a/claim_239d…
  mir claim verify --keys mir.json claim.json
  mir claim verify --ndjson --keys keys.json < claims.ndjson`,
		RunE: func(cmd *cobra.Command, args []string) error {
			policy, err := policyFromFlags(cmd)
			if err != nil {
				return err
			}
			records, err := cli.RecordArguments(args)
			if err != nil {
				return err
			}
			if records != nil {
				return verifyRecords(cmd, policy, records)
			}
			if details && !ndjson {
				return errors.New("--details is for --ndjson")
			}
			keys, err := keysource.ForClaims(cmd)
			if err != nil {
				return err
			}
			defer keys.Close() //nolint:errcheck // nothing was written
			v := fileVerifier{protocol: verifier.New(keys, verifier.Options{}), policy: policy}
			ends, err := keysource.NamedEnds(cmd)
			if err != nil {
				return err
			}
			if ends != nil {
				v.node = &Checker{cmd: cmd, node: ends.Node, ends: ends, policy: policy, keys: keys}
			}
			if len(args) == 0 {
				args = []string{cli.StdinName}
			}
			if ndjson {
				return verifyLines(cmd, v, keys.LineWork, args, details || cli.WantsJSON(cmd))
			}
			return verifyFiles(cmd, v, args)
		},
	}
	cmd.Flags().BoolVar(&ndjson, "ndjson", false, "read one claim per line, and write one result per line")
	cmd.Flags().BoolVar(&details, "details", false, "with --ndjson: also print the line number, the error and the hint")
	cli.AddReaderFlags(cmd, cli.LooksUp)
	keysource.AddFlags(cmd)
	cmd.Flags().Duration("max-age", 0, "reject claims whose timestamp is older, such as 24h (CLAIM_EXPIRED)")
	cmd.Flags().String("expect-domain", "", "reject the claims of any other domain (DOMAIN_MISMATCH)")
	cmd.Flags().Bool("no-expired-keys", false, "reject claims whose key has expired by now (KEY_EXPIRED)")
	return cmd
}

func policyFromFlags(cmd *cobra.Command) (verifier.Policy, error) {
	p := verifier.Policy{
		ExpectDomain: cli.Flag(cmd, "expect-domain"), NoExpiredKeys: cli.Flag(cmd, "no-expired-keys") == "true",
	}
	var err error
	if p.MaxAge, err = cmd.Flags().GetDuration("max-age"); err != nil {
		return p, err
	}
	if cmd.Flags().Changed("max-age") && p.MaxAge <= 0 {
		return p, fmt.Errorf("--max-age %v: give a time such as 24h or 30m", p.MaxAge)
	}
	if cmd.Flags().Changed("expect-domain") {
		p.ExpectDomain, err = cli.DomainFlag("expect-domain", p.ExpectDomain)
	}
	return p, err
}

// verifyRecords verifies claims that are named by their IDs, or by links.
func verifyRecords(cmd *cobra.Command, policy verifier.Policy, records []sharelink.Record) error {
	if cli.Flag(cmd, "ndjson") == "true" || cli.Flag(cmd, "details") == "true" {
		return errors.New("--ndjson and --details are for a file of claims, and not for an ID or a link")
	}
	for _, record := range records {
		if !record.IsClaim() {
			return cli.WithHint(record.ID+" is an assertion, and not a claim", "To verify it, run: mir lookup "+record.ID)
		}
	}
	node, err := cli.ReaderOfRecords(cmd, records)
	if err != nil {
		return err
	}
	checker := NewChecker(cmd, node)
	defer checker.Close()
	checker.policy = policy
	return cli.VerifyEach(cmd, records, checker.Show)
}

// fileVerifier verifies the claims that the user has given, instead of naming them.
type fileVerifier struct {
	protocol *verifier.Verifier
	policy   verifier.Policy
	node     *Checker // nil if no node is asked
}

// verify returns the protocol's verdict, and a report that also has what the node knows about the key.
func (v fileVerifier) verify(ctx context.Context, data []byte) (verifier.Verdict, *verifyReport) {
	verdict, err := v.protocol.Verify(ctx, data, v.policy)
	if report := v.node.withKeyEnd(verdict, err); report != nil {
		return verdict, report
	}
	return verdict, newVerifyReport(verdict, err)
}

// verifyFiles verifies one claim per file and prints each result.
func verifyFiles(cmd *cobra.Command, v fileVerifier, names []string) error {
	var tally outcomes
	unread := false
	for _, name := range names {
		data, err := readClaimToVerify(cmd, name)
		if err != nil && len(names) > 1 && cmd.Context().Err() == nil {
			cli.PrintError(cmd, err)
			unread = true
			continue
		} else if err != nil {
			return err
		}
		verdict, report := v.verify(cmd.Context(), data)
		if cmd.Context().Err() != nil {
			return cli.ErrInterrupted
		}
		tally.add(report.Result, report.Code)
		report.fromMirror = cli.HasOwnMirror(cmd) && cli.Flag(cmd, "keys") == ""
		if name == cli.StdinName && verdict.Code != "" && !bytes.Equal(textfile.Decode(data), data) {
			report.Hint =
				"It is in UTF-16 or has a byte order mark, and a claim is UTF-8 without one. Convert it, or name its " +
					"file: mir claim verify FILE"
		} else if verdict.Code == protocol.InvalidSchema {
			report.Hint = cmp.Or(hintInside(textfile.Decode(data), name, "verify"), report.Hint)
			if cli.IsList(data) {
				report.Error = "this is a list, not one claim"
			}
		}
		if verdict.Code == protocol.KeyNotFound && verdict.Claim != nil && cli.Flag(cmd, "keys") == "" {
			report.warnings = append(report.warnings, removedKeyNote(verdict.Claim))
		}
		if report.exit() == nil && v.node == nil && cli.Flag(cmd, "keys") == "" {
			report.warnings = append(slices.Clip(report.warnings), keysource.NotAsked)
		}
		if len(names) > 1 {
			report.File = name
		}
		text := func(out io.Writer) *cli.Page { return report.page(out, name) }
		if err := cli.Finish(cmd, nil, report, text); err != nil {
			return err
		}
	}
	if unread {
		return cli.Misuse(nil) // as for a single file that cannot be read
	}
	return tally.exit()
}

// readClaimToVerify reads an input that should be one claim. A saved proof is an error, because a rejection
// would speak against a proof that may be valid.
func readClaimToVerify(cmd *cobra.Command, name string) ([]byte, error) {
	data, err := cli.ReadDocument(cmd, name)
	if err == nil && document.Identify(data).Kind == document.Proof {
		return nil, cli.WithHint(cli.InputName(name)+" is not a claim by itself", hintInside(data, name, "verify"))
	}
	return data, err
}

// removedKeyNote explains the usual reason why a claim that was once valid is rejected.
func removedKeyNote(claim *protocol.Claim) string {
	return fmt.Sprintf("A claim verifies only while its key is published. If %s has removed an old key, ask it to "+
		"publish that key again in its mir.json, with an expiry time. To see whether a node accepted the claim while "+
		"the key was published, run: mir claim get %s", claim.Host(), claim.ID())
}

// verifyLines verifies one claim per line.
func verifyLines(cmd *cobra.Command, v fileVerifier, work cli.LineWork, names []string, details bool) error {
	if len(names) > 1 {
		return errors.New("--ndjson reads a single stream: name one file, or none to read standard input")
	}
	in, err := cli.OpenInput(cmd, names[0])
	if err != nil {
		return err
	}
	defer in.Close() //nolint:errcheck // a file that was only read
	var tally outcomes
	err = cli.ProcessLines(cmd.Context(), textfile.NewReader(in), cmd.OutOrStdout(), work,
		func(number int, line, answer []byte) []byte {
			cli.WarnSpansLines(cmd, number, line)
			_, report := v.verify(cmd.Context(), line)
			tally.add(report.Result, report.Code)
			if details {
				return appendLine(answer,
					lineReport{
						Line: number, Result: report.Result, Code: report.Code, Error: report.Error, Hint: report.Hint,
					})
			}
			return appendResult(answer, report)
		})
	if err != nil {
		return err
	}
	return tally.exit()
}

// lineReport is the detailed result for one line of a stream.
type lineReport struct {
	Line      int           `json:"line"` // from 1
	Result    string        `json:"result,omitzero"`
	Code      protocol.Code `json:"code,omitzero"`
	Error     string        `json:"error,omitzero"`
	Hint      string        `json:"hint,omitzero"`
	Canonical string        `json:"canonical,omitzero"`
}

func appendLine(b []byte, report lineReport) []byte {
	line, err := strictjson.Marshal(report)
	if err != nil { // it holds only valid UTF-8, so this cannot fail
		line = []byte(`{"result":"UNREACHABLE"}`)
	}
	return append(append(b, line...), '\n')
}

// appendResult appends a verdict as one line of JSON. Codes are plain ASCII, so nothing needs
// escaping.
func appendResult(b []byte, report *verifyReport) []byte {
	b = append(append(b, `{"result":"`...), report.Result...)
	if report.Code != "" {
		b = append(append(b, `","code":"`...), report.Code...)
	}
	return append(b, `"}`+"\n"...)
}
