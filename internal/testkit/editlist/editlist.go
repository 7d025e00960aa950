// Package editlist changes which parts of an MP4 file a player shows, for tests.
package editlist

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Span is a stretch of a track, in milliseconds.
type Span struct{ From, To uint32 }

// Showing returns a file whose last track shows only the spans, and still has all its samples. The file
// must be one that ffmpeg has written with its default options.
func Showing(file []byte, spans ...Span) []byte {
	order := binary.BigEndian
	boxAt := func(name string) int { return bytes.LastIndex(file, []byte(name)) - 4 }
	list := boxAt("elst")
	rate := order.Uint32(file[boxAt("mdhd")+20:])
	start := order.Uint32(file[list+20:])

	const normalSpeed = 1 << 16
	var length uint32
	table := order.AppendUint32(nil, uint32(len(spans)))
	for _, span := range spans {
		length += span.To - span.From
		table = order.AppendUint32(table, span.To-span.From)
		table = order.AppendUint32(table, start+span.From*rate/1000)
		table = order.AppendUint32(table, normalSpeed)
	}
	changed := slices.Concat(file[:list+12], table, file[list+int(order.Uint32(file[list:])):])
	for _, name := range []string{"moov", "trak", "edts", "elst"} {
		size := changed[boxAt(name):]
		order.PutUint32(size, order.Uint32(size)+uint32(len(changed)-len(file)))
	}
	order.PutUint32(changed[boxAt("mvhd")+24:], length)
	order.PutUint32(changed[boxAt("tkhd")+28:], length)
	return changed
}
