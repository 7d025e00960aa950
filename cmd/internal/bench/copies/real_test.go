package copies

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/testkit/drawing"
)

func TestRealPicturesAreCountedWithAndWithoutDetailCodes(t *testing.T) {
	t.Parallel()
	dir, photo := t.TempDir(), drawing.Photo(1, 360, 240)
	for name, content := range map[string]string{
		"photo.jpg": photo.JPEG(90), "square.jpg": photo.Cropped(60, 0, 240, 240).JPEG(80),
		"other.jpg": drawing.Photo(2, 360, 240).JPEG(90), "broken.jpg": "no picture",
		"pairs.txt": "# a comment\nphoto.jpg square.jpg crop\nphoto.jpg other.jpg mislabelled\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for options, wants := range map[Options][]string{
		{Pairs: filepath.Join(dir, "pairs.txt")}: {
			"| all | with | 2 | 1 | 1 | 0 | 0 | 0 | 1 |", "| crop | without | 1 | 0 |", "other.jpg does not lead to photo.jpg",
		},
		{Speed: true}:    {"| photo.jpg | 0.1 | ", "broken.jpg: its format is not JPEG"},
		{Distinct: true}: {"| wrong | with | 2 | 2 | 2 | 0 | 0 | 1 | 1 |", "Each of 3 pictures", "broken.jpg"},
	} {
		var table strings.Builder
		err := Measure(t.Context(), &table, dir, options)
		for _, want := range wants {
			if err != nil || !strings.Contains(table.String(), want) {
				t.Errorf("Measure(%+v) = %v, and wrote\n%s\nwant %q", options, err, &table, want)
			}
		}
	}
}
