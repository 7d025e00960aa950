package assertion

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/reading/gather"
	"mirnode/internal/reading/nearby"
	"mirnode/internal/reading/report"
	"mirnode/internal/reading/verify"
	"mirnode/internal/trust/position"
	"mirnode/words"
)

// This file connects `mir lookup` with package gather, which searches for a file's copies.

const flagSearchSound = "search-sound"

// searchable returns the file with its codes, unless a flag says no. It tells why a picture has none.
func (a *artifact) searchable(cmd *cobra.Command) *gather.File {
	if a.remote || cli.Flag(cmd, flagNoCode) == "true" {
		return new(gather.File)
	}
	defer func() { a.scanned = nil }() // only the result keeps the decoded file
	file := gather.Of(cmd.Context(), a.scan(cmd))
	if cli.Flag(cmd, flagSearchSound) == "true" {
		file.SearchSound(cmd.Context())
	}
	switch {
	case file.Unreadable == nil:
	case a.isSound():
		cli.Note(cmd, "%s cannot be searched for by sound, so only exact copies of it are found: %v.",
			a.path, file.Unreadable)
	default:
		cli.Note(cmd, "%s has no content code, so only exact copies of it are found: %v.", a.path, file.Unreadable)
	}
	return file
}

// addCopies searches for copies, whatever the hash has found. Its error has exit code 3.
func (l *lookup) addCopies(cmd *cobra.Command, node *cli.Client, q *artifact, file *gather.File) (err error) {
	l.copies, err = file.Ask(cmd.Context(), node, q.hash, l.filter)
	for _, warning := range l.copies.Warnings {
		cli.Note(cmd, "warning: %s", warning)
	}
	if err == nil {
		return nil
	}
	if _, explained := errors.AsType[*cli.Exit](err); !explained {
		err = node.Explain(err)
	}
	failure := *cli.FaultOf(err)
	failure.Message = fmt.Sprintf("the search for copies of %s failed: %s", cli.Printable(q.path), failure.Message)
	failure.Hint = "Try again, or ask another node. To look up only the exact file, add --" + flagNoCode + "."
	return cli.Unreachable(&failure)
}

// askBest is askFiltered at the best of the named nodes. With several nodes there is no API key, and so only
// one file. It is then searched for and verified here, because all requests have to succeed at the same node.
func askBest(
	cmd *cobra.Command, node *cli.Client, domains *verify.Domains, questions []*artifact, filter client.Filter,
) ([]lookup, error) {
	if !node.Several() {
		return askFiltered(node, questions, filter)
	}
	file := questions[0].searchable(cmd)
	return cli.AskAny(node, func(one *cli.Client) (reply nearby.Reply[[]lookup], err error) {
		if reply.Value, err = askFiltered(one, questions, filter); err != nil {
			return reply, err
		}
		l := &reply.Value[0]
		if err := l.addCopies(cmd, one, questions[0], file); err != nil {
			return reply, err
		}
		err = l.verify(cmd, one, domains)
		reply.Coverage = l.Coverage
		reply.Lacks = verify.Lacks(l.answer())
		return reply, err
	})
}

// searchMembers are the members that --json takes from the node's answer to a search.
type searchMembers struct {
	Code       string          `json:"similarTo"`
	Views      int             `json:"views"`
	Frames     int             `json:"frames"`
	Similar    json.RawMessage `json:"similar"`
	Withdrawn  json.RawMessage `json:"withdrawn,omitempty"`
	Candidates json.RawMessage `json:"candidates,omitempty"`
}

// printJSON prints the node's answers as one object, and adds what was worked out here.
func (l *lookup) printJSON(cmd *cobra.Command, node string, q *artifact) error {
	var search *searchMembers
	if l.copies.Raw != nil {
		if err := json.Unmarshal(l.copies.Raw, &search); err != nil {
			return cli.WrongAnswer("%w", err)
		}
	}
	added, err := report.Marshal(struct {
		*searchMembers
		Compared []gather.Compared      `json:"compared,omitempty"`
		Videos   []gather.ComparedVideo `json:"comparedVideos,omitempty"`
		Answer   report.Report          `json:"answer"`
	}{search, l.copies.Compared, l.copies.Videos, report.New(l.answer(), l.site, node)})
	if err != nil {
		return err
	}
	printed := slices.Concat(l.raw[:len(l.raw)-1], []byte(","), added[1:])
	if err := cli.CheckUnambiguous(printed); err != nil {
		return cli.WrongAnswer("%w", err)
	}
	if l.copies.SoundUnsearched && l.answer().State == position.StateNone {
		cli.Note(cmd, "%s", words.Text("miss.sound", "--"+flagSearchSound))
	}
	return printWith(cmd, printed, [2]string{"file", q.path})
}
