package signing_test

import (
	"testing"

	"mirnode/internal/testkit/proctest"
)

func TestJavaScriptFollowsTheVectors(t *testing.T) {
	output, err := proctest.NodeJS(t.Context(), t, "testdata/vectors.mjs").CombinedOutput()
	if err != nil {
		t.Errorf("node testdata/vectors.mjs failed with %v, want success:\n%s", err, output)
	}
}
