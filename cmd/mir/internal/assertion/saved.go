package assertion

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/protocol"
	"mirnode/translog"
)

const flagSavedKeys = "saved-keys"

// NewProofCommand returns `mir proof`.
func NewProofCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "proof (FILE | SHA-256 | LINK | ASSERTION-ID | CLAIM-ID)",
		Short: "Save what is on record as one HTML file that verifies itself offline",
		Long: "Saves the assertions about a file, one of them, or a claim, with keys, receipts and cosignatures,\n" +
			"and prints the name of the new file. Any browser opens it. `mir assertion verify FILE.html` checks\n" +
			"it independently.\n\n" +
			"Exit code 0: saved. 1: nothing is on record, which is not evidence of anything. 3: the node does not\n" +
			"answer.",
		Example: "  mir proof photo.jpg --out photo-proof.html",
		Args:    cobra.ExactArgs(1),
		RunE:    saveProof,
	}
	addReadFlags(cmd)
	cmd.Flags().String("out", "", "new file to write; - is standard output (default: mir-proof-….html)")
	return cmd
}

func saveProof(cmd *cobra.Command, args []string) (err error) {
	about := new(artifact)
	if records, _ := recordArguments(args); records != nil { // one argument cannot be a mixture
		about.hash, about.node = records[0].ID, records[0].Site
	} else if about, err = lookupArtifact(cmd, args[0]); err != nil {
		return err
	}
	path := cmp.Or(cli.Flag(cmd, "out"), "mir-proof-"+about.hash[len(about.hash)-64:][:12]+".html")
	if path != cli.StdinName && cli.Exists(path) {
		return cli.WithHint(path+" already exists and will not be overwritten", "Name another file with --out.")
	}
	node, err := lookupClient(cmd, []*artifact{about})
	if err != nil {
		return err
	}
	_, page, err := askProof(node, about.hash)
	if err != nil {
		return err
	}
	if path == cli.StdinName {
		_, err = cmd.OutOrStdout().Write(page)
		return err
	}
	if err := atomicfile.WriteFile(path, page, 0o644); err != nil {
		return fmt.Errorf("--out %s: %w", path, cmp.Or(errors.Unwrap(err), err))
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, map[string]string{"file": path})
	}
	return cli.Print(cmd, "%s\n", path)
}

// askProof gets the proof about a file's hash, or about the ID of a claim or an assertion, and its page.
func askProof(node *cli.Client, id string) (saved *proof.Saved, page []byte, _ error) {
	answer, err := node.Ask(http.MethodGet, "/proof/"+id, "", nil)
	if err != nil {
		return nil, nil, err
	}
	if err := answer.Err(); err != nil {
		return nil, nil, err
	}
	if saved, err = proof.ReadSaved(string(answer.Body)); err != nil {
		return nil, nil, cli.WrongAnswer("it is not a proof")
	}
	if !isAbout(saved, id) {
		return nil, nil, cli.WrongAnswer("it is not a proof about %s", id)
	}
	return saved, answer.Body, nil
}

// isAbout reports whether a proof has a signed record with this ID, or about the file with this hash.
func isAbout(saved *proof.Saved, id string) bool {
	if saved.Claim != nil {
		claim, err := protocol.ParseClaim([]byte(saved.Claim.Record))
		return err == nil && strings.EqualFold(claim.ID(), id)
	}
	return slices.ContainsFunc(saved.Assertions, func(raw json.RawMessage) bool {
		var proven client.ProvenAssertion
		_ = json.Unmarshal(raw, &proven) // a malformed proof has no record
		record, err := protocol.ParseAssertion([]byte(proven.Proof.Record))
		if err != nil {
			return false
		}
		return strings.EqualFold(record.ID(), id) || strings.EqualFold(fmt.Sprintf("%x", record.Payload.Artifact), id)
	})
}

