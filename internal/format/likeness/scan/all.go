package scan

import (
	"context"

	"mirnode/internal/format/likeness"
	"mirnode/iscc"
	"mirnode/iscc/media"
)

// All returns what media.Code, Publish and Ask return for a file, and decodes a picture only once. A
// picture with too little detail is no error here: its own code is blank.
func All(ctx context.Context, path, mediaType string) (own iscc.Code, published, asked Codes, err error) {
	if !media.IsVideo(mediaType) {
		picture, err := media.Grey(ctx, path)
		if err != nil {
			return own, published, asked, err
		}
		own, published.List, asked.List = likeness.AllCodes(picture)
		return own, published, asked, nil
	}
	if own, err = media.Code(ctx, path, mediaType); err != nil {
		return own, published, asked, err
	}
	asked, err = read(ctx, path, mediaType, nil, func(film *likeness.Film) Codes {
		published = Codes{Video: true, List: film.KeyFrames()}
		frames, timeline, seconds := film.Timeline()
		return Codes{Video: true, List: frames, Timeline: timeline, Seconds: seconds}
	})
	return own, published, asked, err
}
