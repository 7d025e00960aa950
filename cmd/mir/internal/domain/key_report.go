package domain

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/cmd/mir/internal/stolen"
	"mirnode/internal/base/amount"
	"mirnode/internal/reading/words"
	"mirnode/internal/signing/disown"
	"mirnode/protocol"
)

// This file tells the owner about a reported key: where it is published, what it has signed, and
// whether the report counts.

// reportedKey is what a node knows about one key of a domain.
type reportedKey struct {
	*client.KeyReport
	cmd         *cobra.Command
	node        *cli.Client
	fingerprint string
}

// askAboutKey asks the command's node about a key. Use is nil if the node refuses to search for
// the key's records, which is rate-limited.
func askAboutKey(cmd *cobra.Command, domain, fingerprint string) (*reportedKey, error) {
	node, err := cli.NewClient(cmd)
	if err != nil {
		return nil, err
	}
	return askNodeAboutKey(cmd, node, domain, fingerprint)
}

func askNodeAboutKey(cmd *cobra.Command, node *cli.Client, domain, fingerprint string) (*reportedKey, error) {
	path := "/domains/" + domain + "/keys"
	report, _, err := cli.Get[client.KeyReport](node, path+"?key="+fingerprint)
	if err != nil && cli.FaultOf(err).Refusal != nil {
		report, _, err = cli.Get[client.KeyReport](node, path)
	}
	return &reportedKey{KeyReport: report, cmd: cmd, node: node, fingerprint: fingerprint}, err
}

func (k *reportedKey) facts() client.KeyFacts { return disown.FactsOf(k.KeyReport, k.fingerprint) }

func (k *reportedKey) reports() []disown.Report { return disown.Reports(k.facts(), k.isSeen()) }

func (k *reportedKey) isContinuedBy(signer string) bool {
	return slices.Contains(disown.Successors(k.KeyReport, k.fingerprint), signer)
}

// isReportedBy reports whether a signer has already reported the key with this date, so that
// repeating the notice changes nothing.
func (k *reportedKey) isReportedBy(signer string, since time.Time) bool {
	return slices.ContainsFunc(k.reports(), func(r disown.Report) bool {
		return r.SignedBy == signer && r.Since.Equal(since)
	})
}

// isSeen reports whether the node has any trace of the key.
func (k *reportedKey) isSeen() bool {
	isUsed := k.Use != nil && !k.Use.Since.IsZero()
	return isUsed || disown.HasTrace(k.facts()) || disown.IsPublished(k.KeyReport, k.fingerprint)
}

// isUnknown reports whether the node has searched for the key in vain.
func (k *reportedKey) isUnknown() bool { return k.Use != nil && !k.isSeen() }

// warnOfUnknown shows the whole fingerprint, because a mistyped one looks right when it is shortened.
func (k *reportedKey) warnOfUnknown() {
	cli.Note(k.cmd, "warning: this node has no record that the domain ever published the key. "+
		"Check the fingerprint: %s", k.fingerprint)
}

// askForDate shows what the owner needs to choose a report's date, and returns the error that asks for it.
func askForDate(cmd *cobra.Command, domain, fingerprint string) error {
	const missing = "nothing was sent, because a report needs --since"
	k, err := askAboutKey(cmd, domain, fingerprint)
	if err != nil {
		return err
	}
	cli.WarnOfCoverage(cmd, k.node)
	if k.isUnknown() {
		k.warnOfUnknown()
	}
	k.notePlaces()
	k.noteUse()
	for _, n := range k.reports() {
		cli.Note(cmd, "The key %s has reported it, with the date %s. %s", short(n.SignedBy),
			n.Since.UTC().Format(time.RFC3339), n.Explain())
	}
	since := "TIME"
	if k.Use != nil && !k.Use.Since.IsZero() {
		since = disown.SuggestedDate(k.Use.Since).Format(time.RFC3339)
	}
	return cli.WithHint(missing, fmt.Sprintf("If the key was stolen, give the time of the theft. If it was never "+
		"yours, run: %s %s --stolen %s --since %s --key %s", cli.Suggested(cmd, "mir key compromised", flagNetwork),
		domain, fingerprint, since, cli.ShellQuote(k.signerFile())))
}

