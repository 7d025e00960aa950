package scan

import (
	"cmp"
	"context"
	"strings"

	"mirnode/internal/media"
	"mirnode/internal/media/convert"
	"mirnode/internal/media/extent"
)

// These have the other media type of a container that turns out to have only sound, or to have pictures.
// A video's type that is not listed only changes its first part.
var (
	withoutPictures = map[string]string{
		"video/quicktime": "audio/mp4", "video/x-m4v": "audio/mp4", "video/x-ms-asf": "audio/x-ms-wma",
		"application/mxf": "audio/x-mxf",
	}
	withPictures = map[string]string{
		"audio/mp4": "video/mp4", "audio/x-m4a": "video/mp4", "application/ogg": "video/ogg",
	}
)

// Open is [NewFile] for a type that package mediatype has found. The first bytes of a container often do not
// show whether it has a video or only sound, so ffmpeg's list of tracks decides that. Without ffmpeg, and
// for a file that it cannot read, the type stays as it is.
func Open(ctx context.Context, path, found string) *File {
	f := NewFile(path, found)
	if (!media.IsVideo(found) && withPictures[found] == "") || f.CheckRegular() != nil {
		return f
	}
	switch tracks := f.tracks(ctx); {
	case len(tracks.Pictures) > 0:
		f.mediaType = cmp.Or(withPictures[found], found)
	case len(tracks.Sounds) > 0:
		f.mediaType = cmp.Or(withoutPictures[found], strings.Replace(found, "video/", "audio/", 1))
	}
	return f
}

// Extras returns what a recording holds beside the pictures and the sound that are compared.
func (f *File) Extras(ctx context.Context) extent.Extras { return f.tracks(ctx).Extras }

// LargestTrack returns a file whose codes describe a video's largest track, or nil if f's already do.
func (f *File) LargestTrack(ctx context.Context) *File {
	if !media.IsVideo(f.mediaType) || f.CheckRegular() != nil {
		return nil
	}
	largest := f.tracks(ctx).Largest(ctx)
	if largest == nil {
		return nil
	}
	return &File{source: f.source, recording: largest}
}

// tracks lists the tracks of a recording on first use.
func (f *File) tracks(ctx context.Context) *convert.Recording {
	if f.recording == nil {
		f.recording = convert.Open(ctx, f.path)
	}
	return f.recording
}
