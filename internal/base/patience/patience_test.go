package patience_test

import (
	"testing"
	"time"

	"mirnode/internal/base/patience"
)

func TestScale(t *testing.T) {
	for value, seconds := range map[string]time.Duration{
		"": 10, "3": 30, "1.5": 15, "100": 1000, "101": 10, "0": 10, "0.5": 10, "-2": 10, "NaN": 10, "much": 10,
	} {
		t.Setenv(patience.Variable, value)
		if got := patience.Scale(10 * time.Second); got != seconds*time.Second {
			t.Errorf("%q: got %v, want %d seconds", value, got, seconds)
		}
	}
}
