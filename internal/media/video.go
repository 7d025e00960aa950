package media

import (
	"context"
	"errors"

	"mirnode/internal/media/convert"
	"mirnode/iscc"
)

// maxFrames is ten hours.
const maxFrames = convert.LongestVideo * convert.SignatureRate

func videoCode(ctx context.Context, path string) (iscc.Code, error) {
	scanned, err := convert.Open(ctx, path).Scan(ctx, convert.Pass{Signature: true})
	if err != nil {
		return iscc.Code{}, err
	}
	if scanned.Signature == nil {
		return iscc.Code{}, convert.ErrNoSignature
	}
	frames, err := ReadSignature(scanned.Signature)
	return iscc.OfFrames(frames), err
}

// The layout of a video signature as ffmpeg writes it (ISO/IEC 15938-3), in bits: a header, the segments, a flag, the
// frames. A frame ends with its values, five to a byte in base 3.
const (
	framesAt, segmentsAt, headerBits = 129, 242, 274
	segmentBits                      = 1344
	valuesAt, frameBits              = 81, 689
)

// ReadSignature returns the frames of a binary MPEG-7 video signature.
func ReadSignature(b []byte) ([]iscc.Frame, error) {
	size := 8 * int64(len(b))
	number := func(at, bits int64) (n int64) {
		for i := at; i < min(at+bits, size); i++ {
			n = n<<1 | int64(b[i/8]>>(7-i%8)&1)
		}
		return n
	}
	count, at := number(framesAt, 32), headerBits+number(segmentsAt, 32)*segmentBits+1
	if count == 0 || count > maxFrames || at+count*frameBits > size {
		return nil, errors.New("it has no pictures, or lasts more than ten hours")
	}
	frames := make([]iscc.Frame, count)
	for f := range frames {
		for i := int64(0); i < int64(len(frames[f])); i += 5 {
			for digit, five := i+4, number(at+valuesAt+i/5*8, 8); digit >= i; digit, five = digit-1, five/3 {
				frames[f][digit] = uint16(five % 3)
			}
		}
		at += frameBits
	}
	return frames, nil
}
