package strictjson

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

// readOptions turn off checks that this package makes itself: it flags invalid UTF-8, and finds
// duplicates in the tree, where it can distinguish invalid names.
var readOptions = json.JoinOptions(
	jsontext.AllowInvalidUTF8(true),
	jsontext.AllowDuplicateNames(true),
)

// parser turns the tokens of one document into a tree. Parsers are pooled.
type parser struct {
	dec   jsontext.Decoder
	buf   bytes.Buffer
	doc   string   // the document, of which every literal is a substring
	stack []Member // the children of containers that are still open
	depth int
	count int // of values so far
	limit Limits
}

// Limits bound a document. Each value takes about 100 bytes in the tree, fifty times the shortest
// one in the document.
type Limits struct {
	Depth  int // levels of objects and arrays, the outermost being level 1
	Values int // values of all kinds, objects and arrays included
}

// maxPooledMembers bounds the stack that a pooled parser keeps, at about 100 bytes a member. It is
// twice the capacity that the largest claim needs.
const maxPooledMembers = 4096

var parsers = sync.Pool{New: func() any { return new(parser) }}

// Parse parses one JSON value within the limits, and stops at the first value beyond them. The
// error is an [*Error]. The tree does not alias data.
func Parse(data []byte, limits Limits) (Value, error) {
	if bytes.HasPrefix(data, []byte("\xef\xbb\xbf")) {
		return Value{}, &Error{Kind: ErrSyntax, Detail: "the document starts with a byte order mark"}
	}
	start := string(data[:min(len(data), 2)])
	isMarked := start == "\xff\xfe" || start == "\xfe\xff"
	isUnmarked := len(start) == 2 && (start[0] == 0) != (start[1] == 0)
	if isMarked || isUnmarked {
		return Value{}, &Error{Kind: ErrSyntax, Detail: "the document is in UTF-16: save it as UTF-8"}
	}
	p := parsers.Get().(*parser)
	defer p.release()
	p.buf = *bytes.NewBuffer(data)
	p.dec.Reset(&p.buf, readOptions)
	p.doc, p.depth, p.count, p.limit = string(data), 0, 0, limits
	v, err := p.value()
	if err != nil {
		return Value{}, err
	}
	if _, err := p.dec.ReadToken(); !errors.Is(err, io.EOF) {
		return Value{}, &Error{
			Kind: ErrTrailingData, Offset: p.dec.InputOffset(), Detail: "there is data after the JSON value",
		}
	}
	return v, nil
}

func (p *parser) release() {
	if cap(p.stack) > maxPooledMembers {
		p.stack = nil
	}
	clear(p.stack) // retain no document
	p.stack = p.stack[:0]
	p.doc = ""
	p.buf = bytes.Buffer{}
	p.dec.Reset(&p.buf)
	parsers.Put(p)
}

func (p *parser) value() (Value, error) {
	if p.count++; p.count > p.limit.Values {
		return Value{}, &Error{
			Kind: ErrTooMany, Offset: p.dec.InputOffset(),
			Detail: fmt.Sprintf("there are more than %d values", p.limit.Values),
		}
	}
	switch kind := p.dec.PeekKind(); kind {
	case '{', '[':
		return p.container(Kind(kind))
	default:
		literal, err := p.scalar()
		if err != nil {
			return Value{}, err
		}
		switch kind {
		case '"':
			text, bad := unquote(literal)
			return Value{kind: String, literal: literal, text: text, bad: bad}, nil
		case 't', 'f':
			return Value{kind: Bool, literal: literal}, nil
		case 'n':
			return Value{kind: Null, literal: literal}, nil
		default:
			return Value{kind: Number, literal: literal}, nil
		}
	}
}

// scalar reads a name, or a value other than an object or array, and returns its literal.
func (p *parser) scalar() (string, error) {
	raw, err := p.dec.ReadValue()
	if err != nil {
		return "", p.fault(err)
	}
	end := int(p.dec.InputOffset())
	return p.doc[end-len(raw) : end], nil
}

