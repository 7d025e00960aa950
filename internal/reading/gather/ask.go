package gather

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/media/extent"
	"mirnode/internal/reading/position"
	"mirnode/iscc"
	"mirnode/protocol"
)

// Node sends requests to one node, as [client.Client.Do] does.
type Node interface {
	Do(ctx context.Context, r client.Request) (*client.Answer, error)
}

// Found is what the search for a file's copies has found. The zero value stands for no search.
type Found struct {
	Similar  client.Similar
	Queries  []*iscc.Query   // the codes that were searched for, of each track
	Raw      json.RawMessage // the node's answer to the search, or nil
	Compared []Compared      // the similar files that have a detail code
	Videos   []ComparedVideo // those whose frames were compared
	Warnings []string        // sentences about steps that were left out
	// SoundUnsearched means that the file is a recording, and that [File.SearchSound] might find more.
	SoundUnsearched bool

	unsearched position.Search
	extent     extent.Extent
	extras     extent.Extras
	byLargest  map[string]bool // the hashes of the files that match the video's largest track
}

// Ask searches a node for the file's copies, and compares the file with them. If that fails, it returns
// the error together with a result that says so, with which the exact file can still be weighed.
func (f *File) Ask(ctx context.Context, node Node, hash string, filter client.Filter) (Found, error) {
	if !f.hasPictures() && f.sound.marks == nil {
		found := Found{unsearched: f.unsearched, SoundUnsearched: f.sound.unsearched()}
		if found.SoundUnsearched && f.unsearched != position.SearchFailed && f.unsearched != position.SearchUnsupported {
			found.unsearched = position.SearchUnheard
		}
		return found, nil
	}
	found, err := f.searchWithSound(ctx, node, filter)
	if err == nil {
		found.Warnings = slices.Clone(f.warnings)
		found.SoundUnsearched = f.sound.unsearched()
		found.unsearched, found.extent = f.unsearched, f.extent
		err = f.compare(hash, &found)
	}
	if err == nil {
		err = f.compareFrames(ctx, hash, &found)
	}
	if err == nil {
		err = f.compareSound(ctx, hash, &found)
	}
	if err != nil {
		return Found{unsearched: position.SearchFailed}, err
	}
	if f.sound.file != nil {
		found.extras = f.sound.file.Extras(ctx)
	}
	return found, nil
}

// Weigh returns the answer, given the same node's statements about the exact file.
func (found *Found) Weigh(exact *client.Lookup, filter client.Filter) *position.Answer {
	return position.Weigh(position.Evidence{
		Lookup: exact, Similar: &found.Similar, Search: found.unsearched, Extent: found.extent, Extras: found.extras,
		Asked: strings.ToLower(filter.Domain), Only: cmp.Or(filter.Issuer, filter.Domain),
	})
}

// CheckIDs returns an error for an invalid ID, since people copy IDs into command lines and links.
func CheckIDs(list ...client.Assertion) error {
	for _, a := range list {
		for _, id := range []string{a.ID, a.Signed.Disputes, a.Signed.Supersedes, a.SupersededBy} {
			if _, err := protocol.ParseAssertionID(cmp.Or(id, a.ID)); err != nil {
				return fmt.Errorf("%q is not an assertion ID", id)
			}
		}
	}
	return nil
}
