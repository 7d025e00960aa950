package crashes_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/node/internal/crashes"
)

func TestRepeatedCrashes(t *testing.T) {
	for story, want := range map[string]int{
		"crash crash":                               0,
		"crash crash crash":                         3,
		"restart restart restart restart":           0,
		"crash restart crash restart crash":         3,
		"crash crash crash restart 59m":             3,
		"crash crash crash restart 60m":             0,
		"crash 29m crash 29m crash":                 3,
		"crash 31m crash 31m crash 31m crash":       0,
		"crash crash crash 50m crash 50m crash 50m": 5,
		"crash crash crash 60m crash":               0,
		"crash crash crash -24h":                    0,
		"crash crash fail fail restart":             0,
		"crash crash damage crash":                  0,
	} {
		dir, now := t.TempDir(), time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
		var process *crashes.Counter
		must := func(err error) {
			if err != nil {
				t.Fatalf("in the story %q: %v", story, err)
			}
		}
		start := func() {
			process = new(crashes.Counter)
			must(process.Start(dir, now))
		}
		start()
		for step := range strings.FieldsSeq(story) {
			switch step {
			case "crash":
				start()
			case "restart":
				must(process.Stop())
				start()
			case "fail":
				must(new(crashes.Counter).Stop())
			case "damage":
				must(os.WriteFile(filepath.Join(dir, "crashes"), []byte(`{"count":`), 0o600))
			default:
				pause, err := time.ParseDuration(step)
				must(err)
				now = now.Add(pause)
			}
		}
		if got := process.Repeated(now); got != want {
			t.Errorf("after %q, Repeated = %d, want %d", story, got, want)
		}
	}
}
