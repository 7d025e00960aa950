package convert

import (
	"context"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirnode/internal/media/extent"
)

// containers are the formats of recordings. Playlists are left out, because they would have ffmpeg open
// other files and addresses.
const containers = "mov,matroska,avi,mpegts,mpeg,flv,ogg,asf,mxf," +
	"mp3,aac,wav,w64,flac,aiff,au,amr,ape,qcp,caf,wv,tta,voc,mpc,mpc8,ac3,eac3"

// Recording is a video or a sound file that ffmpeg reads. The times of its pictures count from the first
// one. The errors of its methods say what the user can do. Only [Recording.Around] may be called
// concurrently.
type Recording struct {
	// Pictures has the tracks of moving pictures, which leaves out a cover. Both lists are in the order of
	// the file, and are empty if it cannot be read.
	Pictures, Sounds []Track
	// Unaccounted means that the file has a track that may hold pictures or sound, and that ffmpeg cannot
	// describe. A player might use that track, so the file must not be called a copy.
	Unaccounted bool
	// Extras is what the file holds beside the pictures and the sound that are read.
	Extras extent.Extras

	path   string
	format string  // ffmpeg's first name for the container
	stated float64 // the seconds that the container claims to have; 0 if it does not say
	err    error   // why the file cannot be read
	// outlasted means that no bytes are missing, and that the stated length may be that of another track,
	// such as chapters or a timecode.
	outlasted bool

	chosen       *Track   // the video track that is read; nil leaves the choice to ffmpeg
	firstPicture float64  // its time in the file, which Scan notes
	packets      *packets // see readPackets
}

// Open has ffmpeg list the tracks of a file, which decodes almost nothing. If that fails, the methods
// that read the file say why.
func Open(ctx context.Context, path string) *Recording {
	r := new(Recording)
	if r.path, r.err = filepath.Abs(path); r.err != nil {
		return r
	}
	var log *summary
	if log, r.err = r.listTracks(ctx); r.err != nil {
		return r
	}
	r.stated = r.statedLength(ctx, log)
	if r.format == "mov" {
		declared := readMovie(r.path)
		hasHidden := declared.pictures > len(r.Pictures) || declared.sounds > len(r.Sounds)
		r.Unaccounted = r.Unaccounted || hasHidden
		r.outlasted = declared.whole && (declared.others > 0 || hasHidden)
		r.Extras.Hidden = declared.extras.Hidden
		r.Extras.Subtitles = r.Extras.Subtitles || declared.extras.Subtitles
	}
	r.choosePictures(ctx)
	return r
}

// Err returns why the tracks could not be listed, or nil.
func (r *Recording) Err() error { return r.err }

// number returns the value of a decimal text, or 0.
func number(text string) float64 {
	value, _ := strconv.ParseFloat(strings.TrimSpace(text), 64)
	return value
}

// read runs ffmpeg on the file. The error is ffmpeg's own.
func (r *Recording) read(ctx context.Context, input, outputs []string, stdout io.Writer, dir string) error {
	if r.err != nil {
		return r.err
	}
	return FFmpeg(ctx, slices.Concat(input, []string{"-format_whitelist", containers}), r.path, outputs, stdout, dir)
}
