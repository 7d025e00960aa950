package labels_test

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"testing"

	"mirnode/internal/media/labels"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

func latin1(text string) (b []byte) {
	for _, r := range text {
		b = append(b, byte(r))
	}
	return b
}

func TestVectors(t *testing.T) {
	var vectors []struct {
		Name, Head, Tail string
		Zeros            int // bytes between the head and the tail
		Labels           labels.Labels
	}
	data, err := os.ReadFile("testdata/vectors.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &vectors); err != nil || len(vectors) == 0 {
		t.Fatal("there are no vectors:", err)
	}
	for _, v := range vectors {
		file := bytes.NewReader(slices.Concat(latin1(v.Head), make([]byte, v.Zeros), latin1(v.Tail)))
		if got, err := labels.Read(file, file.Size()); got != v.Labels || err != nil {
			t.Errorf("%s: got %+v, %v; want %+v", v.Name, got, err, v.Labels)
		}
	}
}

func TestJavaScriptPassesTheVectors(t *testing.T) {
	testtier.Long(t)
	if out, err := proctest.NodeJS(t.Context(), t, "testdata/vectors.mjs").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
