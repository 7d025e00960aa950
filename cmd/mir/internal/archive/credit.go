package archive

import (
	"os"
	"slices"
	"strings"

	"github.com/bep/imagemeta"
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
				if text = strings.TrimSpace(text); text != "" && !slices.Contains(credits, text) {
					credits = append(credits, text)
				}
			}
			return nil
		},
	})
	return credits
}
