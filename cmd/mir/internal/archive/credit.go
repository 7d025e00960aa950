package archive

import (
	"image"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/bep/imagemeta"

	"mirnode/internal/format/website"
)

// creditTags name who made or owns a picture, in IPTC, EXIF and XMP, in lower case.
var creditTags = []string{"credit", "by-line", "copyrightnotice", "artist", "copyright", "creator", "rights"}

var metadataFormats = map[string]imagemeta.ImageFormat{
	"image/jpeg": imagemeta.JPEG, "image/png": imagemeta.PNG, "image/tiff": imagemeta.TIFF,
	"image/webp": imagemeta.WebP, "image/heic": imagemeta.HEIF, "image/heif": imagemeta.HEIF,
	"image/avif": imagemeta.AVIF,
}

// readCredits returns the credits in a picture's metadata. It ignores damaged metadata, as viewers do.
func readCredits(path, mediaType string) (credits []string) {
	format, known := metadataFormats[mediaType]
	if !known {
		return nil
	}
	picture, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer picture.Close() //nolint:errcheck // it was only read
	_, _ = imagemeta.Decode(imagemeta.Options{
		R: picture, ImageFormat: format, Sources: imagemeta.EXIF | imagemeta.IPTC | imagemeta.XMP,
		ShouldHandleTag: func(tag imagemeta.TagInfo) bool { return slices.Contains(creditTags, strings.ToLower(tag.Tag)) },
		HandleTag: func(tag imagemeta.TagInfo) error {
			texts, _ := tag.Value.([]string)
			if text, single := tag.Value.(string); single {
				texts = []string{text}
			}
			for _, text := range texts {
				if text = strings.TrimSpace(ungarbled(text)); text != "" && !slices.Contains(credits, text) {
					credits = append(credits, text)
				}
			}
			return nil
		},
	})
	return credits
}

// isIcon reports whether a picture is as small as an icon, or as thin as a spacer.
func isIcon(path string) bool {
	const thinPixels = 8
	picture, err := os.Open(path)
	if err != nil {
		return false
	}
	defer picture.Close() //nolint:errcheck // it was only read
	size, _, err := image.DecodeConfig(picture)
	return err == nil && (max(size.Width, size.Height) <= website.IconPixels || min(size.Width, size.Height) <= thinPixels)
}

// ungarbled repairs UTF-8 that has been read as Latin-1, as happens to IPTC data that does not declare its
// encoding. Real Latin-1 text beyond ASCII is hardly ever valid UTF-8, so it stays as it is.
func ungarbled(text string) string {
	var original []byte
	for _, r := range text {
		if r > unicode.MaxLatin1 {
			return text
		}
		original = append(original, byte(r&0xff))
	}
	if !utf8.Valid(original) {
		return text
	}
	return string(original)
}
