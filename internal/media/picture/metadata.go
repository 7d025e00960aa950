package picture

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/bep/imagemeta"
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
	// holdsJPEG is set for a TIFF whose strips or tiles are JPEG pictures.
	holdsJPEG bool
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

// bytesAt returns a part of a file, with zeros for whatever cannot be read.
func bytesAt(file io.ReaderAt, at int64, size int) []byte {
	part := make([]byte, size)
	_, _ = file.ReadAt(part, at) // a decoder reports what is missing
	return part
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
				m.holdsJPEG = value == "7"
				m.unconvertible = m.unconvertible || m.holdsJPEG || value == "6"
			}
			return nil
		},
	})
	m.width, m.height = result.ImageConfig.Width, result.ImageConfig.Height
}

func formatOf(file io.ReaderAt) format {
	switch start := string(bytesAt(file, 0, 32)); {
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
