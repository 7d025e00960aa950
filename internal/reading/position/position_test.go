package position_test

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"testing"

	"mirnode/internal/reading/position"
)

// The vectors are shared with mir.js. Their results were written from the rules, not generated.
func TestVectors(t *testing.T) {
	data, err := os.ReadFile("testdata/vectors.json")
	if err != nil {
		t.Fatal(err)
	}
	var vectors []struct {
		Name   string
		Input  position.Input
		Result any
	}
	if err := json.Unmarshal(data, &vectors); err != nil || len(vectors) == 0 {
		t.Fatal("there are no vectors:", err)
	}
	for _, v := range vectors {
		t.Run(v.Name, func(t *testing.T) {
			result := position.Decide(v.Input)
			text, err := json.Marshal(result)
			var got any
			if err != nil || json.Unmarshal(text, &got) != nil || !reflect.DeepEqual(got, v.Result) {
				t.Errorf("got %s (%v), want %v", text, err, v.Result)
			}
			slices.Reverse(v.Input.Statements)
			slices.Reverse(v.Input.Issuers)
			if reversed := position.Decide(v.Input).Positions; !slices.Equal(reversed, result.Positions) {
				t.Errorf("the reversed input gives %+v, want %+v", reversed, result.Positions)
			}
		})
	}
}
