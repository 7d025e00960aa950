package scan

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
)

// Spool keeps a picture, a PDF or a recording from a pipe in a private temporary file, because decoders
// must be able to read it again. Write the whole input to it, and then call [Spool.Open]. The zero value
// keeps nothing.
type Spool struct {
	name, mediaType string

	path  string   // at which decoders find the input, or ""
	copy  *os.File // nil if there is none
	named bool     // the copy is still in its folder
	err   error    // why the copy has failed
}

// NewSpool prepares for an input, whose name is for messages. It copies nothing if the input is a regular
// file, or if its media type has no codes. The caller must close the spool.
func NewSpool(input io.Reader, name, mediaType string) *Spool {
	s := &Spool{name: name, mediaType: mediaType, path: lastingPath(input)}
	if s.path != "" || (!Has(mediaType) && !IsSound(mediaType)) {
		return s
	}
	if s.copy, s.err = os.CreateTemp("", "mir-pipe-"); s.err != nil {
		return s
	}
	s.path, s.named = s.copy.Name(), true
	// On Linux the copy needs no name, so that even a killed process leaves nothing behind.
	descriptor := fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), s.copy.Fd())
	if isSameFile(descriptor, s.path) && os.Remove(s.path) == nil {
		s.path, s.named = descriptor, false
	}
	return s
}

// lastingPath returns the path at which another process can read an input from its start, or "".
func lastingPath(input io.Reader) string {
	file, ok := input.(*os.File)
	if !ok {
		return ""
	}
	for _, private := range []string{"/dev/stdin", "/dev/fd/", "/proc/self/"} {
		if strings.HasPrefix(file.Name(), private) {
			return ""
		}
	}
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	return file.Name()
}

func isSameFile(a, b string) bool {
	first, _ := os.Stat(a) // a missing file is the same as no other
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}

// Copies reports whether the spool has a temporary file.
func (s *Spool) Copies() bool { return s.copy != nil }

// Write never fails, so that the input still gets its hash. [File.CheckRegular] reports a full disk.
func (s *Spool) Write(p []byte) (int, error) {
	if s.copy == nil {
		return len(p), nil
	}
	if _, s.err = s.copy.Write(p); s.err != nil {
		s.Close()
	}
	return len(p), nil
}

// Open is like the function [Open]. The file can be used until the spool is closed.
func (s *Spool) Open(ctx context.Context) *File {
	f := Open(ctx, s.path, s.mediaType)
	f.name = s.name
	f.spoolErr = s.err
	return f
}

// Close deletes the temporary file. It may be called again.
func (s *Spool) Close() {
	if s.copy == nil {
		return
	}
	_ = s.copy.Close() // its content is no longer needed
	if s.named {
		_ = os.Remove(s.path)
	}
	s.copy, s.path = nil, ""
}
