package node

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/filelock"
	"mirnode/internal/command/cli"
	"mirnode/internal/moderation/restore"
)

// notJournalled lists what the node cannot repeat after any restore.
var notJournalled = []string{
	"Plans that you ended or changed: mir admin issuer list",
	"Peers that you blocked: mir admin peer block DOMAIN",
	"Organisations whose owners all joined after the backup. The node's log names those with a new owner.",
	"Accounts, passkeys, API keys, event keys and webhooks that were created later are gone. Tell their owners.",
	"Revocations of assertions and denials that no peer returns must be signed again. `mir status` names them.",
}

// journalled lists what the node repeats by itself if it has its file of revocations.
var journalled = []string{
	"API keys that were revoked or rotated: mir admin issuer show ID",
	"Accounts that were deleted: mir admin account list",
	"Invitations that were withdrawn: mir admin account invitations",
	"Members who were removed or demoted, deleted organisations and moved issuers. Ask the owners.",
	"Removed passkeys, unlinked subjects, removed webhooks and withdrawn event keys. Ask their owners.",
	"Unless peers return them: erased claims, suspended issuers and revoked signing keys.",
	"Unless peers return them: revoked assertions, and denials. Ask the issuers to sign them again.",
}

// reviewList returns what the operator has to review after a restore, one item on each line.
func reviewList(incomplete bool, indent string) string {
	items := notJournalled
	if incomplete {
		items = slices.Concat(journalled, notJournalled)
	}
	return indent + "* " + strings.Join(items, "\n"+indent+"* ")
}

const acknowledgeHint = "When you have finished, run: mir admin acknowledge-restore"

// noteReview tells the operator after `mir restore` how to start the node, what the node will repeat,
// and what it will not. fresh is set if the restore has replaced no data.
func noteReview(cmd *cobra.Command, folder restore.Folder, fresh bool) error {
	config, err := loadConfig(cmd)
	if err != nil {
		return err
	}
	inspect := "mir node --inspect --data-dir " + cli.ShellQuote(string(folder))
	if settings := cli.ConfigFile(cmd); settings != "" {
		inspect += " --config " + cli.ShellQuote(settings)
	}
	if filelock.Taken(config.Origin.SignedFile) {
		cli.Note(cmd, "The node is still running on its own data. To look at this copy, run: %s", inspect)
		cli.Note(cmd, "To replace the node's data instead, stop the node and restore the backup again.")
		return nil
	}
	if config.Domain != "" && fresh {
		cli.Note(cmd, "If this is only a rehearsal, skip the advice below and run: %s", inspect)
	}
	cli.Note(cmd, "If the node has no peers, set origin.epoch to one more than the highest number that it has "+
		"used. Then start the node. Any peers will return the records that came after the backup.")
	if cli.ConfigFile(cmd) == "" {
		cli.Note(cmd, "The variable for origin.epoch is MIR_ORIGIN_EPOCH.")
	}
	file, err := config.RevocationsFile()
	if err != nil {
		return err
	}
	review, err := folder.Forecast(file)
	switch {
	case err != nil:
		return err
	case !review.Incomplete:
		cli.Note(cmd, "When it starts, the node ends all sessions and repeats the revocations, deletions and erasures "+
			"that it recorded until it stopped at %s. Leave %s in place, and review what else changed after the "+
			"backup:", inUTC(review.Until), file)
	case review.Since.IsZero():
		cli.Note(cmd, "warning: this backup was made by an earlier version, which did not record revocations. The node "+
			"ends all sessions and repeats what is in %s, but it cannot repeat anything that was revoked before the "+
			"upgrade. You must review these:", file)
	case review.Until.IsZero():
		cli.Note(cmd, "warning: %s is missing, damaged or incomplete, so the node may not repeat what was revoked after "+
			"the backup. If you have a newer copy of that file, put it there before you start the node. Otherwise "+
			"you must review these:", file)
	default:
		cli.Note(cmd, "warning: the node ends all sessions and repeats the revocations in %s, but it can show that they "+
			"are complete only up to %s. You must review these:", file, inUTC(review.Until))
	}
	for line := range strings.SplitSeq(reviewList(review.Incomplete, "  ")+"\n"+acknowledgeHint, "\n") {
		cli.Note(cmd, "%s", line)
	}
	return nil
}

