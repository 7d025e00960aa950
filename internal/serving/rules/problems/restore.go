package problems

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/amount"
)

// acknowledgeRemedy is the last step of the review after a restore.
const acknowledgeRemedy = "When you have finished, run: mir admin acknowledge-restore"

// maxLostLines is how many lost records of each kind get a line.
const maxLostLines = 20

// Features says what a node has, so that the review after a restore leaves out the rest.
type Features struct {
	Issuers  bool // it has a domain, and so a log, peers and issuers
	Accounts bool // people can log in
}

// reviewItem is a line of the review, and the features without which it does not apply.
type reviewItem struct {
	needs Features
	text  string
}

var anyNode, withIssuers, withAccounts = Features{}, Features{Issuers: true}, Features{Accounts: true}

// notJournalled lists what the node cannot repeat after any restore.
var notJournalled = []reviewItem{
	{withIssuers, "Plans that you ended or changed: mir admin issuer list"},
	{withIssuers, "Peers that you blocked or unblocked: mir admin peer block DOMAIN, or mir admin peer unblock DOMAIN"},
	{withAccounts, "Organisations whose owners all joined after the backup. The node's log names those with a new " +
		"owner."},
	{withAccounts, "Accounts and passkeys that were created later are gone. Tell their owners."},
	{withIssuers, "API keys, event keys and webhooks that were created later are gone. Tell their owners."},
	{withIssuers, "Revocations of assertions and denials that no peer returns must be signed again. `mir status` " +
		"names them."},
}

// journalled lists what the node repeats by itself if it has its file of revocations.
var journalled = []reviewItem{
	{withIssuers, "Choices of public events. Tell the shops that had them to choose them again with " +
		"`mir issuer events start --public`. Until then, their new events stay private."},
	{withIssuers, "API keys that were revoked or rotated: mir admin issuer show ID"},
	{withAccounts, "Accounts that were deleted: mir admin account list"},
	{withAccounts, "Invitations that were withdrawn: mir admin account invitations"},
	{withAccounts, "Members who were removed or demoted, deleted organisations and moved issuers. Ask the owners."},
	{withAccounts, "Removed passkeys and unlinked subjects. Ask their owners."},
	{withIssuers, "Removed webhooks and withdrawn event keys. Ask their owners."},
	{anyNode, "Unless peers return them: erased claims."},
	{withIssuers, "Unless peers return them: erased private events and undone lists. The node tells shops if they " +
		"have to repeat those."},
	{withIssuers, "Unless peers return them: suspended issuers and revoked signing keys."},
	{withIssuers, "Unless peers return them: revoked assertions, and denials. Ask the issuers to sign them again."},
}

// Review returns the lines that tell the operator what to review after a restore. incomplete means that the node
// may not know of all revocations since the backup.
func Review(incomplete bool, has Features) []string {
	items := notJournalled
	if incomplete {
		items = slices.Concat(journalled, notJournalled)
	}
	var texts []string
	for _, item := range items {
		if (has.Issuers || !item.needs.Issuers) && (has.Accounts || !item.needs.Accounts) {
			texts = append(texts, item.text)
		}
	}
	return append(bulleted(texts), acknowledgeRemedy)
}

func bulleted(items []string) (lines []string) {
	for _, item := range items {
		lines = append(lines, "  * "+item)
	}
	return lines
}

// InUTC returns a time in the form in which the review after a restore shows it.
func InUTC(t time.Time) string { return t.UTC().Format(time.DateTime) + " UTC" }

func (f *finder) revocationsFile() {
	if fault := f.Machine.RevocationsError; fault != "" {
		f.add(RevocationsFile, "a restore could undo revocations, because their file cannot be used: "+fault,
			"Let the node's user write to that file and its folder, and restart the node. To use another folder, stop "+
				"the node, copy origin.signed_file and the file that ends in .revocations there, and change that setting.")
	}
}

// restore finds a restore that waits for its review.
func (f *finder) restore() {
	r := f.Machine.Restore
	if r == nil {
		return
	}
	message := "the data was restored, and the node has repeated later revocations, deletions and erasures"
	switch {
	case r.Incomplete && r.Until.IsZero():
		message = "revoked access may work again: the data was restored or moved without a complete file of revocations"
	case r.Incomplete:
		message = "revoked access may work again: the data was restored, and the node can show that it has repeated " +
			"all revocations only up to " + InUTC(r.Until)
	case !r.Until.IsZero():
		message += " up to " + InUTC(r.Until)
	}
	since := "the backup was made"
	if !r.Since.IsZero() {
		since = InUTC(r.Since)
	}
	has := Features{Issuers: f.Node.Domain != nil, Accounts: f.Machine.Accounts}
	steps := append([]string{"Review what changed after " + since + ":"}, Review(r.Incomplete, has)...)
	if r.Since.IsZero() {
		steps = slices.Insert(steps, 0, "If the node has started with empty data, stop it and restore a backup. "+
			"Peers return no accounts, API keys or private events.")
	}
	f.add(RestoreUnreviewed, message, steps...)
	f.lost()
}

// lost names the records that issuers have to sign again.
func (f *finder) lost() {
	var revocations, denials []string
	for _, r := range f.Machine.Lost {
		if r.Revocation {
			revocations = append(revocations, r.IssuerID+" revoked "+r.AssertionID)
		} else {
			denials = append(denials, r.IssuerID+" denied the file "+r.ArtifactHash)
		}
	}
	listing := func(advice string, records []string) []string {
		if len(records) > maxLostLines {
			records = append(records[:maxLostLines], "`mir status --json` lists all of them.")
		}
		return append([]string{advice}, bulleted(records)...)
	}
	state, ask := "the restore has lost ", "Ask"
	if f.awaitsOwnRecords() {
		state, ask = "peers have not yet returned ", "Check again in a few minutes. If no peer has the records, ask"
	}
	if len(revocations) > 0 {
		advice := "This node withholds those assertions, but other nodes may show them as active. " + ask +
			" each issuer to run `mir assertion revoke ID` again, without a reason:"
		f.addAbout("revocations", RestoreUnreviewed,
			state+"the revocation of "+amount.Count(len(revocations), "assertion"), listing(advice, revocations)...)
	}
	if len(denials) > 0 {
		advice := ask + " each issuer to sign its NOT_ISSUED_BY again:"
		f.addAbout("denials", RestoreUnreviewed, state+amount.Count(len(denials), "denial"), listing(advice, denials)...)
	}
}

// awaitsOwnRecords reports whether peers may still return records of the node's own log. A restored
// node accepts no claims until it has compared that log with their copies.
func (f *finder) awaitsOwnRecords() bool {
	incomplete := func(log client.HeldLog) bool { return log.Own && log.Missing+log.Quarantined > 0 }
	return len(f.Peers) > 0 && (!f.Ready || slices.ContainsFunc(f.Logs, incomplete))
}
