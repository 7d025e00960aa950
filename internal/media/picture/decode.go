package picture

import (
	"image"
	"image/color"
	_ "image/gif" // the formats that are read
	_ "image/jpeg"
	_ "image/png"
	"io"

	_ "golang.org/x/image/bmp" // as above
	"golang.org/x/image/tiff"

	"mirnode/internal/media/extent"
)

func decode(file io.ReaderAt, m metadata) (Picture, error) {
	if m.planar {
		return Picture{}, tiff.UnsupportedError("each colour is stored separately")
	}
	if m.holdsJPEG {
		picture, err := decodeJPEGInTIFF(file)
		if err != nil {
			return Picture{}, err
		}
		return greyOf(picture, picture.Bounds(), m.orientation), nil
	}
	size, err := decodeConfig(file, m.format)
	if err != nil {
		return Picture{}, err
	}
	content, bytesPerPixel := prepare(file, m.format, size.ColorModel)
	if err := checkSize(file, size.Width, size.Height, bytesPerPixel+greyBytes); err != nil {
		return Picture{}, err
	}
	bounds := image.Rect(0, 0, size.Width, size.Height)
	var picture image.Image
	switch {
	case m.format == webpFormat && extent.Of(file) == extent.FirstFrame:
		picture, err = decodeFirstFrame(file, bounds)
	case m.format == tiffFormat: // image.Decode would have it keep the whole file in memory
		picture, err = tiff.Decode(content)
	default:
		picture, _, err = image.Decode(content)
	}
	if err != nil {
		return Picture{}, err
	}
	return greyOf(picture, bounds, m.orientation), nil
}

func decodeConfig(file io.ReaderAt, f format) (image.Config, error) {
	if f == tiffFormat { // its directory is often at the end, and image.DecodeConfig cannot seek
		return tiff.DecodeConfig(fromStart(file))
	}
	size, _, err := image.DecodeConfig(fromStart(file))
	return size, err
}

// prepare returns what Go's decoder should read of a file, and how much memory it will take.
func prepare(file io.ReaderAt, f format, colours color.Model) (content io.Reader, bytesPerPixel int) {
	switch f {
	case jpegFormat:
		outline := outlineJPEG(file)
		bytesPerPixel = outline.bytesPerPixel()
		if colours == color.RGBAModel || colours == color.CMYKModel {
			bytesPerPixel += 4 // the components are interleaved in a second picture
		}
		return outline.content(file), bytesPerPixel
	case pngFormat:
		return pngContent(file), pngBytesPerPixel(file)
	default:
		if colours == color.RGBA64Model || colours == color.NRGBA64Model {
			return fromStart(file), deepBytes
		}
		return fromStart(file), bufferedBytes
	}
}
