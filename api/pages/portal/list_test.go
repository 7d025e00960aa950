package portal_test

import (
	"testing"

	"mirnode/internal/testkit/proctest"
)

// TestListVectors holds the portal's reader of lists to the vectors of package eventlist.
func TestListVectors(t *testing.T) {
	if out, err := proctest.NodeJS(t.Context(), t, "testdata/lists.test.mjs").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
