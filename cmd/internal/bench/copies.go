package bench

import (
	"context"
	"io"
	"io/fs"
	"os"

	"mirnode/cmd/internal/bench/copies"
)

// MeasureCopies makes the kinds of copy that people forward from the files *.jpg and *.mp4 below a
// folder, each of which must show something different. It writes a table in Markdown of how many
// copies find their original, and how many find another file. Videos need ffmpeg.
func MeasureCopies(ctx context.Context, out io.Writer, dir string, options copies.Options) error {
	if options.Against != "" {
		return comparePictures(ctx, out, dir, options)
	}
	if options.Speed {
		return measureSpeed(ctx, out, dir, options)
	}
	return copies.Measure(ctx, out, dir, options)
}

// measureSpeed times the pictures below a folder, and the files *.mp4 in it.
func measureSpeed(ctx context.Context, out io.Writer, dir string, options copies.Options) error {
	pictures, err := copies.FindPictures(dir)
	if err != nil {
		return err
	}
	videos, _ := fs.Glob(os.DirFS(dir), "*.mp4") // the pattern is valid
	if len(videos) == 0 {
		return copies.Measure(ctx, out, dir, options)
	}
	if len(pictures) > 0 {
		if err := copies.Measure(ctx, out, dir, options); err != nil {
			return err
		}
	}
	return timeVideos(ctx, out, dir, videos)
}
