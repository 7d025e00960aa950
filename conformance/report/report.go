// Package report writes the result of a run: as text for a terminal, as JSON for programs, as JUnit
// XML for CI systems, as one HTML page to pass on, and as a badge.
//
// Much of a report comes from the target, which may be hostile. So everything that a target sent is
// bounded, and every active character (control characters, terminal escapes, bidirectional marks,
// invalid UTF-8) is escaped, in every format. The page has no script, loads nothing, and its policy
// forbids both.
package report

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"mirnode/conformance"
	"mirnode/internal/base/nearest"
)

// Format is a report's format.
type Format string

// The formats.
const (
	Text  Format = "text"
	JSON  Format = "json"
	JUnit Format = "junit"
	HTML  Format = "html"
)

// Formats returns all formats.
func Formats() []Format { return []Format{Text, JSON, JUnit, HTML} }

// ParseFormat reads the name of a format. The error suggests a similar one.
func ParseFormat(name string) (Format, error) {
	var names []string
	for _, f := range Formats() {
		if string(f) == name {
			return f, nil
		}
		names = append(names, string(f))
	}
	err := fmt.Errorf("%q is not a report format; the formats are %s", name, strings.Join(names, ", "))
	if near := nearest.Name(name, names); near != "" {
		err = fmt.Errorf("%w; was %s meant?", err, near)
	}
	return "", err
}

// Write writes the report of a result, which it only reads. An error is the writer's, or reports an
// unknown format.
func Write(w io.Writer, format Format, r *conformance.Result) error {
	switch format {
	case Text:
		return writeText(w, r)
	case JSON:
		return writeJSON(w, r)
	case JUnit:
		return writeJUnit(w, r)
	case HTML:
		return writeHTML(w, r)
	}
	return errors.New("no such format: " + string(format))
}
