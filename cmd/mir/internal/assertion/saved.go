package assertion

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
	"mirnode/translog"
)

const flagSavedKeys = "saved-keys"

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
			"mir lookup %s", lookupArgument(cmd, name, first))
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
		r, end := verifyAssertion(answer, o, "")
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
	addUnproved(saved, reports)
	if hash != "" {
		var mismatch *assertionReport
		if reports, mismatch = onlyAbout(hash, reports); mismatch != nil {
			return fail(mismatch.conclude(otherFile(hash)))
		}
	}
	for _, r := range reports {
		r.Open = append(r.Open, open...)
		r.genuine = true
		end = cmp.Or(end, r.limitToMirror(cmd, nil))
	}
	return reports, end
}

// lookupArgument returns what the user should look up after the proof with a name. It prefers the file of
// --file, and then a proof that names similar files, because a hash finds none.
func lookupArgument(cmd *cobra.Command, name string, r *assertionReport) string {
	file := cli.Flag(cmd, "file")
	if file == "" && len(r.question.Matches) > 0 {
		file = name
	}
	if file == "" || file == cli.StdinName {
		return r.Artifact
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
