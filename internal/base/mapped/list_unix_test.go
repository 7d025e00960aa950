//go:build unix

package mapped_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"mirnode/internal/base/mapped"
)

func heap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// limitFiles makes a write fail beyond a size, as on a full disk, and returns the function that ends that.
func limitFiles(t *testing.T) (lift func()) {
	var before syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_FSIZE, &before); err != nil {
		t.Fatal(err)
	}
	set := func(limit syscall.Rlimit) {
		if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &limit); err != nil {
			t.Fatal(err)
		}
	}
	set(syscall.Rlimit{Cur: 500_001, Max: before.Max}) // in the middle of a block and of an element
	return func() { set(before) }
}

func removeFolder(t *testing.T, path string) (restore func()) {
	if err := os.Remove(path); err != nil { // it is empty, because the files have no names
		t.Fatal(err)
	}
	return func() {
		if err := os.Mkdir(path, 0o700); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAListLosesNothingWhileItsFilesCannotBeWritten(t *testing.T) {
	for name, fail := range map[string]func(t *testing.T, folder string) (repair func()){
		"the disk is full":   func(t *testing.T, _ string) func() { return limitFiles(t) },
		"the folder is gone": removeFolder,
	} {
		t.Run(name, func(t *testing.T) {
			var log bytes.Buffer
			folder := &mapped.Folder{Path: t.TempDir(), Logger: slog.New(slog.NewTextHandler(&log, nil))}
			var list mapped.List[int64]
			defer list.Clear()
			grow := func(count int) {
				for range count {
					list.Append(folder, int64(list.Len()))
				}
			}
			grow(140_000)
			repair := fail(t, folder.Path)
			grow(300_000)
			repair()
			before := heap()
			grow(1_000_000)
			if taken := heap() - before; taken > 2<<20 {
				t.Errorf("after the repair, 8 MB of elements take %d bytes of the heap, want at most 2 MB", taken)
			}
			for i := range list.Len() {
				if got := list.At(i); got != int64(i) {
					t.Fatalf("At(%d) = %d, want %[1]d", i, got)
				}
			}
			if strings.Count(log.String(), "cannot be kept on disk") != 1 {
				t.Errorf("the log has %q, want one warning", &log)
			}
		})
	}
}

func TestAnArrayIsInMemoryIfTheDiskIsFull(t *testing.T) {
	defer limitFiles(t)()
	array, free := mapped.Make[int64](&mapped.Folder{Path: t.TempDir(), Logger: slog.New(slog.DiscardHandler)}, 1<<20)
	defer free()
	array[len(array)-1] = 1 // a mapping without room on the disk would end the process here
}

func TestAListHasOneOpenFileAndClearFreesAll(t *testing.T) {
	folder := &mapped.Folder{Path: t.TempDir(), Logger: slog.Default()}
	count := func() (open, mappings int) {
		maps, err := os.ReadFile("/proc/self/maps")
		if err != nil {
			t.Skip("the system does not show a process's mappings")
		}
		descriptors, _ := filepath.Glob("/proc/self/fd/*")
		for _, descriptor := range descriptors {
			if target, _ := os.Readlink(descriptor); strings.Contains(target, folder.Path) {
				open++
			}
		}
		return open, strings.Count(string(maps), folder.Path)
	}
	var list mapped.List[int64]
	for range 300_000 {
		list.Append(folder, 1)
	}
	if open, mappings := count(); open != 1 || mappings != 3 {
		t.Errorf("a list of three blocks has %d open files and %d mappings, want 1 and 3", open, mappings)
	}
	list.Clear()
	if open, mappings := count(); open != 0 || mappings != 0 {
		t.Errorf("after Clear there are %d open files and %d mappings, want none", open, mappings)
	}
}
