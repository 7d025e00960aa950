package picture

import (
	"context"
	"io"
	"os"

	"golang.org/x/sync/semaphore"
)

// roomPixels bounds the pixels of the pictures that share a [Room].
const roomPixels = MaxPixels / 2

// Room bounds the memory of pictures that are read at the same time. It admits 64 million pixels, or
// fewer if this process has a memory limit. A larger picture, or one of unknown size, is read alone.
type Room struct {
	pixels int64
	taken  *semaphore.Weighted
}

// NewRoom returns an empty room.
func NewRoom() *Room {
	const bytesPerPixel = 2 * (deepBytes + greyBytes) // the garbage of earlier pictures takes as much again
	pixels := int64(roomPixels)
	for pixels > 1 && !mayAllocate(pixels*bytesPerPixel+heapStep) {
		pixels /= 2
	}
	return &Room{pixels: pixels, taken: semaphore.NewWeighted(pixels)}
}

// Enter waits until there is room for the picture in a regular file. Call leave after reading the
// picture. The only error is that of the context.
func (r *Room) Enter(ctx context.Context, path string) (leave func(), _ error) {
	pixels := declaredPixels(path)
	if pixels <= 0 || pixels > r.pixels {
		pixels = r.pixels
	}
	if err := r.taken.Acquire(ctx, pixels); err != nil {
		return nil, err
	}
	return func() { r.taken.Release(pixels) }, nil
}

// declaredPixels returns the number of pixels that a file's header declares, or 0 if it cannot be read.
func declaredPixels(path string) int64 {
	file, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer file.Close() //nolint:errcheck // it was only read
	info, err := file.Stat()
	if err != nil {
		return 0
	}
	m := readMetadata(io.NewSectionReader(file, 0, info.Size()))
	if size, err := decodeConfig(file, m.format); err == nil {
		return int64(size.Width) * int64(size.Height)
	}
	return int64(m.width) * int64(m.height)
}
