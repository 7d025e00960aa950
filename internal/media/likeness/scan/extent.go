package scan

import (
	"context"
	"os"
	"path/filepath"

	"mirnode/internal/media/convert"
	"mirnode/internal/media/extent"
)

// Extent returns how much of the file [File.Picture] shows. The error is that of opening the file.
func (f *File) Extent(ctx context.Context) (extent.Extent, error) {
	if f.mediaType == PDF {
		path, err := filepath.Abs(f.path)
		if err == nil && convert.HasOnePage(ctx, path) {
			return extent.Whole, nil
		}
		return extent.FirstPage, err
	}
	file, err := os.Open(f.path)
	if err != nil {
		return extent.Whole, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	return extent.Of(file), nil
}
