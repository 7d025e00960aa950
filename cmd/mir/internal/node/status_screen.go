package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/serving/rules/problems"
)

// maxBriefNotes keeps a healthy status within twelve lines.
const maxBriefNotes = 3

// screen shows a status. Package problems decides what is wrong with it.
type screen struct {
	*cli.Page
	*client.Status
	outside outside
	blocks  []client.Block
	dnssec  validation
}

// print shows the main facts, the notes and the problems. With verbose, it leaves nothing out.
func (s *screen) print(verbose bool) error {
	s.headline()
	s.Addf("version", "%s, running for %s", s.Node.Software.Version,
		amount.Duration(time.Duration(s.UptimeSeconds)*time.Second))
	s.ownLog()
	if verbose {
		s.details()
	} else {
		s.fewPeers()
		s.storage()
	}
	footer := s.notes(verbose)
	var pending []client.Problem
	if verbose || !s.Ready {
		pending = problems.Pending(s.Status)
	}
	s.list("\n"+s.Bold("Needs attention:"), s.Problems)
	s.list("\n"+s.Bold("Needs attention if it lasts:"), pending)
	if len(s.Problems)+len(pending) == 0 {
		footer = strings.TrimSpace("Nothing needs attention. " + footer)
	}
	if footer != "" {
		s.Text("\n" + s.Suggested(footer))
	}
	return s.Print()
}

// printProblems shows only the problems, and so nothing at all for a healthy node.
func (s *screen) printProblems() error {
	s.list(s.Bold(s.name())+" needs attention:", s.Problems)
	return s.Print()
}

// details shows all the facts that follow the node's own log.
func (s *screen) details() {
	s.Add("network", s.Node.Network)
	s.resolver()
	s.Add("dnssec", string(s.dnssec))
	s.allPeers()
	s.observers()
	s.witnesses()
	s.coverage()
	s.missing()
	s.selection()
	s.storage()
	s.upkeep()
	s.budgets()
	s.mail()
	s.Add("recovery", s.outside.recovery)
	s.Add("address", s.outside.address)
}

func (s *screen) name() string {
	if s.isMirror() {
		return "The mirror"
	}
	return cli.Printable(*cmp.Or(s.Node.Domain, new("A node without a domain")))
}

func (s *screen) headline() {
	ready, unready := "accepts claims", "does not accept claims"
	if s.isMirror() {
		ready, unready = "is ready", "is not ready"
	}
	state := s.Green(ready)
	if !s.Ready {
		state = s.Red(unready)
	}
	s.Text(s.Bold(s.name()) + " " + state)
}

func (s *screen) isMirror() bool { return s.Coverage != nil && s.Coverage.Coverage.MirrorOf != "" }

// notes shows the notes, and returns a sentence about what it has left out, or "".
func (s *screen) notes(verbose bool) (footer string) {
	notes := problems.Notes(s.Status, s.blocks)
	if verbose {
		for _, note := range notes {
			s.Add("note", note.Text)
			s.Add("", s.Suggested(note.Advice))
		}
		return ""
	}
	if s.dnssec == notValidated {
		notes = append(notes, problems.Note{Text: "DNS " + string(notValidated)})
	}
	for _, note := range notes[:min(len(notes), maxBriefNotes)] {
		s.Add("note", note.Text)
	}
	switch {
	case len(notes) > maxBriefNotes:
		return fmt.Sprintf("For all %d notes, run: mir status --verbose", len(notes))
	case slices.ContainsFunc(notes, func(note problems.Note) bool { return note.Advice != "" }):
		return "For advice on the notes, run: mir status --verbose"
	}
	return ""
}

// list shows problems under a heading, or nothing if there are none.
func (s *screen) list(heading string, list []client.Problem) {
	if len(list) > 0 {
		s.Text(heading)
	}
	for _, problem := range list {
		s.Text(cli.Printable("  - " + problem.Message + " [" + problem.Name + "]"))
		for line := range strings.SplitSeq(s.Suggested(problem.Remedy), "\n") {
			s.Text("    " + cli.Printable(line))
		}
	}
}
