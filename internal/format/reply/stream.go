package reply

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/url"
	"strings"
	"unicode"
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
// as it does when the connection breaks. Only NDJSON may be empty, because CSV has a header.
func Stream(r Request, contentType string, body io.Reader) (io.Reader, error) {
	if err := MediaType(r, contentType); err != nil {
		return nil, err
	}
	if want := askedType(r); want == ndjsonType || want == csvType {
		return &export{body: body, isCSV: want == csvType}, nil
	}
	return body, nil
}

// export reads the rows of the access log, and remembers how they end.
type export struct {
	body  io.Reader
	isCSV bool

	lines   int
	last    byte // 0 while nothing has been read
	visible byte // the last one that is not white space; 0 while there is none
}

func (e *export) Read(p []byte) (int, error) {
	n, err := e.body.Read(p)
	if n > 0 {
		e.lines += bytes.Count(p[:n], []byte("\n"))
		e.last = p[n-1]
	}
	if text := bytes.TrimSpace(p[:n]); len(text) > 0 {
		e.visible = text[len(text)-1]
	}
	if errors.Is(err, io.EOF) && !e.isWhole() {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// isWhole reports whether the export may end here. A proxy's error page, which can follow half of the rows, also ends
// with a line feed, but not in the way of a row.
func (e *export) isWhole() bool {
	switch {
	case e.last == 0:
		return !e.isCSV
	case e.last != '\n':
		return false
	case e.isCSV:
		isHeader := e.lines == 1 && unicode.IsLetter(rune(e.visible))
		return isHeader || unicode.IsDigit(rune(e.visible))
	}
	return e.visible == '}' || e.visible == 0
}
