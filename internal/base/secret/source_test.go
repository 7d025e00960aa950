//go:build unix

package secret_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

func TestAPipeIsReadOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	go os.WriteFile(path, []byte("word"), 0o600)
	for range 2 {
		if got, err := textfile.Read(path, 10); string(got) != "word" {
			t.Errorf("Read(a pipe) = %q, %v, want word", got, err)
		}
	}
}

func TestAnEmptyVariableLeadsToNoNewKey(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("EMPTY", " ")
	_, err := masterkey.Read("env:EMPTY", true)
	if files, _ := os.ReadDir("."); err == nil || errors.Is(err, fs.ErrNotExist) || len(files) > 0 {
		t.Errorf("Read(env:EMPTY) = %v and left %v, want an error about the variable and no file", err, files)
	}
}

func TestDecodersInheritNoSecrets(t *testing.T) {
	inherited := map[string]bool{"ALREADY_READ": false, "READ_LATER": false, "HARMLESS": true}
	for name := range inherited {
		t.Setenv(name, "word")
	}
	t.Setenv("MIR_NODE_KEY", "env:READ_LATER")
	if got, err := textfile.Read("env:ALREADY_READ", 10); string(got) != "word" {
		t.Errorf("Read(a variable) = %q, %v, want word", got, err)
	}
	for name, want := range inherited {
		if got := slices.Contains(secret.CleanEnviron(), name+"=word"); got != want {
			t.Errorf("CleanEnviron has %s: %t, want %t", name, got, want)
		}
	}
}
