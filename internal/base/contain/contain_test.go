package contain_test

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"

	"mirnode/internal/base/contain"
)

func TestResultsPassThrough(t *testing.T) {
	got, err := contain.Value(nil, func() (int, error) { return 7, io.EOF })
	if got != 7 || err != io.EOF || contain.IsBug(err) { //nolint:errorlint // the error must not be wrapped
		t.Errorf("Value = %d, %v, want 7, EOF", got, err)
	}
}

func TestAPanicBecomesAShortError(t *testing.T) {
	err := contain.Call(nil, func() error { panic("odd data " + strings.Repeat("x", 10_000)) })
	if !contain.IsBug(fmt.Errorf("wrapped: %w", err)) {
		t.Fatalf("Call = %v, want a bug", err)
	}
	if text := err.Error(); !strings.Contains(text, "odd data") || len(text) > 300 {
		t.Errorf("the error is %q, want only the beginning of the panic's value", text)
	}
}

func TestEachStackIsLoggedOnce(t *testing.T) {
	var output strings.Builder
	logger := slog.New(slog.NewTextHandler(&output, nil))
	var empty []error
	for i := range 3 {
		_ = contain.Call(logger, func() error { return empty[i] })
		_ = contain.Call(logger, func() error {
			return contain.Call(nil, func() error { panic("in an inner call") })
		})
	}
	for _, want := range []string{"index out of range", "in an inner call"} {
		if got := strings.Count(output.String(), want); got != 1 {
			t.Errorf("%q was logged %d times, want once:\n%s", want, got, &output)
		}
	}
	if !strings.Contains(output.String(), "contain_test.go") {
		t.Errorf("the output has no stack:\n%s", &output)
	}
}
