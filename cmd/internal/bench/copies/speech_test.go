package copies_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/cmd/internal/bench/copies"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/voice"
)

func TestSpeechIsMeasured(t *testing.T) {
	testtier.Program(t, "ffmpeg")
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "speech.wav"), voice.Speak(1, 61).WAV(), 0o600); err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	if err := copies.Measure(t.Context(), &table, dir, copies.Options{Speech: true}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"| 10 seconds of a minute | 1 | 1 | 1 | 1 | 0 | – | 0 |",
		"| 0.5 of 20 seconds replaced | 1 | 1 | 1 | 0 | 1 | 1 | 0 |",
	} {
		if !strings.Contains(table.String(), want) {
			t.Errorf("the table is\n%swant the row %s", &table, want)
		}
	}
}
