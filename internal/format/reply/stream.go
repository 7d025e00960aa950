package reply

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"mirnode/internal/base/progress"
)

const (
	ndjsonType = "application/x-ndjson"
	csvType    = "text/csv"
)

// askedType returns the media type that a request names by its path or its format, or "".
func askedType(r Request) string {
	path, query, _ := strings.Cut(r.Target, "?")
	switch path {
	case "/feed":
		return "text/event-stream"
	case "/metrics":
		return "text/plain"
	case "/admin/backup":
		return "application/zstd"
	case "/admin/backup/secrets":
		return "application/octet-stream"
	case "/audit/events", "/admin/audit/events":
		values, _ := url.ParseQuery(query) // a node refuses a malformed query
		formats := map[string]string{"json": "application/json", "ndjson": ndjsonType, "csv": csvType}
		return formats[cmp.Or(values.Get("format"), "json")]
	}
	return ""
}

// MediaType checks the Content-Type of an answer that is not decoded, if its request names one.
func MediaType(r Request, contentType string) error {
	got, _, _ := mime.ParseMediaType(contentType)
	if want := askedType(r); want != "" && got != want {
		return fmt.Errorf("its media type is %.80q, but the request was for %s", got, want)
	}
	return nil
}

// Stream checks the [MediaType] of an answer of any length, and returns the reader for its body.
// If an export does not end with a row and its line feed, that reader fails with [io.ErrUnexpectedEOF],
// as it does when the connection breaks. Only NDJSON may be empty, because CSV has a header. The reader of
// an export leaves out every [progress.Filler].
func Stream(r Request, contentType string, body io.Reader) (io.Reader, error) {
	if err := MediaType(r, contentType); err != nil {
		return nil, err
	}
	if want := askedType(r); want == ndjsonType || want == csvType {
		return &export{body: body, isCSV: want == csvType}, nil
	}
	return body, nil
}

// maxRow bounds what is kept of an export's last line. No row is nearly that long.
const maxRow = 1 << 20

// export reads the rows of the access log, and remembers how they end.
type export struct {
	body  io.Reader
	isCSV bool

	lines int
	tail  []byte // the last line that is not blank, and the white space after it
}

func (e *export) Read(p []byte) (n int, err error) {
	for len(p) > 0 && n == 0 && err == nil {
		n, err = e.body.Read(p)
		n = len(slices.DeleteFunc(p[:n], func(b byte) bool { return b == progress.Filler }))
	}
	e.lines += bytes.Count(p[:n], []byte("\n"))
	e.tail = append(e.tail, p[:n]...)
	start := bytes.LastIndexByte(bytes.TrimRight(e.tail, "\r\n"), '\n') + 1
	e.tail = append(e.tail[:0], e.tail[max(start, len(e.tail)-maxRow):]...)
	if errors.Is(err, io.EOF) && !e.isWhole() {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// isWhole reports whether the export may end here. A proxy's error, which can follow half of a row, may also end
// with a line feed, but does not complete that row.
func (e *export) isWhole() bool {
	row := bytes.TrimSpace(e.tail)
	switch {
	case len(row) == 0:
		return !e.isCSV
	case !bytes.HasSuffix(e.tail, []byte("\n")):
		return false
	case !e.isCSV:
		return row[0] == '{' && json.Valid(row)
	}
	last := rune(row[len(row)-1])
	isHeader := e.lines == 1 && unicode.IsLetter(last)
	endsWithNumber := unicode.IsDigit(last) && bytes.HasSuffix(bytes.TrimRight(row, "0123456789"), []byte(","))
	return isHeader || endsWithNumber
}
