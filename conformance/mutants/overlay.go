package mutants

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const module = "mirnode"

// switchPackage is the package that the overlay adds: it knows the selected mutant.
const switchPackage = "internal/mutant"

var skipWord = regexp.MustCompile(`\b` + skip + `\b`)

// Build builds the program with all mutants in dir, and returns its path. root is the folder of the
// project's go.mod.
func Build(ctx context.Context, root, dir string, patches []Patch) (string, error) {
	return build(ctx, root, dir, patches, []string{"build"}, "./cmd/mir")
}

// build is Build for any package, and for any command of go that writes a program.
func build(ctx context.Context, root, dir string, patches []Patch, command []string, pkg string) (string, error) {
	files, err := apply(root, patches)
	if err != nil {
		return "", err
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for i, name := range slices.Sorted(maps.Keys(files)) {
		at := filepath.Join(dir, fmt.Sprintf("overlay-%d.go", i))
		if err := os.WriteFile(at, []byte(files[name]), 0o600); err != nil {
			return "", err
		}
		overlay.Replace[filepath.Join(root, filepath.FromSlash(name))] = at
	}
	list, err := json.Marshal(overlay)
	if err != nil {
		return "", err
	}
	at := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(at, list, 0o600); err != nil {
		return "", err
	}
	program := filepath.Join(dir, "mir-mutant")
	args := slices.Concat(command, []string{"-trimpath", "-overlay", at, "-o", program, pkg})
	compiler := exec.CommandContext(ctx, "go", args...) //nolint:gosec // the paths are the caller's own
	compiler.Dir = root
	compiler.Env = append(os.Environ(), "CGO_ENABLED=0") // the flags of other tests, which have compiled most of it
	if out, err := compiler.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building the mutants: %w\n%s", err, out)
	}
	return program, nil
}

// cut replaces the bytes of a file from one offset up to another.
type cut struct {
	from, to int
	text     string
	by       string // the patch's name
}

// newCut returns the cut that turns old, which begins at an offset, into text. If text only adds
// something before or after old, the cut leaves old alone, so that other patches can use it too.
func newCut(offset int, old, text, by string) cut {
	end := offset + len(old)
	if before, ok := strings.CutSuffix(text, old); ok {
		return cut{offset, offset, before, by}
	}
	if after, ok := strings.CutPrefix(text, old); ok {
		return cut{end, end, after, by}
	}
	return cut{offset, end, text, by}
}

// apply returns the content of each changed file, by its path below root.
func apply(root string, patches []Patch) (map[string]string, error) {
	cuts := make(map[string][]cut)
	sources := make(map[string]string)
	files := make(map[string]string)
	var faults []error
	for _, p := range patches {
		for _, f := range p.Files {
			if _, there := files[f.Path]; there {
				faults = append(faults, fmt.Errorf("%s: another patch adds %s too", p.Name, f.Path))
			}
			files[f.Path] = f.Text
		}
		for _, e := range p.Edits {
			if _, read := sources[e.Path]; !read {
				text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(e.Path)))
				if err != nil {
					return nil, fmt.Errorf("%s: %w", p.Name, err)
				}
				sources[e.Path] = string(text)
			}
			if n := strings.Count(sources[e.Path], e.Old); n != 1 {
				faults = append(faults, fmt.Errorf("%s: its text occurs %d times in %s, and must once: %.80q",
					p.Name, n, e.Path, e.Old))
				continue
			}
			from := strings.Index(sources[e.Path], e.Old)
			text := skipWord.ReplaceAllString(e.New, fmt.Sprintf("mutant.Is(%q)", p.Name))
			cuts[e.Path] = append(cuts[e.Path], newCut(from, e.Old, text, p.Name))
		}
	}
	for name, list := range cuts {
		// from the end, so that earlier offsets stay valid
		slices.SortStableFunc(list, func(a, b cut) int { return cmp.Or(b.from-a.from, b.to-a.to) })
		text := sources[name]
		for i, c := range list {
			if i > 0 && c.to > list[i-1].from {
				faults = append(faults, fmt.Errorf("%s and %s touch the same text of %s", c.by, list[i-1].by, name))
				continue
			}
			text = text[:c.from] + c.text + text[c.to:]
		}
		files[name] = packageLine.ReplaceAllString(text, `$0; import "`+module+"/"+switchPackage+`"`)
	}
	files[switchPackage+"/mutant.go"] = switchSource(patches)
	return files, errors.Join(faults...)
}

// packageLine is the package clause. The import follows it on the same line, so that faults are
// reported with the product's line numbers.
var packageLine = regexp.MustCompile(`(?m)^package \w+`)

// switchSource is the source of the package that the overlay adds. An unknown name ends the
// program: otherwise a typing error would look like a mutant that is not detected.
func switchSource(patches []Patch) string {
	var names strings.Builder
	for _, p := range patches {
		fmt.Fprintf(&names, "\t%q: true,\n", p.Name)
	}
	return fmt.Sprintf(`// Package mutant tells which mutant of itself the program is.
package mutant

import (
	"os"
	"unsafe"

	"mirnode/internal/base/seam"
)

//go:linkname labels runtime/pprof.runtime_getProfLabel
func labels() unsafe.Pointer

var name = os.Getenv(%q)

var names = map[string]bool{
	"": true,
%s}

var known = func() bool {
	if !names[name] {
		panic("no mutant is called " + name)
	}
	return true
}()

// Is reports whether the program is this mutant. In virtual time, the suite and honest nodes share the
// process with the mutant, whose goroutines are those with a profiler's label.
func Is(mutant string) bool { return known && name == mutant && (!seam.InMemory() || labels() != nil) }
`, Variable, names.String())
}
