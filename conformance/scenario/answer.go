package scenario

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"mirnode/internal/base/strictjson"
)

// Bounds of the JSON in an answer, which has some thousand records at most.
const (
	maxAnswerDepth  = 64
	maxAnswerValues = 100_000
)

// answer is a node's answer. One goroutine uses it.
type answer struct {
	status int
	header http.Header
	body   []byte
	// limited: the node limits its clients, and the case ended before the request could be
	// repeated; this answers nothing.
	limited bool

	isRead bool // the body was parsed
	tree   strictjson.Value
	parsed any
	fault  error
}

// read parses the body on first use. It is strict: a document that two parsers read in two ways
// proves nothing.
func (a *answer) read() error {
	if a.isRead {
		return a.fault
	}
	a.isRead = true
	a.tree, a.fault = strictjson.Parse(a.body, strictjson.Limits{Depth: maxAnswerDepth, Values: maxAnswerValues})
	if a.fault != nil {
		a.fault = fmt.Errorf("the body is not JSON: %w", a.fault)
		return a.fault
	}
	a.parsed, a.fault = parseJSON(a.body)
	return a.fault
}

// text returns the text at a path, "" if there is none.
func (a *answer) text(path string) string {
	if a.read() != nil {
		return ""
	}
	v, _ := lookUp(a.parsed, path)
	s, _ := v.(string)
	return s
}

// integer returns the whole number at a path.
func (a *answer) number(path string) (int64, error) {
	if err := a.read(); err != nil {
		return 0, err
	}
	v, _ := lookUp(a.parsed, path)
	n, ok := v.(json.Number)
	if !ok {
		return 0, fmt.Errorf("%s: should be a number, but is %s", path, show(v))
	}
	return n.Int64()
}

var errNoObject = errors.New("the body is not a JSON object")

// object returns the body as an object.
func (a *answer) object() (strictjson.Value, error) {
	if err := a.read(); err != nil {
		return a.tree, err
	}
	if a.tree.Kind() != strictjson.Object {
		return a.tree, errNoObject
	}
	return a.tree, nil
}

// retryAfter returns how long a node asks to wait (RFC 9110, 10.2.3: seconds or a date). If it says
// nothing, or 0, the wait starts small and doubles.
func (a *answer) retryAfter(now time.Time, try int) time.Duration {
	moment := longestRetry
	if try < 4 {
		moment = firstRetry << try
	}
	got := a.header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(got, 10, 31); err == nil {
		return max(time.Duration(seconds)*time.Second, moment)
	}
	if at, err := http.ParseTime(got); err == nil {
		return max(at.Sub(now)+dateGrain, moment)
	}
	return moment
}
