package assertions

import (
	"encoding/json"
	"math/rand"
	"slices"
	"testing"
	"testing/quick"

	"mirnode/client"
)

func TestPositionsKeepEveryMember(t *testing.T) {
	survives := func(positions []client.Position) bool {
		for i := range positions {
			positions[i].Assertion += "id"
		}
		var answer client.Lookup
		err := json.Unmarshal(append(appendPositions([]byte(`{"conflicts":false`), positions), '}'), &answer)
		return err == nil && slices.Equal(answer.Positions, positions)
	}
	if err := quick.Check(survives, &quick.Config{Rand: rand.New(rand.NewSource(1))}); err != nil {
		t.Error(err)
	}
}
