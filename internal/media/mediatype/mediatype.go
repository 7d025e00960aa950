// Package mediatype tells the media type of a file, in the same way on every machine.
package mediatype

import (
	"bytes"
	"cmp"
	"path/filepath"
	"strings"

	"github.com/gabriel-vasile/mimetype"
)

const (
	// SniffBytes is how many bytes of a file decide its type. It must equal the library's limit,
	// because the library takes fewer bytes for a whole file, and then finds its JSON unfinished.
	SniffBytes = 4096

	unknownMediaType = "application/octet-stream"
	transportStream  = "video/mp2t"
)

// namedMediaTypes refine the type by the extension if the content is only known to be text, a
// container, or unknown. The extension never contradicts the content. The system's table is not
// used, because what is signed must not depend on the machine.
func namedMediaTypes(found string) map[string]string {
	switch found {
	case "text/plain", "text/xml", "application/json":
		return map[string]string{
			".css": "text/css", ".csv": "text/csv", ".html": "text/html", ".htm": "text/html",
			".ics": "text/calendar", ".js": "text/javascript", ".mjs": "text/javascript",
			".json": "application/json", ".jsonl": "application/jsonl", ".md": "text/markdown",
			".ndjson": "application/x-ndjson", ".srt": "application/x-subrip",
			".svg": "image/svg+xml", ".toml": "application/toml", ".tsv": "text/tab-separated-values",
			".vtt": "text/vtt", ".xml": "application/xml",
			".yaml": "application/yaml", ".yml": "application/yaml",
		}
	case "application/zip":
		return map[string]string{
			".docx": "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
			".epub": "application/epub+zip", ".jar": "application/java-archive",
			".odp": "application/vnd.oasis.opendocument.presentation",
			".ods": "application/vnd.oasis.opendocument.spreadsheet", ".odt": "application/vnd.oasis.opendocument.text",
			".pptx": "application/vnd.openxmlformats-officedocument.presentationml.presentation",
			".xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
		}
	case "video/mp4":
		return map[string]string{".m4a": "audio/mp4"}
	case unknownMediaType:
		return map[string]string{".aac": "audio/aac", ".mp3": "audio/mpeg", ".mp2": "audio/mpeg",
			".ac3": "audio/ac3", ".eac3": "audio/eac3",
			".parquet": "application/vnd.apache.parquet", ".ts": transportStream}
	}
	return nil
}

// Of returns the type of a file without parameters, from its first bytes, and from its name
// if these are not specific.
func Of(name string, start []byte) string {
	found, _, _ := strings.Cut(mimetype.Detect(start).String(), ";")
	if found == unknownMediaType || found == "audio/mpeg" { // the library also finds MP3 inside containers
		found = cmp.Or(recordingMediaType(start), found)
	}
	if named, ok := namedMediaTypes(found)[strings.ToLower(filepath.Ext(name))]; ok {
		return named
	}
	return cmp.Or(releasedNames[found], found)
}

// releasedNames keeps the names that mir has published for the types that the library has since renamed.
var releasedNames = map[string]string{
	"application/vnd.rar": "application/x-rar-compressed",
	"image/apng":          "image/vnd.mozilla.apng",
	"video/matroska":      "video/x-matroska",
}

// recordingHeaders has the first bytes of the recordings that the library does not know.
var recordingHeaders = map[string]string{
	"\x06\x0e\x2b\x34\x02\x05\x01\x01\x0d\x01\x02\x01\x01\x02": "application/mxf",

	"caff\x00\x01":         "audio/x-caf",
	"riff\x2e\x91\xcf\x11": "audio/x-w64",
	"RF64":                 "audio/wav",
	"TTA1":                 "audio/x-tta",
	"wvpk":                 "audio/x-wavpack",
}

// recordingMediaType recognises the formats of messengers, recorders and broadcasters that the library does
// not know. It returns "" for other files.
func recordingMediaType(start []byte) string {
	for header, mediaType := range recordingHeaders {
		if bytes.HasPrefix(start, []byte(header)) {
			return mediaType
		}
	}
	if hasPackets(start, 0) || hasPackets(start, 4) { // .MTS and .m2ts put a time before each packet
		return transportStream
	}
	return ""
}

// hasPackets reports whether a file begins with several packets of an MPEG transport stream, each of
// which follows a prefix of so many bytes.
func hasPackets(start []byte, prefix int) bool {
	const syncByte, packetBytes, packets = 0x47, 188, 5
	for i := range packets {
		if at := i*(prefix+packetBytes) + prefix; at >= len(start) || start[at] != syncByte {
			return false
		}
	}
	return true
}
