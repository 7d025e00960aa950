package picture

import "io"

// Decode returns a JPEG, PNG, WebP, GIF, TIFF or BMP picture at its full size. It runs no other program.
func Decode(file io.ReaderAt) (Picture, error) { return decode(file, readMetadata(fromStart(file))) }
