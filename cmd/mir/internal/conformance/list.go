package conformance

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/reference/index"
	"mirnode/conformance/reference/peers"
	"mirnode/conformance/report"
	"mirnode/conformance/vectors"
	"mirnode/internal/base/amount"
)

// chosenCases are the cases that the flags select.
type chosenCases struct {
	only, skip []string
	profile    string // "": the whole suite
}

func (c *chosenCases) addTo(cmd *cobra.Command) {
	const what = ": a section (keys), an ID (keys/rotation), a glob (\"*/version-*\"), level=MUST, kind=verdict " +
		"or need=faults; may be repeated"
	cmd.Flags().StringSliceVar(&c.only, "only", nil, "run only these cases"+what)
	cmd.Flags().StringSliceVar(&c.skip, "skip", nil, "skip these cases"+what)
	cmd.Flags().StringVar(&c.profile, "profile", "",
		"test a part of the specification on its own: peer (what a node must do to take part in a federation)")
}

func (c *chosenCases) inProfile(one *cases.Case) bool {
	return c.profile == "" || slices.Contains(one.Profiles, cases.Profile(c.profile))
}

// namesSection reports whether --only spells out a section, alone or as the beginning of an ID.
func (c *chosenCases) namesSection(section string) bool {
	return slices.ContainsFunc(c.only, func(pattern string) bool {
		return pattern == section || strings.HasPrefix(pattern, section+"/")
	})
}

// choose returns the selected cases. Selecting none is misuse.
func (c *chosenCases) choose(all []cases.Case) ([]cases.Case, error) {
	if c.profile != "" && !slices.Contains(cases.Profiles(), cases.Profile(c.profile)) {
		return nil, cli.WithHint(fmt.Sprintf("there is no profile %q", c.profile),
			"The profiles are: "+strings.Join(cli.Words(cases.Profiles()), ", ")+".")
	}
	for _, patterns := range [][]string{c.only, c.skip} {
		for i := range patterns { // a list in one argument often has spaces after its commas
			patterns[i] = strings.TrimSpace(patterns[i])
		}
		if patterns != nil && len(patterns) == 0 || slices.Contains(patterns, "") { // nil: the flag is not given
			return nil, cli.WithHint("an empty pattern matches nothing",
				"Give --only and --skip a section, an ID, a glob, level=MUST, kind=verdict or need=faults, or omit "+
					"them.")
		}
	}
	chosen, err := conformance.Choose(all, c.only, c.skip)
	if wrong, ok := errors.AsType[*conformance.PatternError](err); ok {
		hint := "`mir conformance list` shows all cases; the sections are " + strings.Join(cases.Sections(), ", ") + "."
		if wrong.Near != "" {
			hint = fmt.Sprintf("did you mean %s? %s", wrong.Near, hint)
		}
		return nil, cli.WithHint(wrong.Error(), hint)
	}
	if err == nil && len(chosen) == 0 {
		return nil, cli.WithHint("no case is left", "--skip removes every case that --only selects.")
	}
	chosen = slices.DeleteFunc(chosen, func(one cases.Case) bool { return !c.inProfile(&one) })
	if err == nil && len(chosen) == 0 {
		return nil, cli.WithHint("none of the selected cases belongs to the profile "+c.profile,
			"`mir conformance list --profile "+c.profile+"` shows its cases.")
	}
	return chosen, err
}

func newListCommand() *cobra.Command {
	var which chosenCases
	cmd := &cobra.Command{
		Use:   "list",
		Short: "Print the cases: their levels, IDs and titles",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, err := cases.Embedded()
			if err != nil {
				return err
			}
			chosen, err := which.choose(all)
			if err != nil {
				return err
			}
			return cli.Finish(cmd, nil, summaries(chosen),
				func(out io.Writer) *cli.Page { return listCases(out, chosen) })
		},
	}
	which.addTo(cmd)
	return cmd
}

// caseSummary is a case in the list.
type caseSummary struct {
	ID      string       `json:"id"`
	Level   cases.Level  `json:"level"`
	Kind    cases.Kind   `json:"kind"`
	Refused bool         `json:"refused"`
	Needs   []cases.Need `json:"needs"`
	Title   string       `json:"title"`
}

func summaries(all []cases.Case) []caseSummary {
	list := make([]caseSummary, len(all))
	for i := range all {
		c := &all[i]
		list[i] = caseSummary{
			ID: c.ID, Level: c.Requirement.Level, Kind: c.Kind, Refused: c.Refused, Needs: c.Needs, Title: c.Title,
		}
	}
	return list
}

func listCases(out io.Writer, all []cases.Case) *cli.Page {
	page, width, refusals := cli.NewPage(out), 0, 0
	for i := range all {
		width = max(width, len(all[i].ID))
	}
	for i := range all {
		c := &all[i]
		if c.Refused {
			refusals++
		}
		page.Text(fmt.Sprintf("%-6s  %-*s  %s", c.Requirement.Level, width, c.ID, page.Dim(c.Title)))
	}
	page.Text(fmt.Sprintf("\n%s, %d of which send what must be refused. mir conformance show ID prints one.",
		amount.Count(len(all), "case"), refusals))
	return page
}

func newShowCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "show ID",
		Short: "Print a case: its requirement, why it matters, and what is sent (with --json: its file)",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			all, err := cases.Embedded()
			if err != nil {
				return err
			}
			at := slices.IndexFunc(all, func(c cases.Case) bool { return c.ID == args[0] })
			if at < 0 {
				return unknownCase(args[0], all)
			}
			if cli.WantsJSON(cmd) {
				file, err := fs.ReadFile(cases.Files(), args[0]+".json")
				if err != nil {
					return err
				}
				return cli.WriteData(cmd.OutOrStdout(), file)
			}
			return showCase(cmd.OutOrStdout(), &all[at])
		},
	}
}

// unknownCase is the error for an unknown ID.
func unknownCase(id string, all []cases.Case) error {
	var known []string
	for i := range all {
		known = append(known, all[i].ID)
	}
	return cli.WithHint(fmt.Sprintf("there is no case %q", id),
		cli.Suggest(id, known, "`mir conformance list` shows all cases."))
}

func showCase(out io.Writer, c *cases.Case) error {
	p := cli.NewPaint(out)
	fmt.Fprintf(out, "%s  %s\n\n", p.Bold(c.ID), c.Title)
	fmt.Fprintf(out, "%s  “%s”\n        %s\n", c.Requirement.Level, c.Requirement.Words, p.Dim(c.Requirement.Section))
	fmt.Fprintf(out, "why     %s\n", c.Why)
	if len(c.Needs) > 0 {
		fmt.Fprintf(out, "needs   %s\n", strings.Join(cli.Words(c.Needs), ", "))
	}
	switch {
	case c.Verdict != nil:
		v := c.Verdict
		fmt.Fprintf(out, "expect  %s\n", strings.TrimSpace(v.Expect.Result+" "+strings.Join(v.Expect.Codes, " or ")))
		var keys bytes.Buffer
		if err := json.Indent(&keys, v.Keys, "", "  "); err != nil {
			return err
		}
		showText(out, "keys", keys.String())
		showText(out, "claim", string(v.Bytes()))
		if v.Canonical != "" {
			showText(out, "canonical", v.Canonical)
		}
	case c.Signer != nil:
		fmt.Fprintf(out, "expect  %s\n", c.Signer.Expect.Result)
		showText(out, "draft", c.Signer.Draft)
		if c.Signer.Expect.Canonical != "" {
			showText(out, "canonical", c.Signer.Expect.Canonical)
		}
	default:
		fmt.Fprintln(out, "\nsteps")
		for i, step := range c.Steps {
			var line bytes.Buffer
			if err := json.Compact(&line, step); err != nil {
				return err
			}
			fmt.Fprintf(out, "%5d   %s\n", i+1, cli.Printable(line.String()))
		}
	}
	return nil
}

// showText prints a text as the reports do, on its own lines that can be copied: line breaks stay,
// and invisible characters are escaped.
func showText(out io.Writer, label, text string) {
	var lines []string
	for line := range strings.SplitSeq(text, "\n") {
		// by line, so that a carriage return before the line break is visible
		lines = append(lines, report.Visible(line))
	}
	if text == "" {
		label += " (nothing at all)"
	}
	if last := len(lines) - 1; last > 0 && lines[last] == "" {
		lines, label = lines[:last], label+" (a line break at its end)"
	}
	fmt.Fprintf(out, "\n%s\n%s\n", cli.NewPaint(out).Bold(label), strings.Join(lines, "\n"))
}

func newExportCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "export DIR",
		Short: "Write the case files, and the test vectors in the public draft's layout, into a folder",
		Long: "Writes all case files of the program to DIR/cases, and the claims of the verdicts to DIR/vectors in\n" +
			"the layout of the public draft's test vectors, for harnesses in other languages.\n" +
			"DIR/index-vectors.json has the test vectors of a log's index, and DIR/peer-vectors.json has those of\n" +
			"descriptors and log lists. DIR must be empty or not exist.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			dir := args[0]
			err := checkEmpty(dir, "Name a new folder, so that its files do not mix with the suite's.")
			if err != nil {
				return err
			}
			if err := os.CopyFS(filepath.Join(dir, "cases"), cases.Files()); err != nil {
				return cli.Misuse(err)
			}
			all, err := cases.Embedded()
			if err != nil {
				return err
			}
			written, err := vectors.WriteLayout(filepath.Join(dir, "vectors"), all)
			for name, data := range map[string][]byte{"index-vectors.json": index.Vectors, "peer-vectors.json": peers.Vectors} {
				if err == nil {
					err = os.WriteFile(filepath.Join(dir, name), data, 0o644) //nolint:gosec // public
				}
			}
			if err != nil {
				return cli.Misuse(err)
			}
			return cli.Print(cmd, "%s in %s, %s in %s\n", amount.Count(len(all), "case"), filepath.Join(dir, "cases"),
				amount.Count(written, "vector"), filepath.Join(dir, "vectors"))
		},
	}
}

// checkEmpty refuses a folder that has files.
func checkEmpty(dir, hint string) error {
	if entries, err := os.ReadDir(dir); err == nil && len(entries) > 0 {
		return cli.WithHint(fmt.Sprintf("%q is not empty", dir), hint)
	}
	return nil
}
