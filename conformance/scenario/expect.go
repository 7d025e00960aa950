package scenario

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// expectation is what an answer must be like.
type expectation struct {
	// A matcher for the status. A list matches any of its elements.
	Status json.RawMessage `json:"status,omitzero"`
	// A matcher for each header name.
	Headers map[string]json.RawMessage `json:"headers,omitzero"`
	// A matcher for each path in the body. The path "." is the whole body.
	Body map[string]json.RawMessage `json:"body,omitzero"`
	// Texts that the raw body must contain.
	Contains texts `json:"contains,omitzero"`
	// Texts that the raw body must contain one after the other.
	InOrder texts `json:"inOrder,omitzero"`
	// Texts that the raw body must not contain.
	Lacks texts `json:"lacks,omitzero"`
	// Paths that must not exist in the body.
	Absent []string `json:"absent,omitzero"`
}

// check returns what is wrong with an answer, or nil.
func (e *expectation) check(a *answer) error {
	wrong := e.faults(a)
	if len(wrong) == 0 {
		return nil
	}
	err := errors.New(strings.Join(wrong, "; ") + a.lastOutput())
	if forbids := (expectation{Lacks: e.Lacks, Absent: e.Absent}); len(forbids.faults(a)) > 0 {
		return forbiddenError{err}
	}
	return err
}

// lastOutput quotes the beginning of an answer for an error.
func (a *answer) lastOutput() string {
	const most = 240
	body := strings.ToValidUTF8(string(a.body[:min(len(a.body), most)]), "�")
	if len(a.body) > most {
		body += "…"
	}
	if a.limited {
		body += " — the node is rate-limiting requests, and the case would time out before the next one is allowed"
	}
	return fmt.Sprintf(" (the answer: %d %s)", a.status, strings.TrimSpace(body))
}

func (e *expectation) faults(a *answer) []string {
	var wrong []string
	add := func(where string, err error) {
		if err != nil {
			wrong = append(wrong, where+": "+err.Error())
		}
	}
	if e.Status != nil {
		add("status", matchStatus(e.Status, a.status))
	}
	for _, name := range slices.Sorted(maps.Keys(e.Headers)) {
		values, present := a.header[http.CanonicalHeaderKey(name)]
		var got any
		if present {
			got = strings.Join(values, ", ")
		}
		add("header "+name, match(e.Headers[name], got, present))
	}
	add("body", containsInOrder(a.body, e.InOrder))
	fault := errors.New("not looked at")
	if len(e.Body)+len(e.Absent) > 0 {
		fault = a.read()
	}
	if len(e.Body) > 0 && fault != nil {
		return append(wrong, fault.Error())
	}
	for _, path := range slices.Sorted(maps.Keys(e.Body)) {
		got, present := lookUp(a.parsed, path)
		add(path, match(e.Body[path], got, present))
	}
	for _, want := range e.Contains {
		if !strings.Contains(string(a.body), want) {
			wrong = append(wrong, "the body does not contain the exact bytes "+shorten(want))
		}
	}
	for _, unwanted := range e.Lacks {
		if strings.Contains(string(a.body), unwanted) {
			wrong = append(wrong, "the body contains "+shorten(unwanted))
		}
	}
	for _, path := range e.Absent {
		if got, present := lookUp(a.parsed, path); present && fault == nil {
			wrong = append(wrong, path+": should be absent, but is "+show(got))
		}
	}
	return wrong
}

// matchStatus compares a status with a number, a list of numbers, or a matcher.
func matchStatus(want json.RawMessage, status int) error {
	v, err := parseJSON(want)
	if err != nil {
		return err
	}
	got := json.Number(strconv.Itoa(status))
	if list, ok := v.([]any); ok {
		v = map[string]any{"oneOf": list}
	}
	return matchValue(v, got, true)
}

// part returns the part of an answer that "save" names: a path in the body, "header:NAME",
// "status", "headers" (their names), "cookies" (as a browser sends them back), "body" (its raw text),
// or "." (all of it as JSON).
func (a *answer) part(path string) (any, error) {
	switch name, isHeader := strings.CutPrefix(path, "header:"); {
	case isHeader:
		values := a.header.Values(name)
		if len(values) == 0 {
			return nil, fmt.Errorf("the answer has no header %s", name)
		}
		return values[0], nil
	case path == "status":
		return json.Number(strconv.Itoa(a.status)), nil
	case path == "headers":
		return strings.Join(slices.Sorted(maps.Keys(a.header)), ", "), nil
	case path == "cookies":
		return cookieHeader(a.cookies()), nil
	case path == "body":
		return string(a.body), nil
	}
	if err := a.read(); err != nil {
		return nil, fmt.Errorf("%w%s", err, a.lastOutput())
	}
	v, ok := lookUp(a.parsed, path)
	if !ok {
		return nil, fmt.Errorf("the answer has nothing at %q%s", path, a.lastOutput())
	}
	return v, nil
}

// lookUp follows a path of member names and list indexes; "." or "" is the value itself. A negative
// index counts from the end. A dot in a name is written \. .
func lookUp(v any, path string) (any, bool) {
	if path == "." || path == "" {
		return v, true
	}
	const escaped = "\x00"
	for name := range strings.SplitSeq(strings.ReplaceAll(path, `\.`, escaped), ".") {
		name = strings.ReplaceAll(name, escaped, ".")
		switch inside := v.(type) {
		case map[string]any:
			next, ok := inside[name]
			if !ok {
				return nil, false
			}
			v = next
		case []any:
			i, err := strconv.Atoi(name)
			if i < 0 {
				i += len(inside)
			}
			if err != nil || i < 0 || i >= len(inside) {
				return nil, false
			}
			v = inside[i]
		default:
			return nil, false
		}
	}
	return v, true
}

// expectSame checks that saved values are equal. It takes a list of two or more names.
func expectSame(_ context.Context, p *play, list *[]string) error {
	if len(*list) < 2 {
		return fmt.Errorf("%w: names of two values or more", errSteps)
	}
	var first any
	for i, name := range *list {
		v, err := p.saved(name)
		if err != nil {
			return fmt.Errorf("%w: %w", errSteps, err)
		}
		if i == 0 {
			first = v
		} else if !equal(first, v) {
			return fmt.Errorf("%s and %s differ: %s and %s", (*list)[0], name, show(first), show(v))
		}
	}
	return nil
}

// containsInOrder returns an error unless the body has each text after the one before it.
func containsInOrder(body []byte, wanted texts) error {
	for _, text := range wanted {
		_, rest, found := bytes.Cut(body, []byte(text))
		if !found {
			return fmt.Errorf("%q is missing or out of order", text)
		}
		body = rest
	}
	return nil
}
