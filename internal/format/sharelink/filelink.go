package sharelink

import (
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// This file finds the hash in a link to a file's page.

const (
	// A file's own address often has 64 hex digits too, so only those in a MIR link count.
	beforeDigits = `(?:/a/|/proof/|/(?:assertions|badge)\?(?:\S*&)?hash=)(?:sha256:)?`
	// moreOfName follows digits that are only a part of a file's name.
	moreOfName = `(\.[a-z][a-z0-9]{1,3}\b|[_-]*[a-z0-9])?`
)

var (
	linkedDigits = lazyregexp.New(beforeDigits + `([0-9a-f]{8,})` + moreOfName)
	linkedHash   = lazyregexp.New(beforeDigits + `((?:[\s>]*[0-9a-f]){64})` + moreOfName)
)

// LinkedDigits returns the whole or shortened hash in a link to a file's page, or "". The text must be in
// lower case, and without escapes.
func LinkedDigits(text string) string {
	if found := linkedDigits.FindStringSubmatch(text); found != nil && found[2] == "" {
		return found[1]
	}
	return ""
}

// LinkedHash returns the SHA-256 in a text's first link to a file's page, or "". A mail program may have
// wrapped that link in its own, or broken a line within the hash.
func LinkedHash(text string) string {
	found := linkedHash.FindStringSubmatch(strings.ToLower(Unescape(text)))
	if found == nil || found[2] != "" {
		return ""
	}
	return strings.Join(wordsOf(strings.ReplaceAll(found[1], ">", " ")), "")
}
