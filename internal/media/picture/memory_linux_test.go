//go:build !race

// The race detector multiplies the memory that this test limits.

package picture_test

import (
	"image"
	"os"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// emptySquare returns a progressive grey JPEG of 7,168 by 7,168 pixels, or 51 million. It gets brighter
// once: in its first row, or halfway down, which makes the upper half a border.
func emptySquare(bordered bool) string {
	const blocks = 896 * 896
	header, _, _ := strings.Cut(progressive(1), "\xff\xda")
	header = strings.Replace(header, "\x00\x08\x00\x10", "\x1c\x00\x1c\x00", 1)
	means := make([]byte, blocks/8+1) // a zero bit repeats the previous block
	brighterFrom := 1
	if bordered {
		brighterFrom = len(means) / 2
	}
	means[brighterFrom] = 0xa0
	return header + "\xff\xda\x00\x08\x01\x01\x00\x00\x00\x00" + string(means) + "\xff\xd9"
}

func TestALargePhotoNeedsOnlyTheMemoryForItsReducedSize(t *testing.T) {
	for _, bordered := range []bool{false, true} {
		t.Run("bordered="+strconv.FormatBool(bordered), func(t *testing.T) {
			limitMemory(t, 400<<20)
			got, err := read(t, emptySquare(bordered))
			if err != nil {
				t.Fatalf("ReadReduced with 400 MiB to spare: %v, want the picture", err)
			}
			if want := image.Pt(896, 896); got.Rect.Max != want {
				t.Errorf("ReadReduced gives the size %v, want %v", got.Rect.Max, want)
			}
		})
	}
}

// limitMemory lets the process grow by only so many bytes until the test ends.
func limitMemory(t *testing.T, spare uint64) {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	kilobytes, _ := strconv.ParseUint(string(regexp.MustCompile(`VmData:\s*(\d+)`).FindSubmatch(status)[1]), 10, 64)
	var former syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_DATA, &former); err != nil {
		t.Fatal(err)
	}
	limited := syscall.Rlimit{Cur: kilobytes<<10 + spare, Max: former.Max}
	if err := syscall.Setrlimit(syscall.RLIMIT_DATA, &limited); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { syscall.Setrlimit(syscall.RLIMIT_DATA, &former) })
}
