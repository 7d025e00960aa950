// Package gather leads from a reader's file to the answer about it. `mir lookup` and package reader
// both use it, and api/pages/js/evidence.js takes the same steps in JavaScript.
//
//  1. [Of] makes the file's content codes. This needs no node, so it is done once, however many
//     nodes are tried.
//  2. [File.Ask] sends the codes to one node (search.go), and compares the file with the detail codes of
//     the matches (compare.go), or with their frames and sound (frames.go, sound.go).
//  3. [Found.Weigh] adds the statements about the exact file, and has package position decide.
//
// The node learns the hash, the codes and the words of a picture's keypoints, but neither the file
// nor the outcome of a comparison. It learns the marks of a recording only after [File.SearchSound].
package gather

import (
	"context"
	"errors"
	"fmt"

	"mirnode/client"
	"mirnode/internal/media/convert"
	"mirnode/internal/media/extent"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/likeness"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/reading/position"
	"mirnode/iscc"
)

// File is a reader's file, ready to be looked up. The zero value stands for a file of which only the
// hash is sent.
type File struct {
	// Unreadable says why a picture or a recording has no codes. It is nil for other kinds of file.
	Unreadable error

	path       string
	picture    *keypoint.Copy // nil for a video
	video      *scan.Video    // nil for a picture
	extent     extent.Extent  // how much of the file the picture shows
	whole      iscc.Code      // it has no bits if ffmpeg cannot make it, or if there is no search
	further    scan.Codes
	largest    *File // the video's largest track, if that is another one and has codes
	sound      soundTrack
	unsearched position.Search // why there is no search
	warnings   []string
}

// Of makes the codes of a file. A file without codes can still be looked up by its hash.
func Of(ctx context.Context, scanned *scan.File) *File {
	f := ofOneTrack(ctx, scanned)
	track := scanned.LargestTrack(ctx)
	if track == nil {
		return f
	}
	switch largest := ofOneTrack(ctx, track); {
	case !largest.hasPictures():
	case !f.hasPictures():
		return largest
	default:
		f.largest = largest
	}
	return f
}

func ofOneTrack(ctx context.Context, scanned *scan.File) *File {
	f := &File{path: scanned.Name()}
	mediaType := scanned.MediaType()
	if scan.IsRecording(mediaType) {
		f.sound.file = scanned
	}
	if scan.IsSound(mediaType) {
		return f
	}
	if !scan.Has(mediaType) {
		return &File{unsearched: position.SearchUnsupported}
	}
	if err := f.makeCodes(ctx, scanned); err != nil {
		failed := &File{Unreadable: err, unsearched: position.SearchFailed}
		if errors.Is(err, likeness.ErrBlank) { // a voice message is often posted as a black video
			failed.path, failed.sound = f.path, f.sound
		}
		return failed
	}
	return f
}

// hasPictures reports whether the file is searched for by what it shows.
func (f *File) hasPictures() bool { return f.picture != nil || f.video != nil }

func (f *File) makeCodes(ctx context.Context, decoded *scan.File) (err error) {
	if err := decoded.CheckRegular(); err != nil {
		return err
	}
	f.whole, err = decoded.Code(ctx)
	if err != nil && !errors.Is(err, convert.ErrNoSignature) { // a video's frames find it without its own code
		return err
	}
	if f.further, err = decoded.Ask(ctx); err != nil {
		f.warnings = append(f.warnings, fmt.Sprintf("%s is compared only as a whole: %v.", f.path, err))
	}
	if picture, err := decoded.Picture(ctx); err == nil { // by now, only a video has an error
		f.picture = keypoint.NewCopy(picture)
		f.extent, err = decoded.Extent(ctx)
		return err
	}
	f.video, err = decoded.Video(ctx)
	return err
}

// Codes returns the codes that a search sends first, or the zero value if the file has none.
func (f *File) Codes() client.Codes {
	if !f.hasPictures() {
		return client.Codes{}
	}
	return f.codesWith(f.further)
}

func (f *File) codesWith(further scan.Codes) client.Codes {
	codes := further.Search(f.whole)
	if f.picture != nil {
		codes.Keypoints = keypoint.FormatWords(f.picture.Words())
	}
	return codes
}
