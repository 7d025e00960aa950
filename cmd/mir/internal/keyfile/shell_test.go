package keyfile

import (
	"runtime"
	"strings"
	"testing"
)

func TestQuotationMarksReachTheShell(t *testing.T) {
	want := "two  words"
	if runtime.GOOS == "windows" {
		want = `"two  words"` // its echo keeps them
	}
	out, err := shellCommand(t.Context(), `echo "two  words"`).Output()
	if got := strings.TrimSpace(string(out)); err != nil || got != want {
		t.Errorf("the command printed %q (%v), want %q", got, err, want)
	}
}
