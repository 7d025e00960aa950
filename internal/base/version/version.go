// Package version names the program's version.
package version

import "cmp"

// release is set by the linker: see the Makefile.
var release string

// Or returns the version that make gave this build, or else the one that Go did.
func Or(module string) string { return cmp.Or(release, module) }
