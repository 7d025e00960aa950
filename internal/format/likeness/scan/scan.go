// Package scan makes the further content codes of a file, as package likeness chooses them. Nodes
// never use it. All functions are safe for concurrent use.
package scan

import (
	"context"
	"image"

	"mirnode/internal/format/likeness"
	"mirnode/iscc"
	"mirnode/iscc/media"
)

// Codes are the further codes of one file. The file's own ISO code is made by media.Code.
type Codes struct {
	// Video is true if List has frames, and false if it has crops or views of a picture.
	Video bool
	// List has distinct Image-Codes. It is empty if the file shows too little detail.
	List []iscc.Code
}

// Publish returns the codes that a signer publishes for a file with a media type like image/jpeg.
// The error says why the file cannot be read. It is media.ErrOther for other kinds of file.
func Publish(ctx context.Context, path, mediaType string) (Codes, error) {
	return read(ctx, path, mediaType, likeness.Crops, (*likeness.Film).KeyFrames)
}

// Ask returns the codes that a reader looks up for a file. Its errors are those of Publish.
func Ask(ctx context.Context, path, mediaType string) (Codes, error) {
	return read(ctx, path, mediaType, likeness.Views, (*likeness.Film).Frames)
}

func read(
	ctx context.Context, path, mediaType string,
	ofPicture func(*image.Gray) []iscc.Code, ofFilm func(*likeness.Film) []iscc.Code,
) (Codes, error) {
	if !media.Has(mediaType) {
		return Codes{}, media.ErrOther
	}
	if media.IsVideo(mediaType) {
		var film likeness.Film
		err := media.Frames(ctx, path, mediaType, likeness.FramesPerSecond, likeness.FrameSide, film.Add)
		if err != nil {
			return Codes{}, err
		}
		return Codes{Video: true, List: ofFilm(&film)}, nil
	}
	picture, err := media.Grey(ctx, path)
	if err != nil {
		return Codes{}, err
	}
	return Codes{List: ofPicture(picture)}, nil
}
