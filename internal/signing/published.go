package signing

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/media/attachment"
)

// Published has the names of the records that readers get for a statement, such as "code" and "sound.0".
type Published []string

// PublishedIn returns what a home has said about a statement in its answer to POST
// /assertions/check. It cannot add codes to a statement from an earlier home, and names nothing as
// published or as lacking then. All families count as published in that case.
func PublishedIn(status *client.FileStatus) Published {
	isFromEarlierHome := status.Assertion != "" && status.Published == nil && len(status.Lacks) == 0
	if !isFromEarlierHome {
		return status.Published
	}
	return Published{string(Code), string(Further), string(Detail), string(Keypoints), string(Frames), string(Sound)}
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
