// Package strictjson parses JSON strictly, so that two parsers cannot read a document differently.
//
// A document is one JSON value (RFC 8259), optionally with white space around it. Duplicate member
// names at any level, too much nesting, too many values, trailing data and a byte order mark are
// errors. A string that cannot be represented in UTF-8 (an escaped lone surrogate, or invalid
// bytes) is not a syntax error: [Parse] flags it, and the caller decides.
//
// [Parse] returns an immutable tree that preserves what verifying a signature needs: the order of
// members, and the literals of numbers and strings. [Unmarshal] and [Marshal] convert Go values.
//
// The package wraps github.com/go-json-experiment/json, whose API may still change, so that no
// other package depends on it.
package strictjson

import (
	"errors"
	"fmt"
)

// The kinds of errors of [Parse] and [Unmarshal], for errors.Is.
var (
	ErrSyntax        = errors.New("not valid JSON")
	ErrDuplicateName = errors.New("duplicate member name")
	ErrTooDeep       = errors.New("nested too deeply")
	ErrTooMany       = errors.New("too many values")
	ErrTrailingData  = errors.New("data after the JSON value")
	ErrUnknownName   = errors.New("unknown member") // Unmarshal only
	ErrWrongType     = errors.New("wrong type")     // Unmarshal only
)

// Error is an error in a document. Its text may be shown to the sender of the document.
type Error struct {
	Kind   error  // one of the Err variables of this package
	Offset int64  // of the byte at or after which the error is
	Path   string // JSON pointer (RFC 6901) to the invalid value; "" is the whole document
	Detail string // what is wrong
}

// Error returns what is wrong and where.
func (e *Error) Error() string {
	if e.Path != "" {
		return fmt.Sprintf("%s at %s (byte %d)", e.Detail, clipPath(e.Path), e.Offset)
	}
	return fmt.Sprintf("%s (byte %d)", e.Detail, e.Offset)
}

// Unwrap returns the kind.
func (e *Error) Unwrap() error { return e.Kind }
