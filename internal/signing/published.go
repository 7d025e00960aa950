package signing

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/media/attachment"
	"mirnode/protocol"
)

// Published has the names of the records that readers get for a statement, such as "code" and "sound.0".
type Published []string

// PublishedIn returns what a home has said about a statement in its answer to POST /assertions/check. An older
// home names only the kinds that are missing, so a series then appears under the name of its family.
func PublishedIn(status *client.FileStatus) Published {
	if status.Published != nil || status.Assertion == "" {
		return status.Published
	}
	var names Published
	add := func(kind protocol.Kind, more ...string) {
		if !slices.Contains(status.Lacks, kind) {
			names = append(names, more...)
		}
	}
	add(protocol.KindContentCode, string(Code))
	add(protocol.KindFurtherCodes, string(Further))
	add(protocol.KindDetailCode, string(Detail))
	add(protocol.KindAttachment, string(Keypoints), string(Frames), string(Sound))
	return names
}

func familyOf(name string) Family { return Family(attachment.Family(name)) }

// Has reports whether any record of a family is published.
func (p Published) Has(family Family) bool {
	return slices.ContainsFunc(p, func(name string) bool { return familyOf(name) == family })
}

// Without returns a copy that lacks some families.
func (p Published) Without(families ...Family) Published {
	return slices.DeleteFunc(slices.Clone(p), func(name string) bool { return slices.Contains(families, familyOf(name)) })
}
