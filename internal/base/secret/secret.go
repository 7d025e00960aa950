// Package secret opens secrets wherever they are kept: in a file, a pipe or a variable (source.go). It
// also removes misplaced secrets from errors, logs and published texts, such as an API key given instead
// of its ID, or a private key instead of its file's name.
package secret

import (
	"errors"
	"io/fs"
	"os"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

const (
	// apiKeyPrefix is the prefix of every API key.
	apiKeyPrefix = "mir_"
	// privateKeyPrefix is a part of the first line of every private key in PEM.
	privateKeyPrefix = "PRIVATE KEY-----"
	// privateKeyStart is the start of an Ed25519 private key in PEM without its first line: the
	// base64 of the PKCS #8 header (RFC 8410 section 7).
	privateKeyStart = "MC4CAQAwBQYDK2VwBCIEI"
	// ageKeyStart is the start of the private key of encrypted backups.
	ageKeyStart = "AGE-SECRET-KEY-"
)

// A truncated key is removed too, from 20 letters and digits on. Fewer may be another kind of name.
var (
	apiKey = lazyregexp.New(`mir_(?:staging_|dev_)?[0-9A-Za-z]{20,}`)
	// of a program that acts for an account
	session    = lazyregexp.New(`mir_session_[0-9A-Za-z_-]{20,}`)
	privateKey = lazyregexp.New(`(?s)-----BEGIN [0-9A-Z ]*PRIVATE KEY-----` +
		`(?:\s|\\[nr])*(?:Proc-Type|[0-9A-Za-z+/]{16}).*?(?:-----END [0-9A-Z ]*PRIVATE KEY-----|$)|` +
		privateKeyStart + `[0-9A-Za-z+/=_-]*|` + ageKeyStart + `[0-9A-Z-]{20,}`)
	// the URL of a database, if it has a password
	databaseURL = lazyregexp.New(`postgres(?:ql)?://(?:[^\s:/@]*:\S*@|\S*[?&]password=)[^\s"]*`)
)

// Blank returns the text with each API key, private key and database's URL with a password replaced by a note.
func Blank(text string) string {
	if strings.Contains(text, "postgres") {
		text = databaseURL.ReplaceAllLiteralString(text, "(a URL with a password)")
	}
	if strings.Contains(text, apiKeyPrefix) {
		text = session.ReplaceAllLiteralString(text, "(a log-in)")
		text = apiKey.ReplaceAllLiteralString(text, "(an API key)")
	}
	if hasPrivateKey(text) {
		text = privateKey.ReplaceAllLiteralString(text, "(a private key)")
	}
	return text
}

func hasPrivateKey(text string) bool {
	likely := strings.Contains(text, privateKeyPrefix) || strings.Contains(text, privateKeyStart) ||
		strings.Contains(text, ageKeyStart)
	return likely && privateKey.MatchString(text)
}

// In returns the kind of key that the text contains, or "".
func In(text string) string {
	switch {
	case HasAPIKey(text):
		return "an API key"
	case session.MatchString(text):
		return "a log-in"
	case hasPrivateKey(text):
		return "a private key"
	}
	return ""
}

// HasAPIKey reports whether the text contains an API key.
func HasAPIKey(text string) bool { return apiKey.MatchString(text) }

// ErrTooLarge is wrapped by the errors for inputs over their limit.
var ErrTooLarge = errors.New("too large")

var errNoName = errors.New("env: must be followed by the name of a variable, not the secret itself")

// errNoFile is an fs.ErrNotExist without the file's name.
type errNoFile struct{}

func (errNoFile) Error() string {
	return "there is no such file: give the name of a file that holds the secret, not the secret itself"
}

func (errNoFile) Unwrap() error { return fs.ErrNotExist }

// File returns the error of opening a file that holds a secret. If no file has that name, which may
// be the secret itself, it removes the name. It returns other errors unchanged.
func File(err error) error {
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok {
		return err
	}
	if _, missing := os.Lstat(failed.Path); missing == nil {
		return err
	}
	return errNoFile{}
}