func inUTC(t time.Time) string { return t.UTC().Format(time.DateTime) + " UTC" }

// revocations adds a restore that waits for its review, and a fault of the file of revocations.
func (s *screen) revocations() {
	if fault := s.Machine.RevocationsError; fault != "" {
		s.needs("a restore could undo revocations, because their file cannot be used: "+fault,
			"Let the node's user write to that file and its folder, and restart the node. To use another folder, stop "+
				"the node, copy origin.signed_file and the file that ends in .revocations there, and change that setting.")
	}
	r := s.Machine.Restore
	if r == nil {
		return
	}
	problem := "the data was restored, and the node has repeated later revocations, deletions and erasures"
	switch {
	case r.Incomplete && r.Until.IsZero():
		problem = "revoked access may work again: the data was restored or moved without a complete file of revocations"
	case r.Incomplete:
		problem = "revoked access may work again: the data was restored, and the node can show that it has repeated " +
			"all revocations only up to " + inUTC(r.Until)
	case !r.Until.IsZero():
		problem += " up to " + inUTC(r.Until)
	}
	since := "the backup was made"
	if !r.Since.IsZero() {
		since = inUTC(r.Since)
	}
	s.needs(problem, "Review what changed after %s:\n%s\n    %s", since, reviewList(r.Incomplete, "      "), acknowledgeHint)
	s.lost()
}

// maxLostLines is how many lost records of each kind get a line.
const maxLostLines = 20

// awaitsOwnRecords reports whether peers may still return records of the node's own log. A restored
// node accepts no claims until it has compared that log with their copies.
func (s *screen) awaitsOwnRecords() bool {
	incomplete := func(log client.HeldLog) bool { return log.Own && log.Missing+log.Quarantined > 0 }
	return len(s.Peers) > 0 && (!s.Ready || slices.ContainsFunc(s.Logs, incomplete))
}

// lost names the records that issuers have to sign again.
func (s *screen) lost() {
	var revocations, denials []string
	for _, r := range s.Machine.Lost {
		if r.Revocation {
			revocations = append(revocations, cli.Printable(r.IssuerID+" revoked "+r.AssertionID))
		} else {
			denials = append(denials, cli.Printable(r.IssuerID+" denied the file "+r.ArtifactHash))
		}
	}
	list := func(lines []string) string {
		if len(lines) > maxLostLines {
			lines = append(lines[:maxLostLines], "`mir status --json` lists all of them.")
		}
		return "      * " + strings.Join(lines, "\n      * ")
	}
	problem, ask := "the restore has lost ", "Ask"
	if s.awaitsOwnRecords() {
		problem, ask = "peers have not yet returned ", "Check again in a few minutes. If no peer has the records, ask"
	}
	if len(revocations) > 0 {
		s.needs(problem+"the revocation of "+cli.Plural(len(revocations), "assertion"),
			"This node withholds those assertions, but other nodes may show them as active. %s each issuer to run "+
				"`mir assertion revoke ID` again, without a reason:\n%s", ask, list(revocations))
	}
	if len(denials) > 0 {
		s.needs(problem+cli.Plural(len(denials), "denial"),
			"%s each issuer to sign its NOT_ISSUED_BY again:\n%s", ask, list(denials))
	}
}

func newAcknowledgeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "acknowledge-restore",
		Short: "Confirm that you have reviewed what a restore may have undone",
		Long: "After a restore, `mir status` lists what you have to review. This command removes that list.\n" +
			"If the restore has made answers say that they may be incomplete, it ends that too.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			operator, err := cli.NewOperatorClient(cmd)
			if err != nil {
				return err
			}
			return cli.Show(operator, http.MethodPost, "/admin/restore/acknowledge", struct{}{},
				func(answer *client.Acknowledgement) error {
					if !answer.Acknowledged {
						return cli.Print(cmd, "No restore was waiting for a review.\n")
					}
					return cli.Print(cmd, "The restore is acknowledged.\n")
				})
		},
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}
