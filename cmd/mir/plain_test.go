package main

import (
	"os"
	"path/filepath"
	"testing"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/clustertest"
)

// asUser is the environment of somebody who has the program in the PATH, and this home.
func asUser(t *testing.T, home string) []string {
	t.Helper()
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	return append(os.Environ(), "PATH="+filepath.Dir(program)+string(os.PathListSeparator)+os.Getenv("PATH"),
		patience.Setting(),
		"HOME="+home, "XDG_CONFIG_HOME=") // the program notes there which identities are the user's own
}
