package assertion

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/format/lookupfilter"
	"mirnode/internal/format/sharelink"
)

// This file lets `mir lookup` take the ID of a claim or an assertion, or a link to one.

// recordArguments is cli.RecordArguments, except that it also finds IDs among other words. A link or a
// checksum line that has a file's hash always names that file, even if the file's name is an ID.
func recordArguments(args []string) ([]sharelink.Record, error) {
	if isPasted(args) {
		return nil, nil
	}
	var names []string
	for _, arg := range args {
		names = append(names, namesIn(arg)...)
	}
	return cli.RecordArguments(names)
}

// namesIn returns what an argument names: one file, or each record in it.
func namesIn(arg string) []string {
	if file, err := linkedArtifact(strings.TrimSpace(arg)); err == nil {
		return []string{file.hash}
	}
	besideID, _ := sharelink.HashBesideID(arg)
	if besideID != "" || cli.IsFile(arg) || sharelink.EndsLikeFileName(arg) {
		return []string{arg}
	}
	records := sharelink.FindRecords(arg)
	isLink := func(name string) bool { return strings.Contains(name, "://") }
	if hash, _ := findDigest([]byte(arg)); records == nil || (hash != "" && !slices.ContainsFunc(records, isLink)) {
		return []string{arg}
	}
	return records // digits beside a record's link may be a pseudonym
}

// refuseFlagsForFiles returns an error if the command has a flag that means nothing for a single record.
func refuseFlagsForFiles(cmd *cobra.Command) error {
	for _, flag := range append(lookupfilter.Names(), flagProve) {
		if cmd.Flags().Changed(flag) {
			return cli.WithHint("--"+flag+" is for files, and not for a claim or an assertion",
				"Leave it out. The answer names the domain that has signed the record.")
		}
	}
	return nil
}

// lookUpRecords fetches each record, and verifies it as `mir claim verify` or `mir assertion verify` does.
func lookUpRecords(cmd *cobra.Command, records []sharelink.Record) error {
	if err := refuseFlagsForFiles(cmd); err != nil {
		return err
	}
	node, err := cli.ReaderOfRecords(cmd, records)
	if err != nil {
		return err
	}
	checker := newSignedChecker(cmd, node)
	defer checker.close()
	return cli.VerifyEach(cmd, records, func(record sharelink.Record) error {
		if record.IsClaim() {
			return checker.claims.Show(record)
		}
		return checker.showAssertion(record.Question())
	})
}

func (c *signedChecker) showAssertion(link sharelink.Question) error {
	if err := checkLink(link); err != nil {
		return err
	}
	id := link.ID
	proven, _, err := askAssertion(c.node, id)
	if err != nil {
		cli.WarnIfRefused(c.cmd, c.node, err)
		return err
	}
	options, _, err := c.options()
	if err != nil {
		return err
	}
	report, end := verifyAssertion(proven.Raw, options, "")
	report.genuine = end == nil
	end = report.limitToMirror(c.cmd, end)
	c.adapt(report)
	isShort := newPrinter(c.cmd).short
	if isShort {
		report = report.shortened()
	}
	if err := c.leadWithToday(report, link); err != nil {
		return err
	}
	err = cli.Finish(c.cmd, end, report, func(out io.Writer) *cli.Page { return report.page(out, id) })
	if err == nil && !cli.WantsJSON(c.cmd) && !isShort { // a short answer's link names the file and the node
		cli.Note(c.cmd, "To see everything that is said about the file, run: %s %s", c.node.Suggested("mir lookup"),
			report.Artifact)
		issuer.NoteNode(c.cmd, c.node)
	}
	return err
}

// leadWithToday gives the answer about a statement's file first, because the verdict on its signatures stays ACCEPT
// whatever has happened since. A statement that has not verified could name any file.
func (c *signedChecker) leadWithToday(report *assertionReport, link sharelink.Question) error {
	if cli.WantsJSON(c.cmd) || !report.genuine || report.Revoked == nil {
		return nil
	}
	p := newPrinter(c.cmd)
	page := cli.NewPage(p.out)
	if *report.Revoked {
		page.Sentence(cli.Span{Text: "This statement has been withdrawn or replaced.", Painted: page.Red})
	}
	file := c.askToday(report.Artifact, link)
	if file.answer == nil {
		return page.Print()
	}
	page.Sentence(cli.Trusted("This is on record about the statement's file today:"))
	return cmp.Or(page.Print(), p.file(file.answer, file.answer.host, file.artifact),
		p.heading("\nThe statement that you named"))
}
