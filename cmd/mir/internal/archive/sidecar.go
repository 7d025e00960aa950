package archive

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/internal/base/textfile"
	"mirnode/internal/format/website"
)

// maxSidecarBytes is how much of a sidecar is read.
const maxSidecarBytes = 16 << 20

// pictureTypes has the endings of pictures and videos, with the type under which their metadata can
// be read.
var pictureTypes = map[string]string{
	".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".png": "image/png", ".webp": "image/webp", ".avif": "image/avif",
	".heic": "image/heic", ".heif": "image/heif", ".tif": "image/tiff", ".tiff": "image/tiff", ".dng": "image/tiff",
	".cr2": "image/tiff", ".nef": "image/tiff", ".arw": "image/tiff", ".cr3": "", ".raf": "", ".orf": "", ".rw2": "",
	".gif": "", ".psd": "", ".jxl": "", ".mp4": "", ".m4v": "", ".mov": "", ".webm": "",
}

func extensionOf(name string) string { return strings.ToLower(filepath.Ext(name)) }

// familyOf returns what the names of a picture's sizes, formats and sidecars have in common, such
// as "a" for a.jpg, a-300x200.webp, a.xmp and a.jpg.xmp. It is "" for any other kind of file.
func familyOf(name string) string {
	name, isSidecar := strings.CutSuffix(strings.ToLower(name), ".xmp")
	if _, isPicture := pictureTypes[extensionOf(name)]; isPicture {
		name = strings.TrimSuffix(name, extensionOf(name))
	} else if !isSidecar {
		return ""
	}
	return website.WithoutSize(name)
}

// neighbours finds the credits that the other files in a folder give to a picture. It also reads
// those that the patterns leave out.
type neighbours struct {
	cache *cache // nil for named files
	// folders has the names in each family, for the folder of the latest file and those above it.
	folders map[string]map[string][]string
}

// pictureOf returns the picture of the file at a path. An error means that a sidecar cannot be
// read.
func (n *neighbours) pictureOf(path string) (*picture, error) {
	folder, own := filepath.Split(path)
	var found []string
	for _, name := range n.familiesIn(folder)[familyOf(own)] {
		switch {
		case extensionOf(name) == ".xmp":
			texts, err := readSidecar(folder + name)
			if err != nil {
				return nil, err
			}
			found = append(found, texts...)
		case name != own:
			found = append(found, n.creditsOf(folder+name)...)
		}
	}
	p := newPicture()
	if extensionOf(own) == ".xmp" { // it is left out with its picture, but is not itself published work
		p.add(credits{captions: found})
	} else {
		p.add(credits{fields: found})
	}
	return p, nil
}

func (n *neighbours) familiesIn(folder string) map[string][]string {
	if families, known := n.folders[folder]; known {
		return families
	}
	for other := range n.folders {
		if !strings.HasPrefix(folder, other) {
			delete(n.folders, other)
		}
	}
	families := map[string][]string{}
	entries, _ := os.ReadDir(folder) // the walk reports a folder that cannot be read
	for _, e := range entries {
		if family := familyOf(e.Name()); family != "" && e.Type().IsRegular() {
			families[family] = append(families[family], e.Name())
		}
	}
	n.folders[folder] = families
	return families
}

func (n *neighbours) creditsOf(path string) []string {
	var cached entry
	if n.cache != nil {
		cached = n.cache.get(path)
	}
	if stamp, err := StampOf(path); err == nil && cached.Facts != nil && cached.Stamp == stamp {
		return cached.Facts.Credits
	}
	return readCredits(path, pictureTypes[extensionOf(path)])
}

// readSidecar returns the credits in an XMP file, up to the place where it may be damaged.
func readSidecar(path string) (found []string, _ error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	content, err := io.ReadAll(io.LimitReader(file, maxSidecarBytes))
	if textfile.IsUnmarkedUTF16(content) { // its credits would be missed
		return nil, fmt.Errorf("%s: %w", path, textfile.ErrNotText)
	}
	decoder := xml.NewDecoder(bytes.NewReader(bytes.ToValidUTF8(textfile.Decode(content), []byte("\uFFFD"))))
	decoder.Strict = false
	decoder.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil }
	isCredit := func(name xml.Name) bool { return slices.Contains(creditTags, strings.ToLower(name.Local)) }
	inCredit := false
	for {
		token, _ := decoder.Token()
		switch token := token.(type) {
		case nil:
			return slices.DeleteFunc(found, func(text string) bool { return text == "" }), err
		case xml.StartElement:
			inCredit = inCredit || isCredit(token.Name)
			for _, a := range token.Attr {
				if isCredit(a.Name) {
					found = append(found, strings.TrimSpace(a.Value))
				}
			}
		case xml.EndElement:
			inCredit = inCredit && !isCredit(token.Name)
		case xml.CharData:
			if inCredit {
				found = append(found, strings.TrimSpace(string(token)))
			}
		}
	}
}
