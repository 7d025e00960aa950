// Package scan makes the further content codes of a file, as package likeness chooses them. Nodes
// never use it. All functions are safe for concurrent use.
package scan

import (
	"context"
	"image"

	"mirnode/internal/format/detail"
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
	// Timeline and Seconds are those of [iscc.Query]. Only a reader's video has them.
	Timeline []int
	Seconds  float64
	// Reframed has the codes that a reader of a video tries next, if these find no strong match.
	Reframed []Codes
}

// Query returns the look-up of a file that has these codes of a reader, and its own code.
func (c Codes) Query(own iscc.Code) *iscc.Query {
	if c.Video {
		return &iscc.Query{Whole: own, Frames: c.List, Timeline: c.Timeline, Seconds: c.Seconds}
	}
	return &iscc.Query{Whole: own, Views: c.List}
}

// Publish returns the codes that a signer publishes for a file with a media type like image/jpeg.
// The error says why the file cannot be read. It is media.ErrOther for other kinds of file.
func Publish(ctx context.Context, path, mediaType string) (Codes, error) {
	return read(ctx, path, mediaType, likeness.Crops, func(film *likeness.Film) Codes {
		return Codes{Video: true, List: film.KeyFrames()}
	})
}

// Ask returns the codes that a reader looks up for a file. Its errors are those of Publish.
func Ask(ctx context.Context, path, mediaType string) (Codes, error) {
	return read(ctx, path, mediaType, likeness.Views, func(film *likeness.Film) Codes {
		codes := askedOf(film)
		for _, other := range film.Reframed() {
			if next := askedOf(other); len(next.List) > 0 {
				codes.Reframed = append(codes.Reframed, next)
			}
		}
		return codes
	})
}

func askedOf(film *likeness.Film) Codes {
	frames, timeline, seconds := film.Timeline()
	return Codes{Video: true, List: frames, Timeline: timeline, Seconds: seconds}
}

// Detail returns the detail code of a picture. The error says why it has none, and is media.ErrOther
// for videos and other kinds of file.
func Detail(ctx context.Context, path, mediaType string) ([]byte, error) {
	if !media.Has(mediaType) || media.IsVideo(mediaType) {
		return nil, media.ErrOther
	}
	picture, err := media.Uncropped(ctx, path)
	if err != nil {
		return nil, err
	}
	return detail.Encode(picture)
}

func read(
	ctx context.Context, path, mediaType string,
	ofPicture func(*image.Gray) []iscc.Code, ofFilm func(*likeness.Film) Codes,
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
		return ofFilm(&film), nil
	}
	picture, err := media.Grey(ctx, path)
	if err != nil {
		return Codes{}, err
	}
	return Codes{List: ofPicture(picture)}, nil
}
