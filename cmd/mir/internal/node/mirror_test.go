package node

import (
	"strings"
	"testing"

	"mirnode/internal/serving/logs/catchup"
)

func TestAReadyMirrorExplainsWhatItLacks(t *testing.T) {
	for lacking, want := range map[uint64]bool{0: false, 4: true} {
		var out strings.Builder
		teller := mirrorTeller{out: &out}
		teller.tell(catchup.Status{Ready: true, Lacking: lacking})
		if got := strings.Contains(out.String(), "the rest in the background"); got != want {
			t.Errorf("a mirror that lacks %d records says %q, want a mention of the rest: %v", lacking, out.String(), want)
		}
	}
}
