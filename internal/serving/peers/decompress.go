package peers

import (
	"bytes"
	"fmt"
	"io"
	"sync"

	"github.com/klauspost/compress/zstd"
)

const (
	// compressedFrom is the bound on an answer, in bytes, from which on it is asked for in zstd.
	compressedFrom = 512 << 10
	// maxWindow bounds a decoder's memory (RFC 9659).
	maxWindow = 8 << 20
)

var decoders = sync.Pool{New: func() any {
	d, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow)) // valid options
	return d
}}

// decompress unpacks an answer in zstd. It stops past limit bytes, with a *TooLargeError. If the answer
// breaks off, it returns the whole blocks with the error.
func decompress(packed []byte, limit int64) ([]byte, error) {
	d := decoders.Get().(*zstd.Decoder)
	defer decoders.Put(d)
	const usualRatio = 4
	plain := bytes.NewBuffer(make([]byte, 0, min(usualRatio*int64(len(packed)), limit)))
	err := d.Reset(bytes.NewReader(packed)) // no bytes.Buffer, which it would unpack at once, whatever its size
	if err == nil {
		_, err = plain.ReadFrom(io.LimitReader(d, limit+1))
	}
	switch {
	case int64(plain.Len()) > limit:
		return nil, &TooLargeError{limit}
	case err != nil:
		return plain.Bytes(), fmt.Errorf("its answer in zstd cannot be read: %w", err)
	}
	return plain.Bytes(), nil
}
