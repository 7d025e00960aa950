package archive

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/runs"
	"mirnode/internal/format/reply"
	"mirnode/protocol"
)

// This file finds a run and its assertions, at the home and in the lists on this machine.

// foundRun is a run that the home has, or this machine, or both.
type foundRun struct {
	client.Run
	first *client.RunDetails // its first page at the home; nil if the home lacks it
	list  string             // the path of its list; "" if this machine lacks it
}

// runFinder finds the runs of one issuer.
type runFinder struct {
	home   runs.Home
	folder string // of the lists
}

// find returns the run with an ID, with the name of an earlier version, or [runs.Last].
func (f *runFinder) find(name string) (*foundRun, error) {
	names, err := f.names()
	if err != nil {
		return nil, err
	}
	if name == runs.Last {
		return f.last(names)
	}
	found, err := f.withID(name, names)
	if found != nil || err != nil {
		return found, err
	}
	latest, err := f.home.Latest(client.AssertionsRun)
	if err != nil {
		return nil, err
	}
	f.home.Note(latest)
	for _, name := range names[:min(len(names), 5)] {
		isListed := slices.ContainsFunc(latest, func(run client.Run) bool { return run.ID == idOf(name) })
		if local := f.local(name); local != nil && !isListed {
			f.home.Note([]client.Run{local.Run})
		}
	}
	return nil, cli.WithHint(fmt.Sprintf("there is no run of statements called %q", name),
		"To list the runs that your home has, run: mir issuer runs")
}

// withID returns nil if there is no such run. A list is also found by its whole name.
func (f *runFinder) withID(id string, names []string) (found *foundRun, _ error) {
	if i := slices.IndexFunc(names, func(name string) bool { return name == id || idOf(name) == id }); i >= 0 {
		found = f.local(names[i])
		id = idOf(names[i])
	}
	first, err := f.home.Find(client.AssertionsRun, id, "")
	if first == nil {
		return found, err
	}
	found = cmp.Or(found, new(foundRun))
	found.Run = first.Run
	found.first = first
	return found, nil
}

// last returns the later of the home's latest run and the latest one that only this machine has.
func (f *runFinder) last(names []string) (*foundRun, error) {
	latest, err := f.home.Latest(client.AssertionsRun)
	if err != nil {
		return nil, err
	}
	var local *foundRun
	for i := 0; local == nil && i < len(names); i++ {
		local = f.local(names[i])
	}
	if local != nil && (len(latest) == 0 || local.StartedAt.After(latest[0].StartedAt)) {
		// If the home has that run, its own clock decides.
		if found, err := f.withID(local.ID, names); err != nil || found.first == nil || len(latest) == 0 {
			return found, err
		}
	}
	if len(latest) == 0 {
		return nil, errors.New("no run has signed anything for this issuer")
	}
	if err := f.home.CheckLast(latest); err != nil {
		return nil, err
	}
	found, err := f.withID(latest[0].ID, names)
	if found == nil && err == nil {
		err = cli.WrongAnswer("it lists a run that it does not show")
	}
	return found, err
}

// names returns the names of the lists on this machine, the latest first.
func (f *runFinder) names() (names []string, _ error) {
	if info, err := os.Stat(f.folder); err == nil && !info.IsDir() {
		return nil, nil
	}
	entries, err := os.ReadDir(f.folder)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		if name, isList := strings.CutSuffix(e.Name(), listSuffix); isList && len(name) >= len(nameTime) {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(b, a) })
	return names, nil
}

// idOf returns the ID in the name of a list, or the name itself if it is from an earlier version.
func idOf(name string) string {
	if id := name[strings.LastIndex(name, "-")+1:]; runs.IsID(id) {
		return id
	}
	return name
}

// local describes the run in a list. It returns nil if the list is another issuer's, or has nothing to
// undo because the run has only added dates.
func (f *runFinder) local(name string) *foundRun {
	found := &foundRun{list: filepath.Join(f.folder, name+listSuffix)}
	found.ID = idOf(name)
	found.Kind = client.AssertionsRun
	found.StartedAt, _ = time.Parse(nameTime, strings.TrimSuffix(name, "-"+found.ID)) // a renamed list is oldest
	issuer := f.home.Issuer
	_ = eachLine(found.list, func(line string) error { // undoing the run reports a list that cannot be read
		if _, whole := parseListed(line); whole {
			found.Count++
		} else if strings.HasPrefix(line, "issuer_") {
			issuer, found.Source, _ = strings.Cut(line, " ")
		}
		return nil
	})
	if found.Count == 0 || issuer != f.home.Issuer {
		return nil
	}
	return found
}

func eachLine(path string, visit func(line string) error) error {
	file, err := os.Open(path)
	if err != nil {
		return cli.Misuse(err)
	}
	defer file.Close() //nolint:errcheck // it was only read
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		if err := visit(lines.Text()); err != nil {
			return err
		}
	}
	return cli.JoinCleanup(nil, lines.Err())
}

// each passes each assertion of a run to visit once. Both lists count, because either may have lost its end.
func (f *runFinder) each(run *foundRun, visit func(outcome) error) error {
	isVisited := map[string]bool{}
	once := func(o outcome) error {
		if isVisited[o.Assertion] {
			return nil
		}
		isVisited[o.Assertion] = true
		return visit(o)
	}
	if run.list != "" {
		err := eachLine(run.list, func(line string) error {
			if o, whole := parseListed(line); whole {
				return once(o)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	used, cursor := reply.Cursors{}, ""
	for page := run.first; page != nil; {
		for _, a := range page.Assertions {
			if _, err := protocol.ParseAssertionID(a.ID); err != nil {
				return cli.WrongAnswer("%w", err)
			}
			if err := once(outcome{Assertion: a.ID, Hash: a.ArtifactHash, File: cmp.Or(a.FileName, a.ArtifactHash)}); err != nil {
				return err
			}
		}
		if page.NextCursor == "" {
			break
		}
		if err := used.Advance(cursor, page.NextCursor); err != nil {
			return cli.WrongAnswer("%w", err)
		}
		cursor = page.NextCursor
		var err error
		if page, err = f.home.Find(client.AssertionsRun, run.ID, cursor); page == nil {
			return cmp.Or(err, cli.WrongAnswer("it no longer has the run"))
		}
	}
	return nil
}
