package convert

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
)

// The tracks come from the header of ffmpeg's format framecrc, which is meant for programs and has no
// text from the file. That takes one process, and does not need ffprobe.

// These are ffmpeg's letters for moving pictures, which leaves out a cover, and for sound.
const (
	kindPictures = "V"
	kindSound    = "a"
)

// mostProbed bounds the tracks of each kind that are listed one by one.
const mostProbed = 8

// Track is one track of a recording.
type Track struct {
	Index int // among the tracks of its kind, from 0

	kind      string
	isDefault bool // a player prefers this sound
	isKnown   bool // ffmpeg can copy it and knows its codec, though it may have no decoder for it
}

func (t Track) specifier() string { return "0:" + t.kind + ":" + strconv.Itoa(t.Index) }

// stream is an entry in the header of framecrc.
type stream struct {
	mediaType, codec string
	isDefault        bool
}

// list runs ffmpeg once, and returns the streams that some values of its option -map select.
func (r *Recording) list(ctx context.Context, selection ...string) ([]stream, *summary, error) {
	log := newSummary()
	var output []string
	for _, specifier := range selection {
		output = append(output, "-map", specifier)
	}
	output = append(output, "-map_metadata", "-1", "-map_chapters", "-1", "-metadata:s:a", "language="+log.mark,
		"-c", "copy", "-copy_unknown", "-frames", "0", "-t", "0", "-f", "framecrc", "-")
	input := []string{"-loglevel", "repeat+info", "-hide_banner", "-nostats", "-format_whitelist", containers}

	var streams []stream
	program := ffmpeg(ctx, input, r.path, output)
	program.Stderr = &lines{take: log.note}
	program.Stdout = &lines{take: func(line string) {
		var name, value string
		var n int
		_, _ = fmt.Sscanf(line, "#%s %d: %s", &name, &n, &value) // other lines match neither case
		switch {
		case name == "media_type":
			streams = append(streams, stream{mediaType: value})
		case name == "codec_id" && n == len(streams)-1:
			streams[n].codec = value
		}
	}}
	_, err := runProgram(program, "file:"+r.path)
	if len(streams) == 0 || ctx.Err() != nil { // after the header, ffmpeg may still report a damaged packet
		return nil, log, cmp.Or(ctx.Err(), err, errors.New("it has no tracks"))
	}
	for i := range streams {
		streams[i].isDefault = slices.Contains(log.defaults, i)
	}
	return streams, log, nil
}

// listTracks fills in the format and the tracks, and returns ffmpeg's summary of the file.
func (r *Recording) listTracks(ctx context.Context) (*summary, error) {
	// This selects everything but covers and attached files.
	streams, log, err := r.list(ctx, "0", "-0:v?", "-0:t?", "0:V?")
	r.format = log.format
	if err != nil && r.format != "" {
		return log, r.listOneByOne(ctx)
	}
	for _, s := range streams {
		switch s.mediaType {
		case "video":
			r.Pictures = appendTrack(r.Pictures, kindPictures, s)
		case "audio":
			r.Sounds = appendTrack(r.Sounds, kindSound, s)
		case "subtitle":
			r.Extras.Subtitles = true
		case "data":
			// Other containers state each track's kind, but a transport stream has new codecs as private data.
			isOpaque := s.codec == "none" || s.codec == "bin_data"
			r.Unaccounted = r.Unaccounted || (isOpaque && r.format == "mpegts")
		default:
			r.Unaccounted = true
		}
	}
	return log, err
}

func appendTrack(tracks []Track, kind string, s stream) []Track {
	return append(tracks, Track{Index: len(tracks), kind: kind, isDefault: s.isDefault, isKnown: s.codec != "none"})
}

// listOneByOne lists a file that has a track without a size or a sample rate, such as a broadcast's
// empty track. ffmpeg refuses any output that includes such a track.
func (r *Recording) listOneByOne(ctx context.Context) error {
	const allUsable = "0:u"
	usable, _, err := r.list(ctx, allUsable)
	if err != nil {
		return err
	}
	ofKind := func(kind string) (tracks []Track) {
		for i := range mostProbed {
			streams, _, err := r.list(ctx, allUsable, Track{Index: i, kind: kind}.specifier()+"?")
			switch {
			case err != nil:
				tracks = append(tracks, Track{Index: i, kind: kind})
			case len(streams) > len(usable):
				tracks = appendTrack(tracks, kind, streams[len(usable)])
			default:
				return tracks
			}
		}
		return tracks
	}
	r.Pictures = ofKind(kindPictures)
	r.Sounds = ofKind(kindSound)
	r.Unaccounted = true
	r.Extras.Subtitles = slices.ContainsFunc(usable, func(s stream) bool { return s.mediaType == "subtitle" })
	return ctx.Err()
}
