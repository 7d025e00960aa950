package layout_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyAnOlderGoGetsAWarning(t *testing.T) {
	t.Chdir(root)
	script, err := filepath.Abs("scripts/check-toolchain")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte("toolchain go1.26.12\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for version, want := range map[string]bool{
		"go1.26rc1":             true,
		"go1.26.8":              true,
		"go1.26.11-X:nodwarf5":  true,
		"go1.26.12":             false,
		"go1.26.13":             false,
		"go1.27.0":              false,
		"devel go1.28-1a2b3c4d": false,
	} {
		command := exec.CommandContext(t.Context(), script, version)
		command.Dir = dir
		output, err := command.CombinedOutput()
		if err != nil || strings.Contains(string(output), "Warning") != want {
			t.Errorf("check-toolchain %s printed %q (%v), want success and a warning: %t", version, output, err, want)
		}
	}
}
