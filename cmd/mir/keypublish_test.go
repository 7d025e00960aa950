//go:build !windows

package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"mirnode/cmd/mir/command"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
)

func TestWritesToOneKeyDocumentLoseNoKey(t *testing.T) {
	const writers = 6
	dir := t.TempDir()
	document := filepath.Join(dir, "mir.json")
	if err := os.WriteFile(document, []byte(`{"keys":[]}`), 0o644); err != nil {
		t.Fatal(err)
	}
	publish := func(seed byte, messages io.Writer) int {
		key := filepath.Join(dir, fmt.Sprint(seed, ".pem"))
		if err := keyfile.Write(key, seededKey(seed)); err != nil {
			t.Error(err)
		}
		return command.Run(t.Context(), []string{"key", "publish", "shop.test", "--key", key, "--merge", document, "--write"},
			cli.Streams{In: strings.NewReader(""), Out: io.Discard, Err: messages})
	}
	var writing sync.WaitGroup
	for seed := range byte(writers) {
		writing.Go(func() { publish(seed, io.Discard) })
	}
	writing.Wait()
	if text, _ := os.ReadFile(document); strings.Count(string(text), `"pub"`) != writers {
		t.Errorf("after %d commands at once, the document is\n%s\nwant all their keys", writers, text)
	}

	if err := os.Link(document, filepath.Join(dir, "served.json")); err != nil {
		t.Fatal(err)
	}
	var messages strings.Builder
	if code := publish(writers, &messages); code != cli.ExitMisuse || !strings.Contains(messages.String(), "hard link") {
		t.Errorf("with a hard link, --write exits with %d and says %q, want a refusal that names it", code, &messages)
	}
}
