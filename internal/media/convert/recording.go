package convert

import (
	"context"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// containers are the formats of recordings. Playlists are left out, because they would have ffmpeg open
// other files and addresses.
const containers = "mov,matroska,avi,mpegts,mpeg,flv,ogg,asf,mxf," +
	"mp3,aac,wav,w64,flac,aiff,au,amr,ape,qcp,caf,wv,tta,voc,mpc,mpc8,ac3,eac3"

// These match the lines in which ffmpeg describes its input. They are the same in versions 4.4 to 9. A
// file's tags could imitate such a line, but cannot hide one.
var (
	inputLine    = regexp.MustCompile(`^Input #0, (?P<format>\w+)`)
	durationLine = regexp.MustCompile(`^  Duration: (?P<hours>\d+):(?P<minutes>\d+):(?P<seconds>[\d.]+)` +
		`(?:, start: (?P<start>[\d.]+))?`)
	trackLine = regexp.MustCompile(`^ {2,4}Stream #0:(?P<index>\d+)\S*: (?P<kind>Video|Audio): (?P<codec>\w+)`)
)

// Track is one track of a recording.
type Track struct {
	Index int // among all tracks of the file, from 0

	isDefault bool // a player prefers it
	isKnown   bool // ffmpeg knows its codec, though it may have no decoder for it
}

// Recording is a video or a sound file that ffmpeg reads. The times of its pictures count from the first
// one. The errors of its methods say what the user can do. Only [Recording.Around] may be called
// concurrently.
type Recording struct {
	// Pictures has the tracks of moving pictures, which leaves out a cover. Both lists are in the order of
	// the file, and are empty if it cannot be read.
	Pictures, Sounds []Track

	path   string
	format string  // ffmpeg's first name for the container
	stated float64 // the seconds that the container claims to have; 0 if it does not say
	err    error   // why the file cannot be read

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
	listing := ffmpeg(ctx, []string{"-loglevel", "info", "-hide_banner", "-format_whitelist", containers}, r.path, nil)
	listing.Stderr = &lines{take: r.note}
	// Without an output, ffmpeg describes its input and then fails.
	if _, err := runProgram(listing, "file:"+r.path); r.format == "" {
		r.err = err
	}
	return r
}

// Err returns why the tracks could not be listed, or nil.
func (r *Recording) Err() error { return r.err }

// note takes what one line says about the file.
func (r *Recording) note(line string) {
	if found := inputLine.FindStringSubmatch(line); found != nil && r.format == "" {
		r.format = found[1]
	}
	if found := durationLine.FindStringSubmatch(line); found != nil {
		r.stated = 3600*number(found[1]) + 60*number(found[2]) + number(found[3])
		if slices.Contains(selfDescribed, r.format) { // it may state when it ends, and not how long it lasts
			r.stated = max(0, r.stated-number(found[4]))
		}
	}
	found := trackLine.FindStringSubmatch(line)
	if found == nil || strings.Contains(line, "(attached pic)") {
		return
	}
	track := Track{Index: int(number(found[1])), isDefault: strings.Contains(line, "(default)"), isKnown: found[3] != "none"}
	tracks := &r.Sounds
	if found[2] == "Video" {
		tracks = &r.Pictures
	}
	// A transport stream lists a track once for each programme that has it.
	if !slices.ContainsFunc(*tracks, func(t Track) bool { return t.Index == track.Index }) {
		*tracks = append(*tracks, track)
	}
}

// number returns the value of a decimal text, or 0.
func number(text string) float64 {
	value, _ := strconv.ParseFloat(strings.TrimSpace(text), 64)
	return value
}

func (t Track) specifier() string { return "0:" + strconv.Itoa(t.Index) }

// read runs ffmpeg on the file. The error is ffmpeg's own.
func (r *Recording) read(ctx context.Context, input, outputs []string, stdout io.Writer, dir string) error {
	if r.err != nil {
		return r.err
	}
	return FFmpeg(ctx, slices.Concat(input, []string{"-format_whitelist", containers}), r.path, outputs, stdout, dir)
}
