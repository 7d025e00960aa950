package reply

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/url"
	"strings"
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
// If an export does not end with a line feed, that reader fails with [io.ErrUnexpectedEOF], as it does
// when the connection breaks. Only NDJSON may be empty, because CSV has a header.
func Stream(r Request, contentType string, body io.Reader) (io.Reader, error) {
	if err := MediaType(r, contentType); err != nil {
		return nil, err
	}
	if want := askedType(r); want == ndjsonType || want == csvType {
		return &lines{body: body, whole: want == ndjsonType}, nil
	}
	return body, nil
}

// lines reads a text that must end with a line feed.
type lines struct {
	body  io.Reader
	whole bool // the text may end here
}

func (l *lines) Read(p []byte) (int, error) {
	n, err := l.body.Read(p)
	if n > 0 {
		l.whole = p[n-1] == '\n'
	}
	if errors.Is(err, io.EOF) && !l.whole {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}
