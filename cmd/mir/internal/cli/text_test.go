package cli

import (
	"os/exec"
	"testing"

	"pgregory.net/rapid"
)

// TestShellQuote compares the quoting with what a shell reads.
func TestShellQuote(t *testing.T) {
	if got := ShellQuote("/tmp/a-b_c.d"); got != "/tmp/a-b_c.d" {
		t.Errorf("a plain word is quoted: %s", got)
	}
	rapid.Check(t, func(t *rapid.T) {
		word := rapid.StringMatching(`[ -~\n\t]{0,12}`).Draw(t, "word")
		// the x keeps an empty word and its line breaks
		read, err := exec.Command("sh", "-c", "printf %s "+ShellQuote(word)+"x").Output()
		if err != nil || string(read) != word+"x" {
			t.Fatalf("%q is written as %s, and read as %q (%v)", word, ShellQuote(word), read, err)
		}
	})
}