func (p *parser) container(kind Kind) (Value, error) {
	if p.depth++; p.depth > p.limit.Depth {
		return Value{}, &Error{
			Kind: ErrTooDeep, Offset: p.dec.InputOffset(),
			Detail: fmt.Sprintf("objects and arrays are nested more than %d levels deep", p.limit.Depth),
		}
	}
	if _, err := p.dec.ReadToken(); err != nil {
		return Value{}, p.fault(err)
	}
	start, base := int(p.dec.InputOffset())-1, len(p.stack)
	for {
		next := p.dec.PeekKind()
		if next == '}' || next == ']' {
			break
		}
		var m Member
		if kind == Object {
			literal, err := p.scalar()
			if err != nil {
				return Value{}, err
			}
			m.Name.Literal = literal
			m.Name.Text, m.Name.Bad = unquote(literal)
		}
		v, err := p.value()
		if err != nil {
			return Value{}, err
		}
		m.Value = v
		p.stack = append(p.stack, m)
	}
	if _, err := p.dec.ReadToken(); err != nil {
		return Value{}, p.fault(err)
	}
	p.depth--
	children := append([]Member(nil), p.stack[base:]...)
	clear(p.stack[base:])
	p.stack = p.stack[:base]
	if kind == Object {
		if err := p.checkNames(children); err != nil {
			return Value{}, err
		}
	}
	return Value{kind: kind, literal: p.doc[start:p.dec.InputOffset()], children: children}, nil
}

// linearNames is the number of members up to which comparing all pairs is faster than a map.
const linearNames = 16

func (p *parser) checkNames(members []Member) error {
	if len(members) <= linearNames {
		for i := range members {
			for j := range i {
				if members[i].Name.same(&members[j].Name) {
					return p.duplicate(members[i].Name)
				}
			}
		}
		return nil
	}
	seen := make(map[string]struct{}, len(members))
	for i := range members {
		id := members[i].Name.identity()
		if _, dup := seen[id]; dup {
			return p.duplicate(members[i].Name)
		}
		seen[id] = struct{}{}
	}
	return nil
}

// identity returns equal strings for equal names. Invalid names are equal only if their literals
// are, because U+FFFD replaces different bytes in their text.
func (n *Name) identity() string {
	if n.Bad {
		return n.Literal // starts with a quote and is invalid: no valid name's text equals it
	}
	return n.Text
}

func (n *Name) same(m *Name) bool {
	return n.Text == m.Text && n.Bad == m.Bad && (!n.Bad || n.Literal == m.Literal)
}

func (p *parser) duplicate(n Name) error {
	return &Error{
		Kind: ErrDuplicateName, Offset: p.dec.InputOffset(), Path: string(p.dec.StackPointer()),
		Detail: fmt.Sprintf("an object has the member %s twice", clip(n.Literal)),
	}
}

// fault converts an error of the tokenizer to an *Error.
func (p *parser) fault(err error) error {
	e := &Error{Kind: ErrSyntax, Offset: p.dec.InputOffset(), Path: string(p.dec.StackPointer())}
	var syntactic *jsontext.SyntacticError
	switch {
	case errors.Is(err, io.EOF):
		e.Detail = "the document is empty"
	case errors.Is(err, io.ErrUnexpectedEOF):
		e.Detail = "the document ends unexpectedly"
	case errors.As(err, &syntactic):
		e.Detail, e.Offset, e.Path = "not valid JSON: "+syntactic.Err.Error(), syntactic.ByteOffset,
			string(syntactic.JSONPointer)
	default:
		e.Detail = "not valid JSON"
	}
	return e
}

// clip formats an untrusted name for an error text: short, and valid UTF-8.
func clip(s string) string { return clipTo(s, 64) }

// clipPath shortens an untrusted JSON pointer for an error text, and makes it valid UTF-8.
func clipPath(path string) string { return clipTo(path, 256) }

func clipTo(s string, most int) string {
	if len(s) > most {
		s = s[:most] + "…"
	}
	return strings.ToValidUTF8(s, "\ufffd")
}

// unquote decodes a string literal, and reports whether it cannot be represented in UTF-8.
func unquote(literal string) (text string, bad bool) {
	inner := literal[1 : len(literal)-1]
	if plain(inner) {
		return inner, false
	}
	decoded, err := jsontext.AppendUnquote(nil, literal)
	return string(decoded), err != nil
}

// plain reports whether the text between a literal's quotes is UTF-8 without escapes, so that it
// needs no decoding.
func plain(s string) bool { return strings.IndexByte(s, '\\') < 0 && utf8.ValidString(s) }
