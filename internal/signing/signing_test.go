package signing_test

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"mirnode/internal/media/attachment"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

type vector struct {
	signing.Plan
	Name          string
	Made, Missing []string
	Successor     protocol.AssertionType
	Lost          []signing.Family
}

func vectors(t *testing.T) (file struct{ Plans, Successors []vector }) {
	t.Helper()
	text, err := os.ReadFile("testdata/vectors.json")
	if err == nil {
		err = json.Unmarshal(text, &file)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// codes returns what decoding the vector's file would give.
func (v *vector) codes() signing.Codes {
	codes := signing.Codes{}
	for _, family := range v.Wanted() {
		var made signing.Made
		for _, name := range v.Made {
			if attachment.Family(name) == string(family) {
				made.Records = append(made.Records, signing.Record{Name: name, Data: []byte{1}})
			}
		}
		codes[family] = made
	}
	return codes
}

func TestWhatIsMissing(t *testing.T) {
	for _, v := range vectors(t).Plans {
		var got []string
		codes := v.codes()
		for _, family := range v.Open(codes) {
			for _, record := range v.Plan.Missing(codes, family) {
				got = append(got, record.Name)
			}
		}
		if !slices.Equal(got, v.Missing) {
			t.Errorf("%s lacks %v, want %v", v.Name, got, v.Missing)
		}
		v.Published = append(v.Published, got...)
		codes.Forget()
		if open := v.Open(codes); len(open) > 0 {
			t.Errorf("after publishing, %s would be decoded again for %v", v.Name, open)
		}
	}
}

func TestWhatASuccessorLacks(t *testing.T) {
	for _, v := range vectors(t).Successors {
		next, lost := v.Plan.Successor(v.Successor)
		open := slices.DeleteFunc(next.Open(nil), func(f signing.Family) bool { return !f.IsDetailed() })
		if !slices.Equal(lost, v.Lost) || !slices.Equal(open, v.Lost) {
			t.Errorf("when %s, it loses %v and lacks %v, want %v", v.Name, lost, open, v.Lost)
		}
	}
}
