package archive

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
)

// This file finds the words of a command that cannot be meant, before anything is signed or saved.

// checkArguments refuses an argument that lies inside another, or that repeats another beside an
// --exclude. Such arguments are nearly always what a shell has made of a pattern.
func checkArguments(args []string, hasExclusion bool) error {
	const hint = "If you mean both, use two commands. If the shell has expanded a pattern, put it in quotation marks, " +
		"and repeat the flag for each one: --exclude 'drafts/*' --exclude private"
	named := map[string]string{} // by place
	var paths []string
	for _, arg := range args {
		if path, err := realPath(arg); err == nil {
			if named[placeOf(path)] != "" && hasExclusion && slices.Contains(paths, path) {
				return cli.WithHint(fmt.Sprintf("the argument %s is given twice", arg), hint)
			}
			named[placeOf(path)] = arg
			paths = append(paths, path)
		}
	}
	for _, path := range paths {
		for top, outer := range around(named, path) {
			if top != path {
				return cli.WithHint(fmt.Sprintf("the argument %s lies inside the argument %s", named[placeOf(path)], outer), hint)
			}
		}
	}
	return nil
}

// unmatchedExclusions returns the exclusions that match nothing in the folders, as they are typed, apart
// from those that any source has saved. A feed may lack the excluded section, and the pattern of a hook
// rarely matches its file, so websites and named files have none.
func (r *run) unmatchedExclusions(args []string) ([]string, error) {
	folders := slices.DeleteFunc(slices.Clone(args), isFile)
	if len(folders) == 0 || slices.ContainsFunc(args, IsAddress) {
		return nil, nil
	}
	isSaved := map[string]bool{}
	for _, source := range r.rules.saved.all {
		for _, text := range source.Usual.Exclude {
			isSaved[text] = isSaved[text] || source.Issuer == r.Issuer
		}
	}
	fresh := Selection{Exclude: slices.DeleteFunc(slices.Clone(r.Exclude), func(text string) bool {
		return slices.ContainsFunc(folders, func(arg string) bool { return isSaved[fromTopOf(arg, []string{text})[0]] })
	})}
	if err := fresh.compile(); err != nil {
		return nil, err
	}
	isOpen := func(p pattern) bool { return !p.matched.Load() }
	for _, arg := range args {
		fresh.excludesArgument(arg)
	}
	ctx := r.cmd.Context()
	for _, arg := range folders {
		inner, _ := fresh.inFolder(arg) // the run's walker has checked both
		root, _ := realPath(arg)
		// Unlike the run, this also looks at hidden files and into excluded folders.
		_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			if ctx.Err() != nil || !slices.ContainsFunc(fresh.exclude, isOpen) {
				return fs.SkipAll
			}
			if err == nil && path != root { // the run reports what cannot be read
				inner.excludes(pathToMatch(path[len(root):], d))
			}
			return nil
		})
	}
	return fresh.unmatched(), ctx.Err()
}

// errUnmatched returns the error for exclusions that match nothing.
func (b *rulebook) errUnmatched() error {
	return cli.WithHint(strings.Join(b.unmatched, " matches nothing, and ")+" matches nothing, so nothing was signed",
		"Check the spelling, and repeat the flag for each pattern. --dry-run lists what the command would sign. If the "+
			"pattern is meant for later files, run the command once at a terminal, or once with --yes."+b.describeForgotten())
}
