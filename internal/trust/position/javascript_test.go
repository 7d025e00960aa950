package position_test

import (
	"os/exec"
	"testing"

	"mirnode/internal/testkit/testtier"
)

func TestJavaScriptPassesTheVectors(t *testing.T) {
	testtier.Long(t)
	if out, err := exec.CommandContext(t.Context(), "node", "testdata/vectors.mjs").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
