package assertion

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/reading/check"
	"mirnode/internal/reading/gather"
	"mirnode/internal/reading/nearby"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/report"
	"mirnode/internal/reading/verify"
	"mirnode/internal/reading/words"
)

// This file connects `mir lookup` with package check, which searches for a file's copies and verifies the answer.

const flagSearchSound = "search-sound"

// searchable returns the file with its codes, unless a flag says no. It tells why a picture has none.
func (a *artifact) searchable(cmd *cobra.Command) *gather.File {
	if a.remote || cli.Flag(cmd, flagNoCode) == "true" {
		return new(gather.File)
	}
	// Only the result keeps the decoded file. The path stays, because a miss reads the file's labels.
	defer func() { a.scanned = scan.NewFile(a.scanned.Path(), a.mime) }()
	file := a.codes(cmd)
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

// question returns what a node is asked about the file. domains may be nil.
func (a *artifact) question(cmd *cobra.Command, domains *verify.Domains) check.Question {
	return check.Question{
		Hash: a.hash, Link: a.link, File: a.searchable(cmd), Domains: domains, OwnMirror: cli.HasOwnMirror(cmd),
	}
}

// askBest answers a question at the best of the named nodes. batched is the only node's answer about the hash
// if that has come in a batch, and otherwise nil. If the search for copies has failed, there may be both an
// error and an answer about the exact file.
func askBest(
	cmd *cobra.Command, node *cli.Client, q *artifact, question check.Question, files *asker, batched *lookup,
) (*lookup, error) {
	var onlyExact *lookup
	best, err := cli.AskAny(node, func(one *cli.Client) (none nearby.Reply[*lookup], _ error) {
		l := batched
		if l == nil {
			answers, err := files.ask(one, []*artifact{q}, question.Filter)
			if err != nil {
				return none, err
			}
			l = &answers[0]
		}
		l.site, l.host = strings.TrimSuffix(one.Base.String(), "/"), one.Base.Host
		sortForDisplay(l.Assertions, l.Conflicts) // the answer will point into this list
		checked, err := check.At(cmd.Context(), one, l.site, question, &l.Lookup)
		l.copies, l.verified = checked.Found, checked.Answer
		for _, warning := range l.copies.Warnings {
			cli.Note(cmd, "warning: %s", warning)
		}
		if err != nil {
			cli.NoteCoverage(cmd, l.Coverage) // the node may lack a statement that a link names
			return none, unverifiable(one, err)
		}
		if checked.SearchErr != nil {
			onlyExact = l
			return none, failedSearch(one, q, checked.SearchErr)
		}
		return check.Reply(l, checked), nil
	})
	return cmp.Or(best, onlyExact), err
}

// failedSearch returns the error for a search for copies that has failed. It has exit code 3.
func failedSearch(node *cli.Client, q *artifact, err error) error {
	if _, explained := errors.AsType[*cli.Exit](err); !explained {
		err = node.Explain(err)
	}
	failure := *cli.FaultOf(err)
	failure.Message = fmt.Sprintf("the search for copies of %s failed: %s", cli.Printable(q.path), failure.Message)
	failure.Hint = "Try again, or ask another node. To look up only the exact file, add --" + flagNoCode + "."
	return cli.Unreachable(&failure)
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
	if err := l.leaveOutRecords(); err != nil {
		return cli.WrongAnswer("%w", err)
	}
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
		signedFile
	}{search, l.copies.Compared, l.copies.Videos, report.New(l.answer(), l.site, node), l.signed})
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
