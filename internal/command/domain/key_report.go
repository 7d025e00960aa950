package domain

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/command/keyfile"
	"mirnode/internal/signing/disown"
	"mirnode/protocol"
	"mirnode/words"
)

// This file tells the owner about a reported key: where it is published, what it has signed, and
// whether the report counts.

// reportedKey is what a node knows about one key of a domain.
type reportedKey struct {
	*client.KeyReport
	cmd         *cobra.Command
	fingerprint string
}

// askAboutKey asks the command's node about a key. A node before version 0.8 leaves Use nil.
func askAboutKey(cmd *cobra.Command, domain, fingerprint string) (*reportedKey, error) {
	node, err := cli.NewClient(cmd)
	if err != nil {
		return nil, err
	}
	path := "/domains/" + domain + "/keys"
	report, _, err := cli.Get[client.KeyReport](node, path+"?key="+fingerprint)
	if err != nil && cli.FaultOf(err).Refusal != nil {
		report, _, err = cli.Get[client.KeyReport](node, path)
	}
	return &reportedKey{KeyReport: report, cmd: cmd, fingerprint: fingerprint}, err
}

// askForDate shows what the owner needs to choose a report's date, and returns the error that asks for it.
func askForDate(cmd *cobra.Command, domain, fingerprint string) error {
	const missing = "nothing was sent, because a report needs --since"
	k, err := askAboutKey(cmd, domain, fingerprint)
	if err != nil {
		return err
	}
	k.notePlaces()
	k.noteUse()
	for _, n := range disown.Reports(k.KeyFacts, fingerprint) {
		cli.Note(cmd, "The key %s has reported it, with the date %s. %s", short(n.SignedBy),
			n.Since.UTC().Format(time.RFC3339), disown.Explain(n))
	}
	since := "TIME"
	if k.Use != nil && !k.Use.Since.IsZero() {
		since = disown.SuggestedDate(k.Use.Since).Format(time.RFC3339)
	}
	return cli.WithHint(missing, fmt.Sprintf("If the key was stolen, give the time of the theft. If it was never "+
		"yours, run: mir key compromised %s --stolen %s --since %s --key %s%s", domain, fingerprint, since,
		cli.ShellQuote(k.signerFile()), sameTarget(cmd)))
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
	files, _ := filepath.Glob(filepath.Join(filepath.Dir(keyfile.DefaultFile), "*.pem")) // the pattern is valid
	for _, signer := range disown.Signers(k.KeyReport, k.fingerprint) {
		for _, file := range files {
			if keyfile.FingerprintOf(file) == signer {
				return file
			}
		}
	}
	return unknownSignerFile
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
	if use.Since.IsZero() {
		cli.Note(k.cmd,
			"warning: this node has no record that the domain ever published the key. Check the fingerprint.")
	}
	cli.Note(k.cmd, "The key has signed %s and %s.", cli.Plural(use.Claims, "claim"),
		cli.Plural(use.Assertions, "assertion"))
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
	checkLater := fmt.Sprintf("To check the report later, run: mir domain check %s%s", notice.Domain,
		cli.SameFlags(cmd, cli.FlagCAFile))
	if node := cli.Setting(cmd, cli.FlagNode, cli.EnvNode); node != "" {
		checkLater += " --node " + cli.ShellQuote(node)
	}
	k, err := askAboutKey(cmd, notice.Domain, notice.Compromised)
	if err != nil {
		cli.Note(cmd, "The node did not say whether the report counts. %s", checkLater)
		return
	}
	k.notePlaces()
	k.noteUse()
	_, signer := notice.Signer()
	for _, n := range disown.Reports(k.KeyFacts, k.fingerprint) {
		if n.SignedBy != signer {
			continue
		}
		lacksLink := !n.Counts() && (n.Unmet == "" || n.Unmet == client.UnmetNotOlder)
		vouched := (n.Counts() || lacksLink) && !n.SignerRevoked && k.noteVouching(n)
		if vouched && lacksLink && k.Use.Claims == 0 && !k.Use.Incomplete {
			continue // there are no claims to flag
		}
		cli.Note(cmd, "%s", disown.Explain(n))
		switch {
		case disown.Misses(n, k.Use):
			cli.Note(cmd, "%s", words.Text("not-ours.late"))
		case n.Counts(), vouched:
		case lacksLink:
			cli.Note(cmd, "For an issuer's assertions, the notice counts if its key has vouched for the stolen one, "+
				"which `mir issuer key list` shows. If it has vouched only until an earlier date, run: %s",
				k.vouchCommand(n.Since))
		default:
			cli.Note(cmd, "%s", checkLater)
		}
	}
	cli.Note(cmd, "If your issuer's verification is paused, put your records back, and run: "+
		"mir issuer verify-domain %s --check", notice.Domain)
}
