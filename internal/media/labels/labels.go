// Package labels finds what a picture, a video or a sound says about its own origin: Content
// Credentials (C2PA), and the IPTC digital source type in its XMP. It verifies neither, and anybody can
// add or remove both.
//
// Each container stores them in its own kind of box, but always as the same bytes, and before or after
// the media. So this package searches both ends of a file instead of parsing a dozen containers. It
// leaves documents and archives alone, because a label in them may belong to a picture that they contain.
// api/pages/js/labels.js does the same in a browser, and both pass testdata/vectors.json.
package labels

import (
	"bytes"
	"errors"
	"io"
	"slices"

	"mirnode/internal/base/lazyregexp"
)

// Labels are the unverified claims of a file. The zero value means that it makes none.
type Labels struct {
	// Credentials is "present" if the file has Content Credentials or links to them, and "ai" if they also
	// mention generative AI. That may concern only an ingredient of the file.
	Credentials string `json:"credentials"`
	// Source is what the IPTC label says: "ai", "partly-ai", "software" or "camera". It is "" for any other.
	Source string `json:"source"`
}

// window is how many bytes are searched at each end of a file.
const window = 8 << 20

// manifestStore begins the description of a C2PA manifest store: its JUMBF box type and half of its UUID.
const manifestStore = "jumdc2pa\x00\x11\x00\x10"

var (
	remoteManifest = lazyregexp.New(`dcterms:provenance(?:\s*=\s*["']|>\s*)https?:`)
	sourceType     = lazyregexp.New(`:DigitalSourceType(?:(?:\s+rdf:resource)?\s*=\s*["']|>\s*)` +
		`(?:https?://cv\.iptc\.org/newscodes/digitalsourcetype/)?(?P<term>\w+)`)
	mentionsAI = lazyregexp.New(`/digitalsourcetype/(?:trained|compositeWithTrained)AlgorithmicMedia`)
)

// sources has the terms of https://cv.iptc.org/newscodes/digitalsourcetype/ that tell a reader something.
var sources = map[string]string{
	"trainedAlgorithmicMedia":              "ai",
	"compositeWithTrainedAlgorithmicMedia": "partly-ai",
	"compositeSynthetic":                   "partly-ai",
	"algorithmicMedia":                     "software",
	"digitalCapture":                       "camera",
	"computationalCapture":                 "camera",
}

// Read returns the labels of a file of the given size. It reads at most 16 MiB. The error is the reader's.
func Read(file io.ReaderAt, size int64) (Labels, error) {
	ends := make([]byte, min(size, 2*window))
	head, tail := ends[:min(size, window)], ends[min(size, window):]
	if _, err := file.ReadAt(head, 0); err != nil && !errors.Is(err, io.EOF) {
		return Labels{}, err
	}
	if !isMedia(head) {
		return Labels{}, nil
	}
	if _, err := file.ReadAt(tail, size-int64(len(tail))); err != nil && !errors.Is(err, io.EOF) {
		return Labels{}, err
	}
	var found Labels
	if label := sourceType.FindSubmatch(ends); label != nil {
		found.Source = sources[string(label[1])]
	}
	if bytes.Contains(ends, []byte(manifestStore)) || remoteManifest.Match(ends) {
		found.Credentials = "present"
		if mentionsAI.Match(ends) {
			found.Credentials = "ai"
		}
	}
	return found, nil
}

// isMedia knows JPEG, PNG, GIF, WebP, AVI, WAV, TIFF, MP3, MP4, QuickTime, HEIF, AVIF and JPEG XL.
func isMedia(head []byte) bool {
	has := func(offset int, marks ...string) bool {
		return len(head) >= offset && slices.ContainsFunc(marks, func(mark string) bool {
			return bytes.HasPrefix(head[offset:], []byte(mark))
		})
	}
	return has(0, "\xff\xd8\xff", "GIF8", "RIFF", "II*\x00", "MM\x00*", "ID3") || has(1, "PNG") || has(4, "ftyp", "JXL ")
}
