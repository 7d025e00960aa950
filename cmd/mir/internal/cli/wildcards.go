package cli

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/lazyregexp"
)

// severalFiles matches the usage line of a command that takes any number of files.
var severalFiles = lazyregexp.New(`FILE[^.]*\.\.\.`)

// ExpandWildcards makes every command under cmd that takes several files expand * and ? in its
// arguments. Windows needs that, because its shells leave wildcards to the program. As usual there,
// case does not matter, and brackets are ordinary characters. An argument that matches nothing is
// passed on, so that the command can report it.
func ExpandWildcards(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		ExpandWildcards(sub)
	}
	run := cmd.RunE
	if run == nil || !severalFiles.MatchString(cmd.Use) {
		return
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		var expanded []string
		for _, arg := range args {
			if paths := matchingPaths(arg); len(paths) > 0 {
				expanded = append(expanded, paths...)
			} else {
				expanded = append(expanded, arg)
			}
		}
		return run(cmd, expanded)
	}
}

// matchingPaths returns the paths that match a pattern, in order. A URL, or a path without wildcards,
// stands for itself.
func matchingPaths(pattern string) (paths []string) {
	afterVolume := pattern[len(filepath.VolumeName(pattern)):] // a volume can be written as \\?\C:
	if !strings.ContainsAny(afterVolume, "*?") || strings.Contains(pattern, "://") {
		return []string{pattern}
	}
	parent, name := filepath.Split(filepath.Clean(pattern))
	name = strings.ReplaceAll(strings.ToLower(name), "[", "[[]")
	for _, folder := range matchingPaths(parent) {
		entries, _ := os.ReadDir(cmp.Or(folder, ".")) // as in a shell, an unreadable folder has no matches
		for _, entry := range entries {
			hidden := strings.HasPrefix(entry.Name(), ".") && !strings.HasPrefix(name, ".")
			if matches, _ := filepath.Match(name, strings.ToLower(entry.Name())); matches && !hidden {
				paths = append(paths, filepath.Join(folder, entry.Name()))
			}
		}
	}
	return paths
}