// verifySaved verifies a saved proof. It prints a report for each record, or that of the first that fails.
func verifySaved(cmd *cobra.Command, name, page string, o proof.Options, keys proof.DomainKeys, hash string) error {
	reports, end := checkSaved(cmd, page, o, keys, hash)
	if end != nil && end.Err != nil {
		return end
	}
	for _, r := range reports {
		if err := cli.Finish(cmd, nil, r, func(out io.Writer) *cli.Page { return r.page(out, name) }); err != nil {
			return err
		}
		keyless := r.Code == protocol.KeyNotFound || (!r.Accepted() && r.Code == "" && r.payload == nil)
		if keyless && !r.keyEnded && cli.Flag(cmd, flagSavedKeys) != "true" {
			cli.Note(cmd, "If the domain no longer publishes the key, use --%s to trust the keys in the file.",
				flagSavedKeys)
		}
	}
	if first := reports[0]; first.genuine && first.payload != nil && !cli.WantsJSON(cmd) {
		cli.Note(cmd, "This may have been revoked since, or more may have been said. To see the current record, run: "+
			"mir lookup %s", lookupArgument(cmd, first.Artifact))
	}
	if end == nil {
		return nil
	}
	return end
}

// checkSaved returns a report for each record of a saved proof, or that of the first that fails, and how a
// command that verifies the proof ends.
func checkSaved(
	cmd *cobra.Command, page string, o proof.Options, keys proof.DomainKeys, hash string,
) (reports []*assertionReport, end *cli.Exit) {
	fail := func(r *assertionReport, end *cli.Exit) ([]*assertionReport, *cli.Exit) {
		return []*assertionReport{r}, r.limitToMirror(cmd, end)
	}
	saved, err := proof.ReadSaved(page)
	if err != nil {
		return fail(new(assertionReport).conclude(err))
	}
	open := []string{"that a browser shows the same for this file: rely on this output instead"}
	if cli.Flag(cmd, flagSavedKeys) == "true" {
		keys = func(domain string) ([]protocol.DomainKey, error) {
			own, err := saved.KeysOf(domain)
			for _, key := range own {
				if line := "that " + domain + " had the key " +
					protocol.EncodePublicKey(key.Public); !slices.Contains(open, line) {
					open = append(open, line)
				}
			}
			return own, err
		}
		o.Keys, o.Latest, o.Retired = keys.Public, nil, nil
		o.Domains = nil
		open = append(open, "WHOSE KEYS THESE ARE: they come from the file, and a forger would put in their own")
	}
	o.Indexes, o.Evidence = saved.Indexes, append([]string{}, saved.Evidence...) // not nil, even if it is empty
	for _, answer := range saved.Assertions {
		r, end := verifyAssertion(answer, o, hash)
		if end == nil && r.outdated {
			r = withLaterRecords(cmd, r, answer, o)
		}
		if reports = append(reports, r); end != nil {
			return fail(r, end)
		}
		r.addLaterTheft(cmd, o)
	}
	if saved.Claim != nil {
		if hash != "" || o.Cosigners != nil {
			return nil, cli.Misuse(errors.New("this is the proof of a claim: --file and --cosigner are for assertions"))
		}
		network := cmp.Or(o.Network, protocol.Production)
		r, end := verifySavedClaim(cmd, saved.Claim, o.Retired, network, keys)
		if end == nil && o.Policy != nil {
			r, end = r.addWitnesses(saved.Claim.Witnesses(o.Policy))
		}
		if reports = append(reports, r); end != nil {
			return fail(r, end)
		}
	}
	for _, r := range reports {
		r.Open = append(r.Open, open...)
		r.genuine = true
		end = cmp.Or(end, r.limitToMirror(cmd, nil))
	}
	return reports, end
}

// lookupArgument returns what the user should look up next. It prefers the file of --file to its hash,
// because only the file finds statements about the original of a copy.
func lookupArgument(cmd *cobra.Command, hash string) string {
	file := cli.Flag(cmd, "file")
	if file == "" || file == cli.StdinName {
		return hash
	}
	return cli.Printable(cli.ShellQuote(file))
}

// addWitnesses adds the result of checking a claim's receipt against a policy.
func (r *assertionReport) addWitnesses(found []translog.Cosignature, err error) (*assertionReport, *cli.Exit) {
	if err != nil {
		return new(assertionReport).conclude(err)
	}
	for _, witness := range found {
		r.Proved = append(r.Proved, fmt.Sprintf("The witness %s cosigned a checkpoint with this entry, at %s by its "+
			"clock.", witness.Name, cli.FormatTime(witness.Time)))
	}
	return r, nil
}
