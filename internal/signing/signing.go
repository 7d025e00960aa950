// Package signing decides which codes a signer publishes for a file. Every command and the demo use it.
// api/pages/portal/js/signing.js is its twin, and both follow testdata/vectors.json.
//
// Codes come in families, each of which is one record or a short series. Three things decide about them:
//
//   - The file's media type and the statement's type say which families could serve a reader.
//   - The signer's [Consent] says which of those may be published.
//   - The issuer's home says which records are [Published] already.
//
// A [Plan] holds all three. For each family in [Plan.Wanted], a caller has [Codes.Make] compute the records,
// and signs the [Record.Payload] of those that [Plan.Missing] returns. A caller with many files first asks
// [Plan.Open], which saves it from decoding a file that lacks nothing. A dry run takes the same steps, and
// only signs nothing.
package signing

import (
	"slices"

	"mirnode/internal/media"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/footage"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/media/sound"
	"mirnode/protocol"
)

// Family is a kind of code. It is also the name of its record, or the first part of its records' names.
type Family string

// The families. The first two belong to the issuer and the file, and the others to one statement.
const (
	Code      Family = attachment.Code    // the file's own content code
	Further   Family = attachment.Further // the content codes of a picture's crops, or of a video's frames
	Detail    Family = attachment.Detail  // a picture's detail code
	Keypoints Family = keypoint.Attachment
	Frames    Family = footage.Family // the detail codes of some of a video's frames
	Sound     Family = sound.Attachment
)

// IsDetailed reports whether a family reveals something about faces and words.
func (f Family) IsDetailed() bool { return f != Code && f != Further }

// Consent is what a signer has agreed to publish.
type Consent struct {
	Copies     bool // content codes, by which copies are found
	Detail     bool // the detail code and the keypoints of a picture
	Recordings bool // the frames of a video, and sound
}

// Plan describes one statement about a file.
type Plan struct {
	MediaType string // as in image/jpeg
	Type      protocol.AssertionType
	Consent   Consent
	Published Published // nil for a new statement
}

// Wanted returns the families that the statement should have, in the order in which they are published. Sound
// alone is found only by a search, so it gets no code for a type that is not searched: the code would only
// reveal something.
func (p *Plan) Wanted() (families []Family) {
	add := func(isAgreed bool, more ...Family) {
		if isAgreed {
			families = append(families, more...)
		}
	}
	switch {
	case scan.IsSound(p.MediaType):
		add(p.Consent.Recordings && attachment.IsSearched(p.Type), Sound)
	case media.IsVideo(p.MediaType):
		add(p.Consent.Copies, Code, Further)
		add(p.Consent.Recordings, Frames, Sound)
	case scan.Has(p.MediaType):
		add(p.Consent.Copies, Code, Further)
		add(p.Consent.Detail, Detail, Keypoints)
	}
	return families
}

// Open returns the wanted families that may lack a record. It needs no file. For a family that has not been
// made, it assumes that any published part stands for all.
func (p *Plan) Open(made Codes) []Family {
	return slices.DeleteFunc(p.Wanted(), func(family Family) bool {
		if _, isKnown := made[family]; isKnown {
			return len(p.Missing(made, family)) == 0
		}
		return p.Published.Has(family)
	})
}

// Missing returns the records of a family that have to be published. If a series lacks one part, that is all
// of its parts, because parts that different programs have made do not fit together. A home does not log
// the same part twice.
func (p *Plan) Missing(made Codes, family Family) []Record {
	records := made[family].Records
	// A family's own name stands for all of its parts. Records that were sent have lost their values.
	if !made.IsReady(family) && slices.Contains(p.Published, string(family)) {
		return nil
	}
	if slices.ContainsFunc(records, func(r Record) bool { return !slices.Contains(p.Published, r.Name) }) {
		return records
	}
	return nil
}

// Successor returns the plan of a statement that supersedes this one, with another type or the same. The
// signer's consent is read from what they have published. lost has the families that the successor does not
// inherit, so that readers do not find some copies until they are published again.
func (p *Plan) Successor(kind protocol.AssertionType) (next Plan, lost []Family) {
	isDetailed := slices.ContainsFunc(p.Published, func(name string) bool { return familyOf(name).IsDetailed() })
	next = Plan{
		MediaType: p.MediaType, Type: kind,
		Consent: Consent{Copies: p.Published.Has(Code) || p.Published.Has(Further), Detail: isDetailed, Recordings: isDetailed},
	}
	for _, name := range p.Published {
		switch {
		case !attachment.NeedsSigningAgain(name, p.Type, kind):
			next.Published = append(next.Published, name)
		case !slices.Contains(lost, familyOf(name)):
			lost = append(lost, familyOf(name))
		}
	}
	return next, lost
}
