// Package mutants tests the conformance suite: it builds programs with one fault each, and checks
// that the suite detects it.
//
// A mutant is the project's own program with one check left out, such as that of a signature's
// trailing bits. Each is a patch in the folder patches, a text archive (txtar) of this form, whose
// first line says what is skipped:
//
//	the nesting of a claim is not bounded by 32 levels
//	-- protocol/claimdocument.go --
//	text that occurs exactly once in that file
//	-- instead --
//	text that replaces it, where SKIP means "this mutant is selected"
//
// A patch may have several such edits. A file without "instead" is added unchanged.
//
// All patches go into one program, with `go build -overlay`: the product's own files are not
// touched, and have no switch for this. SKIP becomes a test of the environment variable [Variable],
// which is read once when the program starts, and selects the mutant; without it the program has no
// fault. So one build makes all mutants. Two patches cannot replace the same text, but any number
// of them can add something before or after it.
//
// table.json lists the cases that detect each mutant. `make test-system` checks that for a sample of
// the mutants in virtual time, and `make soak` for all of them with real processes. `make mutants` runs
// the whole suite against each mutant and writes the table.
package mutants

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/rogpeppe/go-internal/txtar"
)

// Variable selects the mutant. It is none of the program's settings, which begin with MIR_: a
// cluster does not pass those to its nodes.
const Variable = "CONFORMANCE_MUTANT"

//go:embed patches/*.txt
var patchFiles embed.FS

const (
	patchFolder = "patches"
	patchSuffix = ".txt"
	// instead is the file name above the new text of an edit.
	instead = "instead"
	// skip is the word that becomes the mutant's condition.
	skip = "SKIP"
)

// Patch is one mutant.
type Patch struct {
	Name  string // of its file, without the suffix
	Skips string // the check that it leaves out, in one line
	Edits []Edit // at least one
	Files []File // that it adds
}

// Edit replaces a text of a file, which must occur there exactly once.
type Edit struct{ Path, Old, New string }

// File is added to the program.
type File struct{ Path, Text string }

// Load reads all patches, sorted by name. Errors name the file.
func Load() ([]Patch, error) {
	names, err := fs.Glob(patchFiles, path.Join(patchFolder, "*"+patchSuffix))
	if err != nil {
		return nil, err
	}
	patches := make([]Patch, 0, len(names))
	for _, name := range names {
		text, err := patchFiles.ReadFile(name)
		if err != nil {
			return nil, err
		}
		p, err := parse(string(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		p.Name = strings.TrimSuffix(path.Base(name), patchSuffix)
		patches = append(patches, p)
	}
	return patches, nil
}

// parse reads one patch.
func parse(text string) (p Patch, err error) {
	archive := txtar.Parse([]byte(text))
	p.Skips = strings.TrimSpace(string(archive.Comment))
	for i, part := range archive.Files {
		switch {
		case part.Name == instead && (i == 0 || archive.Files[i-1].Name == instead):
			return p, errors.New("a text to put in without one to take out")
		case part.Name == instead:
		case i+1 < len(archive.Files) && archive.Files[i+1].Name == instead:
			// The line feed at the end belongs to the patch, not to the text: an edit may end
			// within a line.
			p.Edits = append(p.Edits, Edit{part.Name, strings.TrimSuffix(string(part.Data), "\n"),
				strings.TrimSuffix(string(archive.Files[i+1].Data), "\n")})
		default:
			p.Files = append(p.Files, File{part.Name, string(part.Data)})
		}
	}
	switch {
	case p.Skips == "" || strings.Contains(p.Skips, "\n"):
		return p, errors.New("its first line must say what is skipped, and be the only one above the edits")
	case len(p.Edits) == 0:
		return p, errors.New("it has no edits")
	}
	for _, e := range p.Edits {
		if !strings.Contains(e.New, skip) {
			return p, fmt.Errorf("an edit of %s changes the program for everybody: it lacks %s", e.Path, skip)
		}
	}
	return p, nil
}
