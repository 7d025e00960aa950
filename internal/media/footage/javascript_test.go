package footage_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"

	"mirnode/internal/testkit/proctest"
)

func TestJavaScriptFollowsTheVectors(t *testing.T) {
	t.Parallel()
	node := proctest.NodeJS(t.Context(), t, "testdata/vectors.mjs")
	var pictures clip // the clips share most of their frames, so each is sent once
	numbered := func(c clip) (numbers []int) {
		for _, frame := range c {
			if !slices.Contains(pictures, frame) {
				pictures = append(pictures, frame)
			}
			numbers = append(numbers, slices.Index(pictures, frame))
		}
		return numbers
	}
	original := numbered(speech())
	clips := map[string][]int{}
	for _, v := range versions() {
		clips[v.name] = numbered(v.clip)
	}
	input, _ := json.Marshal(map[string]any{
		"rate": rate, "pictures": pictures, "original": original, "versions": clips,
	})
	node.Stdin, node.Stderr = bytes.NewReader(input), t.Output()
	output, err := node.Output()
	var got vectors
	if err != nil || json.Unmarshal(output, &got) != nil {
		t.Fatalf("node: %v, and it printed %s", err, output)
	}
	checkVectors(t, got)
}
