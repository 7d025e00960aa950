package assertion

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/document"
)

// This file lets `mir lookup` take the text of a claim as its argument. The text is no file, so not even its
// hash is sent.

// isPasted reports whether arguments have a part of a claim. A shell may have split it into several.
func isPasted(args []string) bool {
	return document.IsPrivate(strings.Join(slices.DeleteFunc(slices.Clone(args), cli.IsFile), " "))
}

// lookUpPasted checks the claim in an argument. The error has the exit code of `mir claim verify`.
func lookUpPasted(cmd *cobra.Command, args []string) error {
	if len(args) > 1 {
		return cli.WithHint("the text of a claim must be the only argument, so nothing was looked up",
			"Put it in quotes, or save it as a file and run: mir lookup FILE")
	}
	if err := refuseFlagsForFiles(cmd); err != nil {
		return err
	}
	q := &artifact{path: "the pasted text", signed: signedText{Document: document.IdentifyPasted([]byte(args[0]))}}
	switch q.signed.Kind {
	case document.Several:
		return cli.Rejected(cli.WithHint("this text has several claims, and none was checked",
			"Give one at a time, or put each on a line of a file and run: mir claim verify --ndjson FILE"))
	case document.Proof:
		return cli.WithHint("this is the text of a saved proof", "Give the file itself: mir lookup FILE")
	case document.Mention:
		return cli.Rejected(cli.WithHint("this text may contain claims, but none was checked",
			"Give one complete claim at a time. If it is an assertion, save it and run: mir assertion verify FILE"))
	default:
	}
	node, err := cli.ReaderOfLinks(cmd, []string{""})
	if err != nil {
		return err
	}
	checker := newSignedChecker(cmd, node)
	defer checker.close()
	verdict := checker.check(&q.signed)
	if verdict.claim().KeyStatus != nil {
		cli.WarnOfCoverage(cmd, node)
	}
	if cli.WantsJSON(cmd) {
		return cmp.Or(cli.PrintJSON(cmd, verdict), verdict.claim().Exit())
	}
	return cmp.Or(newPrinter(cmd).verdicts(verdict, q), verdict.claim().Exit())
}
