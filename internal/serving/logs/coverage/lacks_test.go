package coverage_test

import (
	"testing"

	"mirnode/internal/serving/logs/coverage"
)

func TestANodeWithoutLogsSaysThatItIsAlone(t *testing.T) {
	const want = `{"assertions":[],"coverage":{"state":"current","logs":0,"alone":true}}`
	if got := coverage.WithoutLogs().Now().AddToAssertions([]byte(`{"assertions":[]}`)); string(got) != want {
		t.Errorf("a miss is %s, want %s", got, want)
	}
}
