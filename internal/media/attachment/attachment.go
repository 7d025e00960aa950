// Package attachment names the data that a signer adds to an assertion.
//
// An attachment holds at most 2,048 bytes, so a longer code is published as a series: sound.0, sound.1
// and so on. The part of a name before the dot is its family. An assertion can have 16 attachments, of
// which a video takes six for its frames and up to eight for its sound.
package attachment

import (
	"slices"
	"strconv"
	"strings"

	"mirnode/protocol"
)

// Most bounds the attachments of one assertion.
const Most = 16

// SearchedTypes returns the types of the statements that warn, whose keypoints and sound a node indexes.
func SearchedTypes() []protocol.AssertionType {
	return []protocol.AssertionType{protocol.NotIssuedBy, protocol.Dispute, protocol.Method, protocol.Intent}
}

// These name the codes that are no attachments, in a list of all that is published for a statement.
const (
	Code    = "code"    // the file's own content code
	Further = "further" // the codes of its crops or frames
	Detail  = "detail"  // its detail code
)

// IsSearched reports whether a node indexes the keypoints and the sound of a type of statement.
func IsSearched(kind protocol.AssertionType) bool { return slices.Contains(SearchedTypes(), kind) }

// NeedsSigningAgain reports whether an attachment of one type of statement is not enough for a successor of
// another type. The successor inherits it, but a node indexes it by the type that it was signed for.
func NeedsSigningAgain(name string, signedFor, successor protocol.AssertionType) bool {
	isIndexed := name == "keypoints" || Family(name) == "sound"
	return isIndexed && IsSearched(successor) && !IsSearched(signedFor)
}

// Named is an attachment before it is signed.
type Named struct {
	Name string `json:"name"`
	Data []byte `json:"data"`
}

// Name returns the name of a part of a series. The first part has the number 0.
func Name(family string, number int) string { return family + "." + strconv.Itoa(number) }

// Family returns a name without its number: "sound" for "sound.3", and "keypoints" for "keypoints".
func Family(name string) string {
	family, _, _ := strings.Cut(name, ".")
	return family
}

// Series gives each part of a code its name.
func Series(family string, parts [][]byte) (all []Named) {
	for i, data := range parts {
		all = append(all, Named{Name(family, i), data})
	}
	return all
}

// Parse returns the names and the data of signed records, and leaves out malformed records. It does not
// verify their signatures.
func Parse(records []string) (all []Named) {
	for _, text := range records[:min(len(records), Most)] {
		if record, err := protocol.ParseAttachment([]byte(text)); err == nil {
			all = append(all, Named{record.Name, record.Data})
		}
	}
	return all
}

// Read returns the parts of one series among signed records, in the order of their numbers. It skips a
// missing part, so a code that needs all its parts must say how many it has.
func Read(records []string, family string) (parts [][]byte) {
	byName := map[string][]byte{}
	for _, a := range Parse(records) {
		byName[a.Name] = a.Data
	}
	for i := range Most {
		if data := byName[Name(family, i)]; data != nil {
			parts = append(parts, data)
		}
	}
	return parts
}
