package media_test

import (
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"mirnode/internal/media"
)

// declaredPNG writes a PNG that declares a square of pixels of 8 bytes each, and holds none of them.
func declaredPNG(t *testing.T, side uint32, padding int) string {
	size := string(binary.BigEndian.AppendUint32(nil, side))
	file := []byte("\x89PNG\r\n\x1a\n")
	for _, chunk := range []string{
		"IHDR" + size + size + "\x10\x06\x00\x00\x00",
		"IDAT\x78\x9c\x63\x60\x00\x00\x00\x02\x00\x01" + strings.Repeat("\x00", padding),
		"IEND",
	} {
		file = binary.BigEndian.AppendUint32(file, uint32(len(chunk)-4))
		file = binary.BigEndian.AppendUint32(append(file, chunk...), crc32.ChecksumIEEE([]byte(chunk)))
	}
	path := filepath.Join(t.TempDir(), "declared.png")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestAHeaderAloneTakesNoMemory(t *testing.T) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := media.Code(t.Context(), declaredPNG(t, 11_300, 0), "image/png")
	runtime.ReadMemStats(&after)
	if err == nil || !strings.Contains(err.Error(), "11300 by 11300 pixels, but the file is far too short") {
		t.Errorf("got %v", err)
	}
	if taken := after.TotalAlloc - before.TotalAlloc; taken > 1<<20 {
		t.Errorf("it allocated %d bytes", taken)
	}
}

func TestAPictureBeyondTheMemoryLimitIsRefused(t *testing.T) {
	path := declaredPNG(t, 6000, 100_000)
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	kilobytes, _ := strconv.ParseUint(string(regexp.MustCompile(`VmSize:\s*(\d+)`).FindSubmatch(status)[1]), 10, 64)
	var former syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_AS, &former); err != nil {
		t.Fatal(err)
	}
	limited := syscall.Rlimit{Cur: kilobytes<<10 + 300<<20, Max: former.Max}
	if err := syscall.Setrlimit(syscall.RLIMIT_AS, &limited); err != nil {
		t.Fatal(err)
	}
	defer syscall.Setrlimit(syscall.RLIMIT_AS, &former)

	_, err = media.Code(t.Context(), path, "image/png")
	if err == nil || !strings.Contains(err.Error(), "more than this process is allowed to use") {
		t.Errorf("got %v", err)
	}
}
