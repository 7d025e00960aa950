package reply_test

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"mirnode/internal/format/reply"
)

func TestAnExportEndsWithARow(t *testing.T) {
	const page = "<html>502 Bad Gateway</html>\r\n"
	types := map[string]string{"ndjson": "application/x-ndjson", "csv": "text/csv; charset=utf-8"}
	for _, c := range []struct {
		format, body string
		whole        bool
	}{
		{"ndjson", "", true},
		{"ndjson", "\n\n", true},
		{"ndjson", "{\"a\":1}\n{\"a\":2}\n\n", true},
		{"ndjson", "{\"a\":1}", false},
		{"ndjson", "{\"a\":1}\n{\"a" + page, false},
		{"ndjson", page, false},
		{"ndjson", "{\"a\":1}\n{\"a" + `{"message":"timed out"}` + "\n", false},
		{"csv", "sequence,omitted\r\n", true},
		{"csv", "sequence,omitted\r\n1,0\r\n", true},
		{"csv", "sequence,omitted\r\n1,0\r\xff\xff\n\xff", true},
		{"csv", "sequence,omitted\r\n1,0\r\xff", false},
		{"csv", "", false},
		{"csv", "sequence,omitted\r\n1,0\r", false},
		{"csv", "sequence,omitted\r\n1,0\r\nBad Gateway\n", false},
		{"csv", "sequence,omitted\r\n1," + "error code: 502\n", false},
		{"csv", "sequence,omitted\r\n1,0\r\n" + "502\r\n", false},
		{"csv", page, false},
	} {
		request := reply.Request{Target: "/audit/events?format=" + c.format}
		body, err := reply.Stream(request, types[c.format], iotest.OneByteReader(strings.NewReader(c.body)))
		if err == nil {
			_, err = io.ReadAll(body)
		}
		if (err == nil) != c.whole {
			t.Errorf("reading %q as %s gives %v, want it taken for whole: %t", c.body, c.format, err, c.whole)
		}
	}
}
