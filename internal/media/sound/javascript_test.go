package sound_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"math/bits"
	"testing"

	"mirnode/client"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/voice"
)

func TestJavaScriptFollowsTheVectors(t *testing.T) {
	node := proctest.NodeJS(t.Context(), t, "testdata/vectors.mjs")
	original := voice.Speak(2, 65) // its code has two parts
	const delay = -1.25
	recordings := [][]byte{original.PCM()}
	copies := vectors(t)
	for _, v := range copies {
		recordings = append(recordings, v.samples().PCM())
	}
	input, _ := json.Marshal(map[string]any{
		"part": signedPart(t), "recordings": recordings, "vectors": copies, "delay": delay,
	})
	node.Stdin, node.Stderr = bytes.NewReader(input), t.Output()
	output, err := node.Output()
	var got struct {
		Codes   []byte
		Results []client.Track
	}
	if err != nil || json.Unmarshal(output, &got) != nil || len(got.Results) != len(copies) {
		t.Fatalf("node: %v, and it printed %s", err, output)
	}
	for i, v := range copies {
		v.check(t, got.Results[i])
	}

	heard := listen(t, original)
	heard.Delay = delay
	want, _ := binary.Append(bytes.Join(heard.Encode(), nil), binary.BigEndian, heard.Marks())
	wrong := 0
	for i := range min(len(got.Codes), len(want)) {
		wrong += bits.OnesCount8(got.Codes[i] ^ want[i])
	}
	if len(got.Codes) != len(want) || wrong > 2 { // a sum near zero may be rounded differently
		t.Errorf("the code and the marks have %d bytes with %d wrong bits, want %d with at most 2",
			len(got.Codes), wrong, len(want))
	}
}
