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
		return cli.WithHint(missing, "The node could not say what the key has signed: "+cli.FaultOf(err).Message)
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
	return "YOUR-OLDEST-KEY-FILE"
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
		cli.Note(k.cmd, "warning: this node has no record that the domain ever published the key. Check the fingerprint.")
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
		cli.Note(cmd, "%s", disown.Explain(n))
		switch {
		case disown.Misses(n, k.Use):
			cli.Note(cmd, "%s", words.Text("not-ours.late"))
		case n.Counts():
		case n.Unmet == "" || n.Unmet == client.UnmetNotOlder:
			cli.Note(cmd, "For an issuer's assertions, the notice counts if its key has vouched for the stolen one, "+
				"which `mir issuer key list` shows.")
		default:
			cli.Note(cmd, "%s", checkLater)
		}
	}
}
