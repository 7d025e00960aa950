package claim

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/protocol"
	"mirnode/verifier"
)

func newClaimCanonicalCommand() *cobra.Command {
	var form string
	var ndjson, details bool
	cmd := &cobra.Command{
		Use:   "canonical [FILE|-]",
		Short: "Print the canonical form of a claim: the bytes that are signed",
		Long: "Prints the bytes that a claim's signature covers, without a line break at the end.\n" +
			"With --ndjson, reads one claim per line and writes one canonical form per line; an invalid line\n" +
			"gives {\"result\":\"REJECT\",\"code\":\"…\"}. Blank lines are skipped. With --json or --details\n" +
			"each line is {\"line\":…,\"canonical\":\"…\"}, or has the error and the hint.",
		Example: `  mir claim canonical claim.json | cmp - canonical.txt`,
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if form != string(verifier.FormText) && form != string(verifier.FormSDK) {
				return fmt.Errorf("--form %q: give %s or %s", form, verifier.FormText, verifier.FormSDK)
			}
			if ndjson {
				return canonicalLines(cmd, cli.InputArgument(args), verifier.Form(form), details || cli.WantsJSON(cmd))
			}
			if details {
				return errors.New("--details is for --ndjson")
			}
			document, err := cli.ReadDocument(cmd, cli.InputArgument(args))
			if err != nil {
				return err
			}
			canonical, err := canonicalForm(document, verifier.Form(form))
			if err != nil {
				return cli.RejectInvalid(err)
			}
			if cli.WantsJSON(cmd) {
				sum := sha256.Sum256(canonical)
				return cli.PrintJSON(cmd, struct {
					Form      string `json:"form"`
					Canonical string `json:"canonical"`
					SHA256    string `json:"sha256"`
				}{form, string(canonical), hex.EncodeToString(sum[:])})
			}
			return cli.WriteData(cmd.OutOrStdout(), canonical)
		},
	}
	cmd.Flags().StringVar(&form, "form", string(verifier.FormText),
		"text: the form of the protocol's text; sdk: the form of the reference SDK")
	cmd.Flags().BoolVar(&ndjson, "ndjson", false, "read one claim per line, and write one canonical form per line")
	cmd.Flags().BoolVar(&details, "details", false, "with --ndjson: also print the line number, the error and the hint")
	return cmd
}

func canonicalForm(document []byte, form verifier.Form) ([]byte, error) {
	claim, err := protocol.ParseClaim(document)
	if err != nil {
		return nil, err
	}
	if form == verifier.FormSDK {
		return claim.CanonicalSDK()
	}
	return claim.Canonical(), nil
}

// canonicalLines writes one canonical form per line. It contains no line break, since all control
// characters are escaped.
func canonicalLines(cmd *cobra.Command, name string, form verifier.Form, details bool) error {
	in, err := cli.OpenInput(cmd, name)
	if err != nil {
		return err
	}
	defer in.Close() //nolint:errcheck // a file that was only read
	var refusals atomic.Int64
	err = cli.ProcessLines(cmd.Context(), textfile.NewReader(in), cmd.OutOrStdout(), cli.LineWork{PerBlock: 64, Ahead: 8},
		func(number int, line, answer []byte) []byte {
			cli.WarnSpansLines(cmd, number, line)
			canonical, err := canonicalForm(line, form)
			var refusal *protocol.Error
			if errors.As(err, &refusal) {
				refusals.Add(1)
				verdict := verifier.Verdict{Code: refusal.Code}
				if details {
					return appendLine(answer, lineReport{Line: number, Result: verdict.Result(), Code: refusal.Code,
						Error: refusal.Message, Hint: refusal.Hint})
				}
				return appendResult(answer, newVerifyReport(verdict, nil))
			}
			if details {
				return appendLine(answer, lineReport{Line: number, Canonical: string(canonical)})
			}
			return append(append(answer, canonical...), '\n')
		})
	if err != nil {
		return err
	}
	if refusals.Load() > 0 {
		return cli.Rejected(nil)
	}
	return nil
}
