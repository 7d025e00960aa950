package convert

import (
	"encoding/binary"
	"io"
	"os"

	"mirnode/internal/media/extent"
)

const (
	// mostBoxes bounds the boxes that are visited in one file.
	mostBoxes = 1 << 18
	// mostTableBytes bounds the contents that are read of them. Ten hours need less.
	mostTableBytes = 64 << 20
)

// movie is what the boxes of an MP4 or QuickTime file show, and ffmpeg does not. ffmpeg presents any
// track that is named as a list of chapters as data or as a cover, whatever it holds.
type movie struct {
	pictures, sounds, others int  // how many tracks declare each kind
	whole                    bool // the file has media data, and all the bytes that its boxes announce
	extras                   extent.Extras

	file    io.ReaderAt
	visited int
	read    int64        // bytes of contents
	header  []byte       // the box "mvhd"
	track   trackBoxes   // the one that is being visited
	played  []trackBoxes // those with pictures or sound
}

// readMovie reads no media data. It returns the zero value if the file cannot be opened.
func readMovie(path string) movie {
	file, err := os.Open(path)
	if err != nil {
		return movie{}
	}
	defer file.Close() //nolint:errcheck // it was only read
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return movie{}
	}
	m := movie{file: file}
	m.walk("", 0, size)
	m.extras.Hidden = m.visited > mostBoxes || m.read > mostTableBytes
	for _, track := range m.played {
		m.extras.Hidden = m.extras.Hidden || track.hidesMaterial(m.header)
	}
	return m
}

// walk visits the boxes between two offsets. Their parent has a path such as "/moov/trak".
func (m *movie) walk(parent string, at, end int64) {
	const sampleTables = "/moov/trak/mdia/minf/stbl"
	for at+8 <= end {
		m.visited++
		var header [28]byte // long enough for a handler's kind
		if n, _ := m.file.ReadAt(header[:], at); n < 8 || m.visited > mostBoxes {
			m.whole = false
			return
		}
		path := parent + "/" + string(header[4:8])
		size := int64(binary.BigEndian.Uint32(header[:]))
		body := int64(8)
		if size == 1 {
			size = int64(binary.BigEndian.Uint64(header[8:]))
			body = 16
		}
		fits := size >= body && size <= end-at
		if !fits { // it is cut off, or runs to the end of the file, or is a camera's trailer
			size = end - at
		}
		switch path {
		case "/mdat":
			m.whole = fits
		case "/moof", "/\x00\x00\x00\x00": // more data must follow, or a download has yet to fill this part
			m.whole = false
		case "/moov/trak":
			m.walkTrack(at+body, at+size)
		case "/moov", "/moov/trak/edts", "/moov/trak/mdia", "/moov/trak/mdia/minf", sampleTables:
			m.walk(path, at+body, at+size)
		case "/moov/mvhd":
			m.header = m.content(at+body, at+size)
		case "/moov/trak/edts/elst", "/moov/trak/mdia/mdhd", sampleTables + "/stts", sampleTables + "/ctts":
			m.track[string(header[4:8])] = m.content(at+body, at+size)
		case "/moov/trak/mdia/hdlr":
			m.count(string(header[body+8 : body+12]))
		}
		at += size
	}
}

func (m *movie) walkTrack(at, end int64) {
	m.track = trackBoxes{}
	before := m.pictures + m.sounds
	m.walk("/moov/trak", at, end)
	if m.pictures+m.sounds > before {
		m.played = append(m.played, m.track)
	}
}

// content returns the bytes between two offsets that can be read, or nil once too much has been read.
func (m *movie) content(at, end int64) []byte {
	size := max(end-at, 0)
	if m.read += size; m.read > mostTableBytes {
		return nil
	}
	content := make([]byte, size)
	n, _ := m.file.ReadAt(content, at)
	return content[:n]
}

func (m *movie) count(handler string) {
	switch handler {
	case "vide":
		m.pictures++
	case "soun":
		m.sounds++
	case "sbtl", "subt", "subp", "clcp":
		m.extras.Subtitles = true
		m.others++
	default:
		m.others++
	}
}
