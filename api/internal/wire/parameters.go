package wire

import (
	"cmp"
	"encoding/hex"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

// ParseArtifact parses a file's hash, in upper or lower case.
func ParseArtifact(s string) (artifact [32]byte, ok bool) {
	if len(s) != HashDigits {
		return artifact, false
	}
	_, err := hex.Decode(artifact[:], []byte(s))
	return artifact, err == nil
}

// OneOf refuses a parameter that has none of these values.
func (p ParameterValues) OneOf(name string, allowed ...string) error {
	if p.Has(name) && !slices.Contains(allowed, p.Get(name)) {
		return BadRequest("use one of "+strings.Join(allowed, ", "), "%s is %.40q", name, p.Get(name))
	}
	return nil
}

// CursorNumber parses the cursor of a feed or of the access log.
func CursorNumber(text string) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		return 0, BadRequest("send the cursor from an earlier response, or 0 to start at the beginning",
			"this is not a cursor")
	}
	return n, nil
}

// The usual and the largest number of items on a page.
const (
	DefaultPage = 50
	MaxPage     = 200
)

// PageSize parses the parameter limit.
func PageSize(values ParameterValues) (int, error) { return PageSizeUpTo(values, MaxPage) }

// PageSizeUpTo is [PageSize] for a list that has another largest page.
func PageSizeUpTo(values ParameterValues, most int) (int, error) {
	if !values.Has("limit") {
		return DefaultPage, nil
	}
	limit, err := strconv.Atoi(values.Get("limit"))
	if err != nil || limit < 1 || limit > most {
		return 0, BadRequest("limit must be a number from 1 to "+strconv.Itoa(most), "limit is out of bounds")
	}
	return limit, nil
}

// TimeParameter parses a time or a date. It returns the zero time if the parameter is missing.
func TimeParameter(values ParameterValues, name string) (time.Time, error) {
	if !values.Has(name) {
		return time.Time{}, nil
	}
	t, err := time.Parse(time.RFC3339, values.Get(name))
	if err != nil {
		t, err = time.Parse(time.DateOnly, values.Get(name))
	}
	if err != nil {
		return t, BadRequest("as in "+name+"=2026-02-16T15:30:00Z; in a URL + is written %2B",
			"%s is neither a time with a zone (RFC 3339) nor a date", name)
	}
	if t.UTC().Year() <= 1 {
		return t, BadRequest("leave "+name+" out to have no bound", "%s is a time before the year 2", name)
	}
	return t, nil
}

// DomainOf parses a domain from a request.
func DomainOf(s string) (string, error) {
	domain, err := protocol.ParseDomain(s)
	if err == nil {
		return domain, nil
	}
	message := "this is not a domain"
	hint := "write it like shop.example, with letters, digits and hyphens; an IP address or a trailing dot " +
		"is not allowed"
	if invalid, ok := errors.AsType[*protocol.Error](err); ok {
		message, hint = invalid.Message, cmp.Or(invalid.Hint, hint)
	}
	return "", Refuse(http.StatusBadRequest, hint, "%s", message)
}

// BoolParameter parses a parameter that is true or false.
func BoolParameter(values ParameterValues, name string, fallback bool) (bool, error) {
	switch values.Get(name) {
	case "":
		if values.Has(name) {
			break
		}
		return fallback, nil
	case "false":
		return false, nil
	case "true":
		return true, nil
	}
	return false, BadRequest("send true or false", "%s is neither true nor false", name)
}

// SubjectParameter parses a subject, and returns it in lower case.
func SubjectParameter(text string) (string, error) {
	if _, ok := ParseArtifact(text); !ok {
		return "", refusal.ErrNoSubject
	}
	if hasUpperHex(text) {
		return strings.ToLower(text), nil
	}
	return text, nil
}

// IssuerParameter parses the issuer's ID in the path.
func IssuerParameter(c *gin.Context) (string, error) { return IssuerID(c.Param("issuerId")) }

// IssuerID parses an issuer's ID from a request.
func IssuerID(id string) (string, error) {
	if !protocol.IsIssuerID(id) {
		return "", refusal.ErrNoIssuerID
	}
	return id, nil
}

// HashDigits is the length of a SHA-256 in hex.
const HashDigits = 64

// ParseHash parses a hash in lower-case hex.
func ParseHash(s string) (hash [32]byte, ok bool) {
	hash, ok = ParseArtifact(s)
	return hash, ok && !hasUpperHex(s)
}

// hasUpperHex reports whether one of the hex digits in s is a capital. It has no branch for each
// digit, because a processor cannot predict whether a digit or a letter comes next in a hash.
func hasUpperHex(s string) bool {
	const lowerCase = 0x20 // the bit that digits and small letters have
	all := byte(lowerCase)
	for i := range len(s) {
		all &= s[i]
	}
	return all == 0
}
