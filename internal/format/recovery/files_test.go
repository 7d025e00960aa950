package recovery_test

import (
	"fmt"
	"slices"
	"testing"

	"mirnode/internal/format/recovery"
)

func TestABackupDoesNotChooseWhereFilesAreWritten(t *testing.T) {
	with := func(data string, paths ...string) *recovery.Recovery {
		r := new(recovery.Recovery)
		for _, path := range paths {
			r.Files = append(r.Files, recovery.File{Path: path, Mode: 0o700, Data: []byte(data)})
		}
		return r
	}
	files, moved := with("old", "/node/node.yaml", "/keys/master", "/keys/other").With(
		with("new", "/elsewhere/node.yaml", "/keys/master", "/node/password", "/node/../srv/token"))
	var got []string
	for _, file := range files {
		got = append(got, fmt.Sprintf("%s %o %s", file.Path, file.Mode, file.Data))
	}
	want := []string{
		"/node/node.yaml 700 new", "/keys/master 700 new", "/keys/other 700 old", "/node/password 600 new",
		"/node/restored/srv/token 600 new",
	}
	if !slices.Equal(got, want) || len(moved) != 1 || moved["/node/restored/srv/token"] != "/srv/token" {
		t.Errorf("With() = %q, %v, want %q with the last one moved", got, moved, want)
	}
}