// askForSigner returns the error for a report without --key in a folder that lacks the default key. It
// does not advise a new key, which could not report an older one.
func askForSigner(cmd *cobra.Command, domain, fingerprint string) error {
	file := unknownSignerFile
	if cli.Flag(cmd, flagSave) == "" { // with --save, no node is asked
		if k, err := askAboutKey(cmd, domain, fingerprint); err == nil {
			file = k.signerFile()
		}
	}
	return cli.WithHint("there is no key at "+keyfile.DefaultFile,
		"Name a key that your domain publishes, by adding: --key "+cli.ShellQuote(file))
}

// unknownSignerFile is the placeholder for the signing key in a suggested command.
const unknownSignerFile = "YOUR-OLDEST-KEY-FILE"

// signerFile returns the file that --key names, or else that of the oldest published key in the usual
// folder, or else a placeholder.
func (k *reportedKey) signerFile() string {
	if k.cmd.Flags().Changed("key") {
		return cli.Flag(k.cmd, "key")
	}
	for _, signer := range disown.Signers(k.KeyReport, k.fingerprint, time.Now()) {
		if file := findKeyFile(signer, cli.DefaultFolder); file != "" {
			return file
		}
	}
	return unknownSignerFile
}

// findKeyFile returns a PEM file in one of some folders that holds a key, or "".
func findKeyFile(fingerprint string, folders ...string) string {
	for _, folder := range folders {
		files, _ := filepath.Glob(filepath.Join(folder, "*.pem")) // a folder with an odd name has no matches
		for _, file := range files {
			if keyfile.FingerprintOf(file) == fingerprint {
				return file
			}
		}
	}
	return ""
}

// notePlaces says where the key is still published.
func (k *reportedKey) notePlaces() {
	places := disown.Places(k.KeyReport, k.fingerprint)
	for _, place := range places {
		cli.Note(k.cmd, "%s", place)
	}
	if len(places) == 0 {
		cli.Note(k.cmd, "%s", words.Text("not-ours.gone"))
		return
	}
	cli.Note(k.cmd, "%s %s.", words.Text("not-ours.cached"), cli.FormatTime(k.ExpiresAt))
}

// noteUse lists what the key has signed.
func (k *reportedKey) noteUse() {
	use := k.Use
	if use == nil {
		return
	}
	cli.Note(k.cmd, "The key has signed %s and %s.", amount.Count(use.Claims, "claim"),
		amount.Count(use.Assertions, "assertion"))
	for _, record := range use.Records {
		cli.Note(k.cmd, "  %s  %s  %s", cli.FormatTime(record.LoggedAt), record.Type, record.ID)
	}
	if len(use.Records) < use.Claims+use.Assertions {
		cli.Note(k.cmd, "%s", words.Text("not-ours.signed.earliest", len(use.Records)))
	}
	if use.Incomplete {
		cli.Note(k.cmd, "%s", words.Text("not-ours.signed.incomplete"))
	}
}

// noteReport says what a notice that was just logged has achieved.
func noteReport(cmd *cobra.Command, notice *protocol.KeyCompromise) {
	// That command asks no node unless one is named.
	checkLater := cli.Suggested(cmd, "To check the report later, run: mir domain check "+notice.Domain+
		" --node "+cli.ShellQuote(cli.ReadContext(cmd).Node))
	k, err := askAboutKey(cmd, notice.Domain, notice.Compromised)
	if err != nil {
		cli.Note(cmd, "The node did not say whether the report counts. %s", checkLater)
		return
	}
	k.notePlaces()
	k.noteUse()
	_, signer := notice.Signer()
	for _, n := range k.reports() {
		if n.SignedBy != signer {
			continue
		}
		if !n.Since.Equal(notice.Since) {
			cli.Note(cmd, "This report has no effect. The node keeps another one by the same key, with the date %s. "+
				"To correct that date, sign a new report with a working key that your domain publishes.",
				n.Since.UTC().Format(time.RFC3339))
			continue
		}
		cli.Note(cmd, "%s", n.Explain())
		k.noteVouching(n)
		if uncovered := n.Uncovered(k.Use); uncovered != "" {
			cli.Note(cmd, "%s", uncovered)
		}
		switch {
		case n.CoversAll():
		case n.Theft != nil, lacksLink(n):
			stolen.Key{Domain: notice.Domain, Fingerprint: k.fingerprint, Since: n.Since}.NoteClaims(cmd, k.node)
		default:
			cli.Note(cmd, "%s", checkLater)
		}
	}
	cli.Note(cmd, "If your issuer's verification is paused, put your records back, and run: "+
		"mir issuer verify-domain %s --check", notice.Domain)
}
