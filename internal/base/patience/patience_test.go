package patience_test

import (
	"testing"
	"time"

	"mirnode/internal/base/patience"
)

func TestFactors(t *testing.T) {
	for _, test := range []struct {
		values        []string
		scaled, brief time.Duration // of ten seconds
		setting       string
	}{
		{[]string{"", "101", "0", "0.5", "-2", "NaN", "much"}, 40 * time.Second, 10 * time.Second, "TEST_PATIENCE=4"},
		{[]string{"1"}, 10 * time.Second, 10 * time.Second, "TEST_PATIENCE=1"},
		{[]string{"1.5"}, 15 * time.Second, 15 * time.Second, "TEST_PATIENCE=1.5"},
		{[]string{"100"}, 1000 * time.Second, 1000 * time.Second, "TEST_PATIENCE=100"},
	} {
		for _, value := range test.values {
			t.Setenv(patience.Variable, value)
			if got := patience.Scale(10 * time.Second); got != test.scaled {
				t.Errorf("%q: Scale gives %v, want %v", value, got, test.scaled)
			}
			if got := patience.Brief(10 * time.Second); got != test.brief {
				t.Errorf("%q: Brief gives %v, want %v", value, got, test.brief)
			}
			if got := patience.Setting(); got != test.setting {
				t.Errorf("%q: Setting gives %s, want %s", value, got, test.setting)
			}
		}
	}
}
