package portal_test

import (
	"os/exec"
	"testing"
)

// TestListVectors holds the portal's reader of lists to the vectors of package eventlist.
func TestListVectors(t *testing.T) {
	if out, err := exec.CommandContext(t.Context(), "node", "testdata/lists.test.mjs").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
