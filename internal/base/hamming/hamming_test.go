package hamming_test

import (
	"bytes"
	"log/slog"
	"math/bits"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/base/hamming"
	"mirnode/internal/base/mapped"
)

// grow adds codes in clusters, so that every search has several results.
func grow(x *hamming.Index, dice *rand.Rand, count int) {
	for range count {
		word := dice.Uint64()
		if x.Len() > 0 && dice.IntN(2) == 0 {
			word = flipped(x.Body(dice.IntN(x.Len()))[0], dice)
		}
		x.Append([4]uint64{word, dice.Uint64()})
	}
	x.Arrange()
}

func flipped(word uint64, dice *rand.Rand) uint64 {
	for _, bit := range dice.Perm(64)[:dice.IntN(hamming.Radius+2)] {
		word ^= 1 << bit
	}
	return word
}

func compareWithScan(t *testing.T, x *hamming.Index, dice *rand.Rand) {
	t.Helper()
	for range 25 {
		word := flipped(x.Body(dice.IntN(x.Len()))[0], dice)
		var got, want []int
		x.Search(word, func(number int) { got = append(got, number) })
		for number := range x.Len() {
			if bits.OnesCount64(word^x.Body(number)[0]) <= hamming.Radius {
				want = append(want, number)
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Fatalf("among %d codes, a search for %x finds %v, and a scan %v", x.Len(), word, got, want)
		}
	}
}

func TestSearchFindsWhatAScanFindsWhileTheIndexGrows(t *testing.T) {
	x, dice := &hamming.Index{Folder: &mapped.Folder{Path: t.TempDir(), Logger: slog.Default()}}, rand.New(rand.NewPCG(1, 0))
	defer x.Clear()
	for _, count := range []int{100, 9_000, 120_000, 5_000, 4_000, 9_000, 100} {
		grow(x, dice, count)
		compareWithScan(t, x, dice)
	}
}

func TestALargeIndexTakesLittleMemoryAndLeavesNoFile(t *testing.T) {
	heap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	folder, before := t.TempDir(), heap()
	x := &hamming.Index{Folder: &mapped.Folder{Path: folder, Logger: slog.Default()}}
	defer x.Clear()
	for i := range uint64(500_000) {
		x.Append([4]uint64{i * 0x9e3779b97f4a7c15})
	}
	x.Arrange()
	if taken := heap() - before; taken > 8<<20 && runtime.GOOS != "windows" {
		t.Errorf("an index of 32 MB takes %d bytes of the heap, want at most 8 MB", taken)
	}
	if files, err := os.ReadDir(folder); err != nil || len(files) > 0 {
		t.Errorf("the folder has the files %v, want none: %v", files, err)
	}
}

func TestTheIndexWorksWithoutItsFolder(t *testing.T) {
	var log bytes.Buffer
	gone := &mapped.Folder{Path: filepath.Join(t.TempDir(), "gone"), Logger: slog.New(slog.NewTextHandler(&log, nil))}
	x, dice := &hamming.Index{Folder: gone}, rand.New(rand.NewPCG(2, 0))
	grow(x, dice, 9_000)
	grow(x, dice, 9_000)
	compareWithScan(t, x, dice)
	if strings.Count(log.String(), "cannot be kept on disk") != 1 {
		t.Errorf("the log has %q, want one warning", &log)
	}
}
