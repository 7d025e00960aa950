package convert

import (
	"encoding/binary"
	"math"
	"slices"
)

// An edit list tells a player which parts of a track to show. ffmpeg obeys it, and Firefox also plays the
// rest. docs/spec/frames.md has the rule, and api/pages/js/edits.js applies it in a browser.

// mostHiddenSeconds allows for the edit lists of phones and encoders, which drop about a tenth of a second.
const mostHiddenSeconds = 0.5

// tableStart is where the entries of a box begin, after its version, its flags and their number.
const tableStart = 8

// trackBoxes has the contents of a track's boxes by their names.
type trackBoxes map[string][]byte

// edit shows a stretch of a track, in the track's ticks.
type edit struct{ from, to float64 }

// hidesMaterial reports whether the edit list passes over too much. movieHeader is the box "mvhd".
func (t trackBoxes) hidesMaterial(movieHeader []byte) bool {
	if len(t["elst"]) <= tableStart {
		return false
	}
	rate, movieRate := ticksPerSecondOf(t["mdhd"]), ticksPerSecondOf(movieHeader)
	if rate == 0 || movieRate == 0 { // each player makes its own guess
		return true
	}
	first, last, length := t.sampleTimes()
	hidden := 0.0
	reached := first
	for _, e := range t.edits(rate / movieRate) {
		hidden += max(e.from-reached, 0)
		reached = max(reached, e.to)
	}
	if reached <= last { // otherwise the last sample is shown, and only cut short
		hidden += max(last, first+length) - reached
	}
	return hidden > mostHiddenSeconds*rate
}

// edits returns the edits that are not pauses. scale converts the movie's ticks into the track's.
func (t trackBoxes) edits(scale float64) (edits []edit) {
	size := timeBytes(t["elst"])
	entryBytes := 2*size + 4 // a duration, a time and a speed
	for entry := range slices.Chunk(entries(t["elst"], entryBytes), entryBytes) {
		if isPause := entry[size] >= 0x80; !isPause {
			from := unsigned(entry[size : 2*size])
			edits = append(edits, edit{from, from + scale*unsigned(entry[:size])})
		}
	}
	if len(edits) == 1 && edits[0].to == edits[0].from { // a fragmented file does not know its length
		edits[0].to = math.Inf(1)
	}
	return edits
}

// sampleTimes returns when the earliest and the latest sample begin, and the sum of all durations, in ticks.
// Both tables have runs of samples: "stts" with one duration, and "ctts" with one offset from their times.
func (t trackBoxes) sampleTimes() (first, last, length float64) {
	const runBytes = 8
	offsets := entries(t["ctts"], runBytes)
	var offset, withOffset float64
	first = math.Inf(1)
	for run := range slices.Chunk(entries(t["stts"], runBytes), runBytes) {
		duration := unsigned(run[4:])
		for remaining := unsigned(run[:4]); remaining > 0; {
			for withOffset == 0 && len(offsets) > 0 {
				withOffset = unsigned(offsets[:4])
				offset = float64(int32(binary.BigEndian.Uint32(offsets[4:])))
				offsets = offsets[runBytes:]
			}
			if withOffset == 0 {
				offset, withOffset = 0, math.Inf(1)
			}
			count := min(remaining, withOffset)
			first = min(first, length+offset)
			last = max(last, length+offset+(count-1)*duration)
			length += count * duration
			remaining -= count
			withOffset -= count
		}
	}
	return min(first, last), last, length
}

// entries returns the whole entries that a table both announces and has.
func entries(box []byte, size int) []byte {
	if len(box) < tableStart {
		return nil
	}
	present := (len(box) - tableStart) / size
	count := min(unsigned(box[4:tableStart]), float64(present))
	return box[tableStart:][:int(count)*size]
}

// timeBytes returns the size of the times in a box, which depends on its version.
func timeBytes(box []byte) int {
	if len(box) > 0 && box[0] == 1 {
		return 8
	}
	return 4
}

// ticksPerSecondOf reads a box "mvhd" or "mdhd". It returns 0 if the box is too short.
func ticksPerSecondOf(header []byte) float64 {
	at := 4 + 2*timeBytes(header)
	if len(header) < at+4 {
		return 0
	}
	return unsigned(header[at : at+4])
}

func unsigned(bigEndian []byte) (n float64) {
	for _, b := range bigEndian {
		n = 256*n + float64(b)
	}
	return n
}
