package traces

import (
	"archive/tar"
	"errors"
	"io"
	"os"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// InBackup returns the names of the files in an unencrypted backup for which [In] reports true. It only unpacks them,
// because a restore would write to them.
func InBackup(t testing.TB, path, text string) (names []string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("unpacking %s: %v", path, err)
		}
	}
	file, err := os.Open(path)
	must(err)
	defer file.Close() //nolint:errcheck // it is only read
	plain, err := zstd.NewReader(file)
	must(err)
	defer plain.Close()
	for archive := tar.NewReader(plain); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return names
		}
		must(err)
		data, err := io.ReadAll(archive)
		must(err)
		if In(data, text) {
			names = append(names, header.Name)
		}
	}
}
