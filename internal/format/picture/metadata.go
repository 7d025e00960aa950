package picture

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/bep/imagemeta"
	"golang.org/x/image/riff"
)

// format is a picture format, by the name that people know.
type format string

// The formats that need more than Go's decoders do. Any other file has the format "".
const (
	jpegFormat format = "JPEG"
	pngFormat  format = "PNG"
	tiffFormat format = "TIFF"
	webpFormat format = "WebP"
	heicFormat format = "HEIC"
	avifFormat format = "AVIF"
)

// metadata is what a file says about its picture.
type metadata struct {
	format      format
	orientation orientation
	// planar is set for a TIFF that stores each colour separately. Go's decoder does not notice
	// that, and returns a wrong picture.
	planar bool
	// unconvertible is set for a TIFF with tiles or JPEG compression. ffmpeg turns those into blank
	// pictures, and reports no error.
	unconvertible bool
	// width and height are in pixels. They are read only for the formats that other programs convert.
	width, height int
}

// orientation says how a picture is stored: what is flipped, and whether its rows are columns.
type orientation struct{ flipX, flipY, turn bool }

var exifOrientations = map[string]orientation{
	"2": {true, false, false}, "3": {true, true, false}, "4": {false, true, false},
	"5": {false, false, true}, "6": {false, true, true}, "7": {true, true, true}, "8": {true, false, true},
}

func fromStart(file io.ReaderAt) *io.SectionReader {
	return io.NewSectionReader(file, 0, math.MaxInt64)
}

// readMetadata ignores damaged metadata, as viewers do.
func readMetadata(file *io.SectionReader) metadata {
	m := metadata{format: formatOf(file)}
	switch m.format {
	case jpegFormat:
		m.read(file, imagemeta.JPEG, imagemeta.EXIF|imagemeta.CONFIG)
	case pngFormat:
		m.read(file, imagemeta.PNG, imagemeta.EXIF)
	case tiffFormat:
		m.read(file, imagemeta.TIFF, imagemeta.EXIF|imagemeta.CONFIG)
	case webpFormat:
		m.read(bytes.NewReader(webpEXIF(file)), imagemeta.TIFF, imagemeta.EXIF)
	case heicFormat, avifFormat: // the container says how they are turned, and their EXIF does not count
		m.read(file, imagemeta.HEIF, imagemeta.CONFIG)
	}
	return m
}

func (m *metadata) read(r io.ReadSeeker, as imagemeta.ImageFormat, sources imagemeta.Source) {
	tags := []string{"Orientation"}
	if m.format == tiffFormat {
		tags = append(tags, "PlanarConfiguration", "TileWidth", "Compression")
	}
	result, _ := imagemeta.Decode(imagemeta.Options{
		R: r, ImageFormat: as, Sources: sources,
		ShouldHandleTag: func(tag imagemeta.TagInfo) bool {
			return tag.Namespace == "IFD0" && slices.Contains(tags, tag.Tag)
		},
		HandleTag: func(tag imagemeta.TagInfo) error {
			switch value := fmt.Sprint(tag.Value); tag.Tag {
			case "Orientation":
				m.orientation = exifOrientations[value]
			case "PlanarConfiguration":
				m.planar = value == "2"
			case "TileWidth":
				m.unconvertible = true
			case "Compression":
				m.unconvertible = m.unconvertible || value == "6" || value == "7"
			}
			return nil
		},
	})
	m.width, m.height = result.ImageConfig.Width, result.ImageConfig.Height
}

func formatOf(file io.ReaderAt) format {
	var b [32]byte
	_, _ = file.ReadAt(b[:], 0) // a shorter file leaves zeros
	switch start := string(b[:]); {
	case strings.HasPrefix(start, "\xff\xd8"):
		return jpegFormat
	case strings.HasPrefix(start, "\x89PNG"):
		return pngFormat
	case strings.HasPrefix(start, "II*\x00"), strings.HasPrefix(start, "MM\x00*"):
		return tiffFormat
	case strings.HasPrefix(start, "RIFF") && start[8:12] == "WEBP":
		return webpFormat
	case start[4:8] != "ftyp":
		return ""
	case strings.Contains(start, "avif"), strings.Contains(start, "avis"):
		return avifFormat
	case strings.Contains(start, "hei"), strings.Contains(start, "mif1"), strings.Contains(start, "msf1"):
		return heicFormat
	}
	return ""
}

// webpEXIF returns the EXIF data of a WebP file, or nil. Many programs put the prefix there that it
// has in a JPEG file.
func webpEXIF(file io.ReaderAt) []byte {
	const maxBytes = 1 << 20
	_, chunks, err := riff.NewReader(fromStart(file))
	if err != nil {
		return nil
	}
	for {
		id, _, chunk, err := chunks.Next()
		if err != nil {
			return nil
		}
		if string(id[:]) == "EXIF" {
			data, _ := io.ReadAll(io.LimitReader(chunk, maxBytes)) // the orientation is near the start
			return bytes.TrimPrefix(data, []byte("Exif\x00\x00"))
		}
	}
}
