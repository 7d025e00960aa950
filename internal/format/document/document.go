// Package document decides what a file or a text is that somebody was sent: a claim, something with a
// claim in it, a saved proof, or an ordinary file. It verifies nothing.
//
// The look-up page follows the same rule in JavaScript, and testdata/documents.json holds both to it. The
// page also recognises UTF-16 without a byte order mark, so that it never looks such a claim up as a file.
package document

import (
	"encoding/json"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/textfile"
)

const (
	// HeadBytes is how much of a file's beginning decides what the file is.
	HeadBytes = 64 << 10
	// MaxProofBytes is the size of the largest saved proof.
	MaxProofBytes = 8 << 20
)

// Kind says what a document is. A file of any kind is still looked up by its hash.
type Kind string

// The kinds of document.
const (
	File      Kind = "file"      // none of the others
	Proof     Kind = "proof"     // meant as a saved proof, valid or not
	Claim     Kind = "claim"     // one object with the members mir and sig, valid or not
	Answer    Kind = "answer"    // one claim with nothing but the members of a node's answer
	Inside    Kind = "inside"    // one claim in any other text or JSON
	Duplicate Kind = "duplicate" // a claim in JSON that has a member twice, which is a rejection
	Damaged   Kind = "damaged"   // has a claim that cannot be parsed
	Several   Kind = "several"   // has more than one claim
	Mention   Kind = "mention"   // has the words of a claim, but nothing to verify
)

// Document is the result of [Identify].
type Document struct {
	Kind Kind
	// Claim is the text to verify if the kind is Claim, Answer or Inside, and otherwise "".
	Claim string
	// HasReceipt reports whether an Answer has a receipt, as a saved private event does.
	HasReceipt bool
}

// answerMembers are those of a node's answers about one claim or one private event.
var answerMembers = []string{
	"claimId", "sigHash", "ingestedAt", "ageAtIngestSeconds", "verified", "places", "fresh", "loggedAt", "key",
	"fetched", "private", "claim", "coverage", "salt", "list", "receipt",
}

// space is the white space of JSON.
const space = " \t\r\n"

var (
	// quotation matches the marks of a mail program. No line of JSON can begin with them.
	quotation = lazyregexp.New(`(?P<start>^|[\r\n])(?:> ?)+`)
	// brokenClaim matches a member that every claim has, in any kind of quotation marks, and any value of it.
	brokenClaim = lazyregexp.New(`keyFingerprint\\?["'“”„‘’«»][ \t]*:(?P<value>[ \t\x{a0}=]*\\?["'“”„‘’«»])?`)
	partOfClaim = lazyregexp.New(`["“”](?:keyFingerprint|sig|subject|mir)\\?["“”][\s\pZ]*:`)
	// telltale matches that member's name, also in each of the three ways in which base64 can encode it.
	telltale = lazyregexp.New(`keyFingerprint|a2V5RmluZ2VycHJpbn|tleUZpbmdlcnByaW50|rZXlGaW5nZXJwcmlud`)
)

// Identify tells what a file is, whose text may be in UTF-8, or in UTF-16 with a byte order mark.
// Only its size and its first [HeadBytes] count, so one byte more is enough for every kind except a
// Proof that is too large.
func Identify(file []byte) Document {
	size := len(file)
	decoded := string(textfile.Decode(file[:min(size, HeadBytes)]))
	trimmed := strings.Trim(decoded, space)
	if strings.ContainsRune(decoded, 0) {
		return Document{Kind: File}
	}
	if strings.HasPrefix(trimmed, "<") && strings.Contains(decoded, `name="mir-proof"`) && size <= MaxProofBytes {
		return Document{Kind: Proof}
	}
	text := quotation.ReplaceAllString(decoded, "${start}")
	objects, rest := findObjects(text)
	var claims []string
	duplicate := false
	for _, object := range objects {
		claims = append(claims, object.claims...)
		duplicate = duplicate || (object.duplicate && len(object.claims) > 0)
	}
	cut := size > HeadBytes
	whole := !cut && len(objects) == 1 && objects[0].text == trimmed
	// A note may quote the member's name. Beside an intact claim, even that could be part of a forged one.
	members := brokenClaim.FindAllStringSubmatch(without(rest, "\r\n>"), -1)
	broken := slices.ContainsFunc(members, func(member []string) bool { return member[1] != "" || len(claims) > 0 })
	switch {
	case whole && objects[0].isClaim():
		return Document{Kind: Claim, Claim: trimmed}
	case duplicate:
		return Document{Kind: Duplicate}
	case len(claims) > 1:
		return Document{Kind: Several}
	case broken && cut: // the limit may have broken it
		return Document{Kind: Mention}
	case broken: // even beside an intact claim, which may be the bait inside a forged one
		return Document{Kind: Damaged}
	case len(claims) == 1 && whole && objects[0].isAnswerWith(claims[0]):
		return Document{Kind: Answer, Claim: claims[0], HasReceipt: objects[0].has("receipt")}
	case len(claims) == 1:
		return Document{Kind: Inside, Claim: claims[0]}
	case strings.Contains(text, "keyFingerprint") && strings.Contains(text, "subject"):
		return Document{Kind: Mention}
	}
	return Document{Kind: File}
}

// IdentifyPasted is [Identify] for a pasted text of which [IsPrivate] is true, so the kind is never File. A text
// without a claim is Damaged, unless it is intact JSON or too long to tell, which makes it a Mention.
func IdentifyPasted(text []byte) Document {
	found := Identify(text)
	switch {
	case found.Kind != File && found.Kind != Mention:
		return found
	case len(text) > HeadBytes || json.Valid(text):
		return Document{Kind: Mention}
	}
	return Document{Kind: Damaged}
}

// IsPrivate reports whether a text has a part of a claim, however mail or chat has changed it. No part of
// such a text may be sent to a node, and the hashes in it are not those of files.
func IsPrivate(text string) bool {
	// In an email's source, "=" marks a line that goes on.
	return partOfClaim.MatchString(text) || telltale.MatchString(without(text, space+">="))
}

func (v *value) isClaim() bool { return v.has("mir") && v.has("sig") }

func (v *value) isAnswerWith(claim string) bool {
	for name := range v.members {
		if !slices.Contains(answerMembers, name) {
			return false
		}
	}
	return v.has("claimId") && v.members["claim"] == claim
}

// without removes the given characters from a text.
func without(text, characters string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(characters, r) {
			return -1
		}
		return r
	}, text)
}
