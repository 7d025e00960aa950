package position_test

import (
	"testing"

	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

func TestJavaScriptPassesTheVectors(t *testing.T) {
	testtier.Long(t)
	if out, err := proctest.NodeJS(t.Context(), t, "testdata/vectors.mjs").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
