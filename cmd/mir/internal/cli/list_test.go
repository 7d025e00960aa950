package cli

import (
	"bytes"
	"testing"

	"github.com/spf13/cobra"
)

// TestPrintTable checks that the columns are aligned on a terminal, where letters of some scripts
// are twice as wide.
func TestPrintTable(t *testing.T) {
	var out bytes.Buffer
	cmd := new(cobra.Command)
	cmd.SetOut(&out)
	rows := [][]string{{"“日本.jpg”", "1"}, {"“Übermut→”", "2"}, {"“e\u0301te\u0301”", ""}, {"a\tb", "last, and wide"}}
	if err := PrintTable(cmd, "NAME\tN", rows); err != nil {
		t.Fatal(err)
	}
	want := "" +
		"NAME        N\n" +
		"“日本.jpg”  1\n" +
		"“Übermut→”  2\n" +
		"“e\u0301te\u0301”       -\n" +
		"a\\u0009b    last, and wide\n"
	if out.String() != want {
		t.Errorf("the table is\n%s\nwant\n%s", &out, want)
	}
}
