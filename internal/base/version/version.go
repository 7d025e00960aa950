// Package version names the program's version.
//
// To begin a new version, change version.txt, and run `go generate ./internal/base/version`.
// That writes the version into the package.json files, because npm cannot read it from elsewhere.
package version

import (
	"cmp"
	_ "embed"
	"strings"
)

//go:embed version.txt
var ofSource string

// release is set by the linker: see the Makefile.
var release string

// Current returns the version, such as "0.6.0". If make has built a commit without that version's
// tag, a plus sign and the commit's time and hash follow.
func Current() string { return cmp.Or(release, strings.TrimSpace(ofSource)) }
