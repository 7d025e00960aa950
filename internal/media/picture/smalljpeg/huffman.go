package smalljpeg

import (
	"bytes"
	"encoding/binary"
)

const (
	// shortBits is the length up to which a Huffman code is found with one look-up.
	shortBits = 10
	// padding follows a stream's data. It is longer than any block, so a decoder need only check for
	// the end after each block.
	padding = 512
)

// symbol is the meaning of a Huffman code: so many coefficients are zero, and the next one follows
// in so many bits.
type symbol struct {
	length byte // of the code, in bits
	zeros  byte
	size   byte
	total  byte // length + size
}

// huffman is a table of codes. Its zero value has none.
type huffman struct {
	short [1 << shortBits]symbol // by the stream's next bits; zero for a longer code
	// A code of n bits is below ends[n], and its meaning is symbols[code+offsets[n]].
	ends, offsets [17]int
	symbols       [256]symbol
	// missed is set once the stream has had a code that is not in the table.
	missed bool
}

func (d *decoder) readHuffmanTables(segment []byte) error {
	for len(segment) > 0 {
		class, id := segment[0]>>4, segment[0]&15
		if class > 1 || id > 3 || len(segment) < 17 {
			return errDamaged
		}
		used, err := d.tables[class][id].define(segment[1:17], segment[17:])
		if err != nil {
			return err
		}
		segment = segment[17+used:]
	}
	return nil
}

// define builds the table from the number of codes of each length, and returns how many values it used.
func (h *huffman) define(counts, values []byte) (used int, _ error) {
	*h = huffman{}
	code := 0
	for length := byte(1); length <= 16; length++ {
		count := int(counts[length-1])
		if code+count > 1<<length || used+count > min(len(values), len(h.symbols)) {
			return 0, errDamaged
		}
		h.offsets[length] = used - code
		for _, value := range values[used : used+count] {
			s := symbol{length: length, zeros: value >> 4, size: value & 15, total: length + value&15}
			h.symbols[used] = s
			if length <= shortBits {
				for i := range 1 << (shortBits - length) {
					h.short[code<<(shortBits-length)+i] = s
				}
			}
			used++
			code++
		}
		h.ends[length] = code
		code *= 2
	}
	return used, nil
}

// find returns the meaning of the code in the highest bits of a window. An unknown code ends the block.
func (h *huffman) find(window uint64) symbol {
	if s := h.short[window>>(64-shortBits)]; s.length != 0 {
		return s
	}
	for length := shortBits + 1; length <= 16; length++ {
		if code := int(window >> (64 - length)); code < h.ends[length] {
			return h.symbols[code+h.offsets[length]]
		}
	}
	h.missed = true
	return symbol{}
}

// value returns the number that follows the symbol's code in a window. If its first bit is zero, it
// is negative (T.81, figure F.12).
func (s symbol) value(window uint64) int16 {
	window <<= s.length & 63
	negative := int64(^window) >> 63
	return int16(int64(window>>(64-s.size)) + negative&(1-1<<(s.size&63)))
}

// stream reads the bits between two markers.
type stream struct {
	data []byte // with padding
	at   int    // in bits
}

// peek returns a window whose highest 57 bits are the next ones.
func (s *stream) peek() uint64 { return binary.BigEndian.Uint64(s.data[s.at>>3:]) << (s.at & 7) }

func (s *stream) take(bits byte) int {
	value := s.peek() >> (64 - bits)
	s.at += int(bits)
	return int(value)
}

func (s *stream) overrun() bool { return s.at>>3 > len(s.data)-padding }

// nextInterval reads up to the next marker, and drops the zero that follows each 0xff in the data.
// The stream is valid until the next call.
func (d *decoder) nextInterval() stream {
	if d.unstuffed == nil {
		d.unstuffed = make([]byte, 0, len(d.rest)+padding)
	}
	data := d.unstuffed
	for {
		end := bytes.IndexByte(d.rest, 0xff)
		if end < 0 {
			end = len(d.rest)
		}
		data = append(data, d.rest[:end]...)
		d.rest = d.rest[end:]
		if len(d.rest) < 2 || d.rest[1] != 0 {
			return stream{data: data[:len(data)+padding]}
		}
		data = append(data, 0xff)
		d.rest = d.rest[2:]
	}
}
