package protocol_test

import (
	"testing"

	"mirnode/protocol"
)

func TestParseSubjectSecret(t *testing.T) {
	const secret = "0123456789abcdef"
	for file, want := range map[string]string{
		secret:              secret,
		secret + "\n":       secret,
		secret + "\r\n\n":   secret,
		" " + secret + " ":  " " + secret + " ",
		"":                  "",
		secret[1:] + "\n":   "",
		"\ufeff" + secret:   "",
		"\xff\xfe" + secret: "",
	} {
		if got, err := protocol.ParseSubjectSecret([]byte(file)); string(got) != want || (err == nil) != (want != "") {
			t.Errorf("ParseSubjectSecret(%q) = %q, %v, want %q, or an error for none", file, got, err, want)
		}
	}
}
