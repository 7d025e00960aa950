package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestDocuments(t *testing.T) {
	for name, c := range map[string]struct{ input, want, fault string }{
		"one a line":          {"{\"a\":1}\n\n{\"b\":2}\n", `1 {"a":1}|3 {"b":2}|`, ""},
		"a bad line":          {"{\"a\":1}\n{\"b\"\nx\n{\"c\":3}", `1 {"a":1}|2 {"b"|3 x|4 {"c":3}|`, ""},
		"a bad first line":    {"{\"a\"\n{\"b\":2}\n", `1 {"a"|2 {"b":2}|`, ""},
		"a cut line alone":    {"{\"a\"", `1 {"a"|`, ""},
		"as jq prints them":   {"{\n  \"a\": 1\n}\n{\n  \"a\": 2\n}\n", "1 {\n  \"a\": 1\n}|4 {\n  \"a\": 2\n}|", ""},
		"an array":            {`[{"a":[1]}, {"b":"]}\""}]` + "\n", `1 {"a":[1]}|1 {"b":"]}\""}|`, ""},
		"an array over lines": {"\n[\n{\"a\":1},\r\n{\"b\":2}\n]\n", `3 {"a":1}|4 {"b":2}|`, ""},
		"an empty array":      {"[]", "", ""},
		"nothing":             {"\n", "", ""},
		"a cut array":         {"[{\"a\":1},\n{\"b\"", `1 {"a":1}|`, "line 2: the JSON object that begins here is not closed"},
		"an array without ]":  {"[{\"a\":1}\n", `1 {"a":1}|`, "the list is not closed"},
		"texts":               {"[\n\"a\"]", "", "line 2: '\"' is not the beginning of a JSON object"},
		"no comma":            {"[{\"a\":1}\n{}]", `1 {"a":1}|`, "line 2: '{' is not"},
		"text behind":         {"[{\"a\":1}]\nx", `1 {"a":1}|`, "line 2: 'x' is not"},
		"arrays":              {"[{}]\n[{}]", `1 {}|2 {}|`, ""},
	} {
		for _, wrap := range []func(io.Reader) io.Reader{func(in io.Reader) io.Reader { return in }, iotest.OneByteReader} {
			documents := NewDocuments(wrap(strings.NewReader(c.input)))
			var got strings.Builder
			var err error
			for err == nil {
				var block []InputLine
				block, err = documents.Block(10)
				for _, d := range block {
					fmt.Fprintf(&got, "%d %s|", d.Number, d.Text)
				}
			}
			if got.String() != c.want || errors.Is(err, io.EOF) != (c.fault == "") ||
				c.fault != "" && !strings.Contains(err.Error(), c.fault) {
				t.Errorf("%s: %q, %v; want %q, %q", name, got.String(), err, c.want, c.fault)
			}
		}
	}
}

func TestDocumentsBoundsADocument(t *testing.T) {
	documents := NewDocuments(strings.NewReader("{\n\"a\":\"" + strings.Repeat("x", 3*maxLineBytes) + "\"}\n{}"))
	block, err := documents.Block(1)
	if err != nil || len(block) != 1 || len(block[0].Text) != maxLineBytes+1 || block[0].Text[maxLineBytes] != 0 {
		t.Fatalf("%v, %d documents", err, len(block))
	}
	if next, err := documents.Block(1); err != nil || string(next[0].Text) != "{}" || next[0].Number != 3 {
		t.Errorf("Block() = %v, %v, want the document on line 3", next, err)
	}
}

// FuzzDocuments reads any text as a list. If it is a JSON array of objects, these are the documents.
func FuzzDocuments(f *testing.F) {
	for _, seed := range []string{`[{"a":[1,{}]},{"b":"]}\\\""}]`, "[\n{},\r\n{\"a\":\"[\"}\n]\n", "{\n}\n{\n}", "{\"a\n{}"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		documents := NewDocuments(strings.NewReader(text))
		var got []string
		var err error
		for err == nil {
			var block []InputLine
			block, err = documents.Block(3)
			for _, d := range block {
				got = append(got, string(d.Text))
			}
		}
		var want []json.RawMessage
		if json.Unmarshal([]byte(text), &want) != nil || want == nil {
			return
		}
		for i, element := range want {
			if element[0] != '{' {
				return
			}
			if i >= len(got) || got[i] != string(element) {
				t.Fatalf("%q has the documents %q", text, got)
			}
		}
		if len(got) != len(want) || !errors.Is(err, io.EOF) {
			t.Errorf("%q has the documents %q, %v", text, got, err)
		}
	})
}
