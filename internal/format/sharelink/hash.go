package sharelink

import (
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// This file decides what a text asks about if it has a hash besides other words.

// WebAddress matches an address on the web, with or without its scheme.
var WebAddress = lazyregexp.New(`\b(?:https?://|data:|blob:)\S*|[\pL\pN.-]+\.\pL{2,}(?::\d+)?/\S*`)

var (
	wholeID   = lazyregexp.New(idPattern)
	wholeHash = lazyregexp.New(`\b[0-9a-f]{64}\b`)
	extension = lazyregexp.New(`\.[0-9]?[a-z][0-9a-z]{0,7}["']?\s*$`)
	// linkOrMailbox matches what can end with a domain: a link, a link's query, or an email address.
	linkOrMailbox = lazyregexp.New(`https?://|/\S*\?\w+=|@[a-z][a-z0-9.-]*["']?\s*$`)
	// namesSHA256 matches the algorithm's name as any tool spells it.
	namesSHA256 = lazyregexp.New(`(?i)sha[-_ ]?(?:2[-_ ])?256`)
	// separateDigest matches a digest and what separates it from a file's name. A single space before a bracket is no
	// such separator, because a browser names a second download "NAME (1).jpg".
	separateDigest = lazyregexp.New(`(?i)(?:^\W*|[\s,;:"])[0-9a-f]{32,}"?(?:[;,\t]|\s[^(])`)
)

// HasID reports whether a text has the ID of a claim or an assertion that is not part of a link.
func HasID(text string) bool { return wholeID.MatchString(withoutLinks(text)) }

// HashBesideID returns the first hash in a text that also has an ID, or "" unless it has both outside its links.
//
// The hash is the question if the text begins with it or names SHA-256, because anybody can name a forged file after
// a genuine claim. Otherwise the digits may be a pseudonym, and the reader has to choose one of the two.
func HashBesideID(text string) (hash string, isQuestion bool) {
	plain := withoutLinks(text)
	at := wholeHash.FindStringIndex(plain)
	if at == nil || !wholeID.MatchString(plain) {
		return "", false
	}
	leads := strings.Trim(plain[:at[0]], " \t\r\n>\\`\"'") == ""
	return plain[at[0]:at[1]], leads || namesSHA256.MatchString(plain)
}

// EndsLikeFileName reports whether a text ends with an extension, rather than with a link or an email address. An ID
// or a hash in a file's name says nothing about the file, because the sender has chosen that name.
func EndsLikeFileName(text string) bool {
	text = strings.ToLower(text)
	return extension.MatchString(text) && !linkOrMailbox.MatchString(text)
}

// IsChecksumLine reports whether a text that ends with a file's name also gives that file's digest.
func IsChecksumLine(text string) bool {
	return separateDigest.MatchString(text) || namesSHA256.MatchString(text)
}

// withoutLinks returns a text in lower case, with a space in place of each web address.
func withoutLinks(text string) string { return WebAddress.ReplaceAllString(strings.ToLower(text), " ") }
