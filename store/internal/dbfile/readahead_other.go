//go:build !linux

package dbfile

// ReadAhead does nothing on this system.
func (f *File) ReadAhead(func() bool) {}
