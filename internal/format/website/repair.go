package website

import (
	"bytes"
	"mime"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/html/charset"
	"golang.org/x/text/encoding/charmap"

	"mirnode/internal/base/lazyregexp"
)

var (
	declaredEncoding = lazyregexp.New(`^\s*<\?xml[^>]*encoding=["'](?P<label>[\w-]+)`)
	numberedSign     = lazyregexp.New(`&#(?:x[0-9a-fA-F]+|\d+);`)
	// phpWarnings matches what a faulty plug-in prints before the XML declaration.
	phpWarnings = lazyregexp.New(`^(?:\s*<br />\s*<b>\w+</b>:.*<br />)+`)
	// lessThan matches a "<" that begins no tag, or a whole CDATA section, in which that is allowed.
	lessThan = lazyregexp.New(`<(?:(?s:!\[CDATA\[.*?(?:\]\]>|$))|[\s\d=])`)
)

// repaired returns XML in UTF-8 and without the characters that XML forbids, so that one byte which
// was pasted into a headline does not hide all other articles. It takes a stray byte for
// Windows-1252, escapes a stray "<", and drops PHP's warnings at the start.
func repaired(document []byte, contentType string) []byte {
	if !utf8.Valid(document) { // valid UTF-8 is UTF-8, whatever it declares
		document = decoded(document, contentType)
	}
	clean := make([]byte, 0, len(document))
	for len(document) > 0 {
		r, size := utf8.DecodeRune(document)
		if r == utf8.RuneError && size == 1 {
			r = charmap.Windows1252.DecodeByte(document[0])
		}
		if isAllowed(r) {
			clean = utf8.AppendRune(clean, r)
		}
		document = document[size:]
	}
	clean = clean[len(phpWarnings.Find(clean)):]
	clean = lessThan.ReplaceAllFunc(clean, func(found []byte) []byte {
		if bytes.HasPrefix(found, []byte("<![CDATA[")) {
			return found
		}
		return append([]byte("&lt;"), found[1:]...)
	})
	return numberedSign.ReplaceAllFunc(clean, func(reference []byte) []byte {
		digits, isHex := strings.CutPrefix(string(bytes.Trim(reference, "&#;")), "x")
		base := 10
		if isHex {
			base = 16
		}
		if r, err := strconv.ParseInt(digits, base, 32); err == nil && isAllowed(rune(r)) {
			return reference
		}
		return nil
	})
}

// decoded converts a document from the encoding that it declares, or else from the one in its
// header.
func decoded(document []byte, contentType string) []byte {
	var labels []string
	if found := declaredEncoding.FindSubmatch(document); found != nil {
		labels = append(labels, string(found[1]))
	}
	_, parameters, _ := mime.ParseMediaType(contentType)
	for _, label := range append(labels, parameters["charset"]) {
		if encoding, name := charset.Lookup(label); encoding != nil && !strings.HasPrefix(name, "utf-") {
			if text, err := encoding.NewDecoder().Bytes(document); err == nil {
				return text
			}
		}
	}
	return document
}

func isAllowed(r rune) bool {
	if r < ' ' {
		return r == '\t' || r == '\n' || r == '\r'
	}
	return utf8.ValidRune(r) && r != 0xFFFE && r != 0xFFFF
}
