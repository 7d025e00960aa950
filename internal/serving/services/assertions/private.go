package assertions

import (
	"context"

	"mirnode/internal/base/strictjson"
	"mirnode/internal/format/filename"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// This file has what only an issuer's team sees: the note on an assertion, the name of its file, and
// the choice to publish no codes for that file.

// private has the values of an assertion that stay at its home. An absent one is "".
type private struct {
	note     string
	fileName string
}

// sentPrivately has the values that come with a new assertion, and stay at its home.
type sentPrivately struct {
	note   string
	beside store.Private
}

// takeName removes a file's name from metadata that will be public, and returns it. It also removes
// a title that only repeats the name, because many programs fill in the title that way.
func takeName(public *protocol.AssertionMetadata) (name string) {
	name = public.OriginalFilename
	public.OriginalFilename = ""
	if filename.Repeats(public.DisplayName, name) {
		public.DisplayName = ""
	}
	return name
}

// privateOf returns the private values of an assertion if the caller is its issuer. Everybody else
// gets none.
func (s *Service) privateOf(
	ctx context.Context, id, artifact [32]byte, issuerID string, caller *hosted.Caller,
) (kept private, err error) {
	if caller == nil || caller.Issuer != issuerID {
		return kept, nil
	}
	if kept.note, err = s.store.Note(ctx, id); err != nil {
		return kept, err
	}
	kept.fileName, err = s.store.FileName(ctx, issuerID, artifact)
	return kept, err
}

// appendTo adds the values that are present to the JSON object at the end of b.
func (p private) appendTo(b []byte) []byte {
	b = b[:len(b)-1]
	if p.note != "" {
		b = strictjson.AppendString(append(b, `,"note":`...), p.note)
	}
	if p.fileName != "" {
		b = strictjson.AppendString(append(b, `,"originalFilename":`...), p.fileName)
	}
	return append(b, '}')
}

// editPrivate stores the private values of an edit, if it has any.
func (s *Service) editPrivate(ctx context.Context, state *store.AssertionState, issuerID string, patch *Patch) error {
	if patch.Note.Set {
		if err := s.store.PutNote(ctx, state.IDHash, patch.Note.Value); err != nil {
			return err
		}
	}
	if patch.NoContentCode.Set {
		if err := s.store.PutNoContentCode(ctx, issuerID, state.Artifact, patch.NoContentCode.Value); err != nil {
			return err
		}
	}
	if !patch.OriginalFilename.Set {
		return nil
	}
	return s.store.PutFileName(ctx,
		store.FileName{Issuer: issuerID, Artifact: state.Artifact, Name: patch.OriginalFilename.Value})
}
