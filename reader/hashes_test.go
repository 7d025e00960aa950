package reader_test

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"mirnode/reader"
)

func TestAFileCanBeNamedByItsContentOrItsHash(t *testing.T) {
	nodes, err := reader.New(startNodes(t, behaviour{}, behaviour{}).list, reader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	path := writePicture(t)
	want := orPanic(nodes.Check(t.Context(), path))
	got, err := nodes.CheckContent(t.Context(), "", bytes.NewReader(orPanic(os.ReadFile(path))))
	if err != nil || got.Hash != want.Hash || len(got.Codes) == 0 || !slices.Equal(got.Codes, want.Codes) {
		t.Errorf("CheckContent = %+v, %v, want the hash and the codes of %+v", got, err, want)
	}

	other := strings.Repeat("0", 64)
	var answers []string
	for result, err := range nodes.CheckHashes(t.Context(), slices.Values([]string{strings.ToUpper(want.Hash), other, "ab", other})) {
		if err != nil {
			answers = append(answers, "an error")
			continue
		}
		answers = append(answers, result.Hash)
	}
	if wanted := []string{want.Hash, other, "an error"}; !slices.Equal(answers, wanted) {
		t.Errorf("CheckHashes yields %q, want %q", answers, wanted)
	}
}
