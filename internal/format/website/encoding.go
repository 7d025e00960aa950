package website

import (
	"bytes"
	"encoding/xml"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/html/charset"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/runes"
	"golang.org/x/text/transform"

	"mirnode/internal/base/textfile"
)

// This file converts lists and pages to UTF-8. A headline is signed permanently, so no encoding is
// guessed. A byte that cannot be read becomes U+FFFD, by which callers recognise a damaged text.

// legalXML drops the characters that XML forbids, and replaces the bytes that are not valid UTF-8.
var legalXML = runes.Remove(runes.Predicate(func(r rune) bool {
	isControl := r < ' ' && r != '\t' && r != '\n' && r != '\r'
	return isControl || r == 0xFFFE || r == 0xFFFF
}))

// decodeList returns a list in UTF-8 without the characters that XML forbids, and reports whether
// it had bytes that are not valid UTF-8 and that no declaration explains.
func decodeList(document []byte) (text []byte, hasStrayBytes bool, err error) {
	if textfile.IsUnmarkedUTF16(document) {
		return nil, false, textfile.ErrNotText
	}
	text = textfile.Decode(document)
	label := declaredEncoding(text)
	_, name := charset.Lookup(label)
	// UTF-16 has already been converted, by its byte order mark.
	if label != "" && !strings.HasPrefix(name, "utf-") && !isUTF8(text, name) {
		converted, err := charset.NewReaderLabel(label, bytes.NewReader(text))
		if err != nil {
			return nil, false, err
		}
		if text, err = io.ReadAll(converted); err != nil {
			return nil, false, err
		}
	}
	hasStrayBytes = !utf8.Valid(text)
	text, _, err = transform.Bytes(legalXML, text)
	return text, hasStrayBytes, err
}

// declaredEncoding returns the encoding that an XML declaration names, or "" for UTF-8 or none.
func declaredEncoding(document []byte) (label string) {
	decoder := xml.NewDecoder(transform.NewReader(bytes.NewReader(document), legalXML))
	decoder.CharsetReader = func(declared string, in io.Reader) (io.Reader, error) {
		label = declared
		return in, nil
	}
	for {
		token, err := decoder.RawToken()
		if _, isRoot := token.(xml.StartElement); isRoot || err != nil {
			return label
		}
	}
}

// decodePage returns a page in UTF-8. contentType is the header's value, which may name the
// encoding.
func decodePage(content []byte, contentType string) io.Reader {
	found, name, _ := charset.DetermineEncoding(content, contentType)
	// The library returns these two values only as guesses. It wraps a declared encoding.
	isGuess := found == charmap.Windows1252 || found == encoding.Nop
	if isGuess || isUTF8(content, name) {
		found = unicode.UTF8
	}
	return found.NewDecoder().Reader(bytes.NewReader(content))
}

// isUTF8 reports whether a document is in UTF-8, whichever encoding it declares. Many sites keep an
// outdated declaration. ISO-2022-JP uses only seven bits, so it would always pass for UTF-8.
func isUTF8(document []byte, declared string) bool {
	return utf8.Valid(document) && declared != "iso-2022-jp"
}
