package client

import (
	"math/bits"
	"slices"
	"strings"

	"mirnode/iscc"
)

// Concerns reports whether the page may alter the answer about a file. Its arguments are the Hash, the
// Codes and the Matched files of that answer. It sends nothing. Check such a file again, because similar
// codes alone prove nothing.
func (c *Changes) Concerns(hash string, codes, matched []string) bool {
	names := func(file string) bool { return file == hash || slices.Contains(matched, file) }
	own := appendStarts(make([]codeStart, 0, usualCodes), codes)
	for i := range c.Changes {
		if change := &c.Changes[i]; names(change.Assertion.ArtifactHash) || change.resembles(own) {
			return true
		}
	}
	return slices.ContainsFunc(c.Files, names)
}

// Concerns reports whether the change may alter the answer about a file with this SHA-256 and these
// content codes. Prefer [Changes.Concerns], which also covers statements that are gone.
func (c *Change) Concerns(hash string, codes []string) bool {
	return c.Assertion.ArtifactHash == hash || c.resembles(appendStarts(make([]codeStart, 0, usualCodes), codes))
}

const (
	usualCodes = 80 // a file with more codes costs an allocation
	// similarFirstBits is the most by which the first 64 bits of similar codes differ.
	similarFirstBits = 11
)

// codeStart is a content code with its first 64 bits. They rule out nearly every pair of codes, and are
// much cheaper to get than a parsed code.
type codeStart struct {
	text string
	bits uint64
}

func (c *Change) resembles(own []codeStart) bool {
	for _, published := range c.Codes {
		first := firstBits(published)
		for _, code := range own {
			if bits.OnesCount64(first^code.bits) <= similarFirstBits && areSimilar(code.text, published) {
				return true
			}
		}
	}
	return false
}

// areSimilar is false for a code that this version cannot read.
func areSimilar(own, published string) bool {
	asked, err := iscc.Parse(own)
	if err != nil {
		return false
	}
	other, err := iscc.Parse(published)
	return err == nil && asked.Similar(other)
}

func appendStarts(starts []codeStart, codes []string) []codeStart {
	for _, code := range codes {
		starts = append(starts, codeStart{code, firstBits(code)})
	}
	return starts
}

// base32Values has the value of each letter in either case.
var base32Values = func() (values [256]byte) {
	for i, letter := range "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567abcdefghijklmnopqrstuvwxyz" {
		values[letter] = byte(i % 32)
	}
	return values
}()

// firstBits returns the first 64 bits of a code's body. The result means nothing for an invalid code.
func firstBits(code string) (first uint64) {
	const start, end = len("ISCC:EED"), len("ISCC:") + 16 // 16 letters have the header and 64 bits
	if len(code) < end || !strings.HasPrefix(code, "ISCC:E") {
		parsed, _ := iscc.Parse(code) // such as a composite code
		return parsed.Body[0]
	}
	for i := start; i < end; i++ {
		first = first<<5 | uint64(base32Values[code[i]])
	}
	return first
}
