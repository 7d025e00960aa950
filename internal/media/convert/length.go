package convert

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Whether a track was read in full is judged by how much of it was decoded. ffmpeg's exit code and its
// messages differ between versions, and also report damage that a player passes over.

// selfDescribed lists the containers that state their length at their start. That of any other is
// estimated from the bytes that are there, so it says nothing about what is missing.
var selfDescribed = []string{"mov", "matroska", "avi", "flv", "asf", "mxf"}

// packets says how far the tracks of a file reach without being decoded, in seconds.
type packets struct {
	first, last map[Track]float64 // when each track's first and last packets begin
	end         float64           // of the longest track
}

// readPackets goes through the file once, and returns the same result from then on. If it cannot read all
// of the file, the result describes the part before that.
func (r *Recording) readPackets(ctx context.Context) *packets {
	if r.packets != nil {
		return r.packets
	}
	tracks := slices.DeleteFunc(slices.Concat(r.Pictures, r.Sounds), func(t Track) bool { return !t.isKnown })
	var output []string
	for _, t := range tracks {
		output = append(output, "-map", t.specifier())
	}
	output = append(output, "-map", "0:s?", "-c", "copy", "-copyinkf", "-f", "framecrc", "-")
	p := &packets{first: map[Track]float64{}, last: map[Track]float64{}}
	_ = r.read(ctx, nil, output, packetLines(func(n int, start, length float64) {
		p.end = max(p.end, start+length)
		if n >= len(tracks) { // subtitles count only for the length of the file
			return
		}
		track := tracks[n]
		if _, seen := p.first[track]; !seen {
			p.first[track] = start
		}
		p.last[track] = max(p.last[track], start)
	}), "")
	r.packets = p
	return p
}

// packetLines reads ffmpeg's format framecrc. It passes on the number of each packet's output, its start
// and its length in seconds, and leaves out the packets that no player shows.
func packetLines(take func(output int, start, length float64)) *lines {
	const discarded = 4
	units := map[int]float64{}
	return &lines{take: func(line string) {
		var output int
		var numerator, denominator float64
		if strings.HasPrefix(line, "#") {
			if _, err := fmt.Sscanf(line, "#tb %d: %f/%f", &output, &numerator, &denominator); err == nil {
				units[output] = numerator / denominator
			}
			return
		}
		fields := strings.Split(line, ",") // the output, two times, the length, the size, a checksum, flags
		if len(fields) < 6 {
			return
		}
		if len(fields) > 6 {
			if flags, _ := strconv.ParseUint(strings.TrimPrefix(fields[6], " F="), 0, 32); flags&discarded != 0 {
				return
			}
		}
		output = int(number(fields[0]))
		take(output, max(number(fields[1]), number(fields[2]))*units[output], number(fields[3])*units[output])
	}}
}

// LastsBeyond reports whether the recording is longer than so many seconds. It decodes nothing.
func (r *Recording) LastsBeyond(ctx context.Context, seconds int) bool {
	if r.err != nil || (r.stated > 0 && r.stated <= float64(seconds)) {
		return false
	}
	for _, last := range r.readPackets(ctx).last {
		if last > float64(seconds) {
			return true
		}
	}
	return false
}

// reaches reports whether a time in seconds is near an end, or after it.
func reaches(seconds, end float64) bool {
	const leastSlack, mostSlack = 0.25, 1
	return seconds >= end-min(max(end/20, leastSlack), mostSlack)
}

// reachesStatedEnd reports whether decoding has come to where the container says that it ends. Most files
// need no other check.
func (r *Recording) reachesStatedEnd(seconds float64) bool {
	return r.stated > 0 && reaches(seconds, r.stated)
}

// hasAllPictures reports whether the pictures that were decoded up to a time are all that the file should
// have. They may end before the file does, if another track goes on.
func (r *Recording) hasAllPictures(ctx context.Context, seconds float64) bool {
	if r.reachesStatedEnd(seconds) {
		return true
	}
	p := r.readPackets(ctx)
	if slices.Contains(selfDescribed, r.format) && !r.outlasted && !reaches(p.end, r.stated) {
		return false
	}
	if r.chosen != nil {
		return reaches(seconds, p.last[*r.chosen])
	}
	return slices.ContainsFunc(r.Pictures, func(t Track) bool { return t.isKnown && reaches(seconds, p.last[t]) })
}

// hasAllSound reports whether so many decoded seconds are all that the file has of a track. A sound file
// that is cut off passes, and is compared as the excerpt that it is.
func (r *Recording) hasAllSound(ctx context.Context, t Track, seconds float64) bool {
	if r.reachesStatedEnd(seconds) {
		return true
	}
	p := r.readPackets(ctx)
	return reaches(seconds, p.last[t]-p.first[t])
}
