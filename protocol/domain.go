package protocol

import (
	"strings"

	"golang.org/x/net/idna"
)

const (
	maxDomainBytes = 253 // RFC 1035 section 2.3.4, without the trailing dot
	maxLabelBytes  = 63
)

const domainHint = "a domain is two or more labels of letters, digits and hyphens, such as shop.example.com, " +
	"without a port, path, wildcard or trailing dot; write international names in their xn-- form"

// ParseDomain checks a claim's domain by the rule of docs/spec/protocol.md, and returns it in lower
// case, the form in which domains are compared and indexed. The error is an [*Error] with
// [InvalidSchema].
func ParseDomain(s string) (string, error) {
	if !validDomain(s) {
		return "", refuse(InvalidSchema, hintForDomain(s), "%s is not a DNS host name", quote(s))
	}
	return strings.ToLower(s), nil
}

// hintForDomain returns the advice for an invalid domain, with the xn-- form of an international name.
func hintForDomain(s string) string {
	const maxUnicodeBytes = 4 * maxDomainBytes
	if len(s) > maxUnicodeBytes {
		return domainHint
	}
	ascii, err := idna.Lookup.ToASCII(s)
	if err != nil || !validDomain(ascii) {
		return domainHint
	}
	return "write this domain in its ASCII form, " + ascii
}

// validDomain reports whether s is two or more labels, the last one alphabetic or an xn-- label,
// which excludes IP addresses.
func validDomain(s string) bool {
	if len(s) > maxDomainBytes {
		return false
	}
	rest, labels := s, 0
	for {
		label, after, more := strings.Cut(rest, ".")
		if !validLabel(label) {
			return false
		}
		labels++
		if !more {
			return labels > 1 && validLastLabel(label)
		}
		rest = after
	}
}

func validLabel(label string) bool {
	if label == "" || len(label) > maxLabelBytes || label[0] == '-' || label[len(label)-1] == '-' {
		return false
	}
	for i := range len(label) {
		if c := label[i]; !isLetter(c) && !isDigit(c) && c != '-' {
			return false
		}
	}
	return true
}

func validLastLabel(label string) bool {
	if len(label) > 4 && strings.EqualFold(label[:4], "xn--") {
		return true
	}
	for i := range len(label) {
		if !isLetter(label[i]) {
			return false
		}
	}
	return len(label) >= 2
}

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }
func isDigit(c byte) bool  { return '0' <= c && c <= '9' }

// validLowerDomain reports whether s is a domain in lower case, as statements and logs have it.
func validLowerDomain(s string) bool { return validDomain(s) && strings.ToLower(s) == s }
