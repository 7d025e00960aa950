package protocol

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"mirnode/internal/base/strictjson"
)

// writer writes a JSON value in one of the two canonical forms. Both preserve every value exactly:
// either form, parsed again, gives the value that was written.
//
// A fault does not stop the writer, because the size of the output is checked before faults are.
type writer struct {
	out     []byte
	sdk     bool // write the reference SDK's form instead of the specification's
	limit   int  // stop once out is longer than this
	differs bool // something was written that may differ in the other form
	fault   *Error
	path    path
}

func (w *writer) value(v strictjson.Value) {
	if len(w.out) > w.limit {
		return
	}
	switch v.Kind() {
	case strictjson.Object:
		w.object(v)
	case strictjson.Array:
		w.out = append(w.out, '[')
		for i := range v.Len() {
			if i > 0 {
				w.out = append(w.out, ',')
			}
			w.path.enterElement(i)
			w.value(v.Element(i))
			w.path.leave()
		}
		w.out = append(w.out, ']')
	case strictjson.String:
		if v.Bad() {
			w.badText("a string")
		}
		w.out = appendString(w.out, v.Text(), v.Literal())
	case strictjson.Number:
		w.number(v.Literal())
	default:
		w.out = append(w.out, v.Literal()...)
	}
}

func (w *writer) object(v strictjson.Value) {
	var few [16]*strictjson.Member
	members := few[:0]
	for i := range v.Len() {
		members = append(members, v.Member(i))
	}
	order := byCodePoint
	if w.sdk {
		order = byJavaScript
	}
	slices.SortFunc(members, order)
	w.out = append(w.out, '{')
	for i, m := range members {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		w.path.enterMember(&m.Name)
		if m.Name.Bad {
			w.badText("a member's name")
		}
		w.differs = w.differs || !sortsAlike(m.Name.Text)
		w.out = append(appendString(w.out, m.Name.Text, m.Name.Literal), ':')
		w.value(m.Value)
		w.path.leave()
	}
	w.out = append(w.out, '}')
}

func (w *writer) badText(what string) {
	w.report("write the text in valid UTF-8, and each \\ud8xx escape with its second half",
		what+" contains a lone surrogate or bytes that are not UTF-8, so it cannot be signed")
}

const numberHint = "write the number as a string, or as an integer of minor units such as cents"

// number writes a literal. It rejects numbers whose value the form cannot preserve: two different
// claims could otherwise have the same signed bytes.
func (w *writer) number(literal string) {
	if plainInteger(literal) {
		w.out = append(w.out, literal...)
		return
	}
	w.differs = true
	n := parseNumber(literal)
	switch {
	case !n.inRange():
		w.report(numberHint, "a number is out of the range of a 64-bit floating point number")
	case (w.sdk || !n.isInteger()) && !n.isShortest():
		w.report(numberHint, "a number has more digits than a 64-bit floating point number can hold")
	case w.sdk:
		w.out = n.appendJavaScript(w.out)
	default:
		w.out = n.appendDecimal(w.out)
	}
}

// report keeps the first fault.
func (w *writer) report(hint, message string) {
	if w.fault == nil {
		w.fault = refuse(CanonicalizationError, hint, "%s: %s", w.path.String(), message)
	}
}

// appendString writes a string in canonical form. A literal without escapes is its own canonical
// form; an escape is always longer than what it stands for.
func appendString(dst []byte, text, literal string) []byte {
	if len(text) == len(literal)-2 {
		return append(dst, literal...)
	}
	dst = append(dst, '"')
	for i := range len(text) {
		switch c := text[i]; c {
		case '"', '\\':
			dst = append(dst, '\\', c)
		case '\b':
			dst = append(dst, '\\', 'b')
		case '\t':
			dst = append(dst, '\\', 't')
		case '\n':
			dst = append(dst, '\\', 'n')
		case '\f':
			dst = append(dst, '\\', 'f')
		case '\r':
			dst = append(dst, '\\', 'r')
		default:
			if c < 0x20 {
				const hex = "0123456789abcdef"
				dst = append(dst, '\\', 'u', '0', '0', hex[c>>4], hex[c&0xF])
			} else {
				dst = append(dst, c)
			}
		}
	}
	return append(dst, '"')
}

// byCodePoint orders members as the specification does. UTF-8 bytes sort like code points.
func byCodePoint(a, b *strictjson.Member) int { return strings.Compare(a.Name.Text, b.Name.Text) }

// byJavaScript orders members as the reference SDK does: array indexes first, in numeric order, as
// in every JavaScript object, then the other names by UTF-16 code units.
func byJavaScript(a, b *strictjson.Member) int {
	i, aIndex := arrayIndex(a.Name.Text)
	j, bIndex := arrayIndex(b.Name.Text)
	switch {
	case aIndex && bIndex:
		return cmp.Compare(i, j)
	case aIndex:
		return -1
	case bIndex:
		return 1
	default:
		return compareUTF16(a.Name.Text, b.Name.Text)
	}
}

// arrayIndex reports whether a name is an array index (ECMA-262 section 6.1.7): an integer from 0
// to 2^32-2 without leading zeros.
func arrayIndex(name string) (uint64, bool) {
	const most = 1<<32 - 2
	if name == "" || !isDigit(name[0]) || name[0] == '0' && len(name) > 1 || len(name) > len("4294967294") {
		return 0, false
	}
	n := uint64(0)
	for i := range len(name) { // strconv would allocate an error for each other name
		if !isDigit(name[i]) {
			return 0, false
		}
		n = n*10 + uint64(name[i]-'0')
	}
	return n, n <= most
}

// compareUTF16 compares UTF-8 strings by their UTF-16 code units. The order differs from that of
// code points only between a code point above U+FFFF, whose surrogates start at D800, and one from
// U+E000 to U+FFFF.
func compareUTF16(a, b string) int {
	for a != "" && b != "" {
		r, n := utf8.DecodeRuneInString(a)
		s, m := utf8.DecodeRuneInString(b)
		if r != s {
			if (r > 0xFFFF) != (s > 0xFFFF) && min(r, s) >= 0xE000 {
				return cmp.Compare(s, r)
			}
			return cmp.Compare(r, s)
		}
		a, b = a[n:], b[m:]
	}
	return cmp.Compare(len(a), len(b))
}

// sortsAlike reports whether a name certainly sorts the same in both orders.
func sortsAlike(name string) bool {
	if name != "" && isDigit(name[0]) {
		return false
	}
	for i := range len(name) {
		if name[i] >= 0xEE { // the first byte of U+E000 and up
			return false
		}
	}
	return true
}
