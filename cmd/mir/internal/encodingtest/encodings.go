// Package encodingtest has the text encodings that tests of input use.
package encodingtest

import (
	"encoding/binary"
	"unicode/utf16"
)

// Encodings write a text as shells and editors do.
func Encodings() map[string]func(string) []byte {
	return map[string]func(string) []byte{
		"UTF-8":           func(s string) []byte { return []byte(s) },
		"UTF-8 with mark": func(s string) []byte { return []byte("\ufeff" + s) },
		"UTF-16LE":        func(s string) []byte { return wide(binary.LittleEndian, "\ufeff"+s) },
		"UTF-16BE":        func(s string) []byte { return wide(binary.BigEndian, "\ufeff"+s) },
	}
}

// Unmarked write a text in UTF-16 without a byte order mark, which commands refuse.
func Unmarked() map[string]func(string) []byte {
	return map[string]func(string) []byte{
		"bare UTF-16LE": func(s string) []byte { return wide(binary.LittleEndian, s) },
		"bare UTF-16BE": func(s string) []byte { return wide(binary.BigEndian, s) },
	}
}

func wide(order binary.AppendByteOrder, text string) []byte {
	var out []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		out = order.AppendUint16(out, unit)
	}
	return out
}
