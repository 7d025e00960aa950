package proctest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"mirnode/internal/testkit/testtier"
)

// FFmpegWithoutSignature returns a folder to put first in the PATH. It has an ffmpeg that does not know the
// filter "signature", like the builds under the LGPL.
func FFmpegWithoutSignature(t *testing.T) string {
	t.Helper()
	script := fmt.Sprintf(`#!/bin/sh
for argument; do
	shift
	case $argument in *,signature=*) argument=unknown_filter ;; esac
	set -- "$@" "$argument"
done
exec '%s' "$@"
`, testtier.Program(t, "ffmpeg"))
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "ffmpeg"), []byte(script), 0o700); err != nil { //nolint:gosec // it is a program
		t.Fatal(err)
	}
	return dir
}
