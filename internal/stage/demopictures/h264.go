package demopictures

import (
	"bytes"
	"image"
	"image/color"
	"math/bits"
)

// This file writes the simplest H.264 that players accept, so that the demo needs no encoder. Each
// macroblock is either stored as it is (I_PCM), or skipped because it has not changed. No sample is
// zero, so nothing needs escaping. The comments use the names of ITU-T H.264, section 7.3.

const macroblockSide = 16

// profile is Constrained Baseline at level 3.
var profile = []byte{66, 0xc0, 30}

// unit is a NAL unit that is being written.
type unit struct {
	data []byte
	free int // bits in the last byte
}

// fixed writes a value with a number of bits.
func (u *unit) fixed(count, value int) {
	for bit := count - 1; bit >= 0; bit-- {
		if u.free == 0 {
			u.data = append(u.data, 0)
			u.free = 8
		}
		u.free--
		u.data[len(u.data)-1] |= byte(value >> bit & 1 << u.free)
	}
}

// golomb writes values as Exp-Golomb codes.
func (u *unit) golomb(values ...int) {
	for _, value := range values {
		u.fixed(2*bits.Len(uint(value+1))-1, value+1)
	}
}

func (u *unit) end() []byte {
	u.fixed(1, 1)
	return u.data
}

func sequenceParameters() []byte {
	u := unit{data: append([]byte{0x67}, profile...)}
	u.golomb(0, 4, 2, 1) // its ID, eight bits for frame_num, pic_order_cnt_type, one reference frame
	u.fixed(1, 0)        // no gaps in frame_num
	u.golomb(clipBounds.Dx()/macroblockSide-1, clipBounds.Dy()/macroblockSide-1)
	u.fixed(4, 0b1100) // frame_mbs_only, direct_8x8_inference, no cropping, no VUI
	return u.end()
}

// pictureParameters chooses CAVLC, and lets a slice turn off the deblocking filter.
var pictureParameters = []byte{0x68, 0xce, 0x3c, 0x80}

// slice returns frame n. Only the first is a key frame.
func (c Clip) slice(n int) []byte {
	const pcmInKeyFrame, pcmElsewhere = 25, 30 // mb_type
	u := sliceHeader(n)
	skipped := 0
	for y := 0; y < clipBounds.Dy(); y += macroblockSide {
		for x := 0; x < clipBounds.Dx(); x += macroblockSide {
			switch {
			case n == 0:
				u.golomb(pcmInKeyFrame)
			case sameMacroblock(c[n-1], c[n], x, y):
				skipped++
				continue
			default:
				u.golomb(skipped, pcmElsewhere)
				skipped = 0
			}
			u = unit{data: append(u.data, samples(c[n], x, y)...)}
		}
	}
	if skipped > 0 {
		u.golomb(skipped)
	}
	return u.end()
}

func sliceHeader(n int) (u unit) {
	if n == 0 {
		u.fixed(8, 0x65)
		u.golomb(0, 7, 0) // the first macroblock, an I slice, the ID of the parameters
		u.fixed(8, 0)     // frame_num
		u.golomb(0)       // idr_pic_id
		u.fixed(2, 0)     // the usual marking of references
	} else {
		u.fixed(8, 0x41)
		u.golomb(0, 5, 0) // likewise, for a P slice
		u.fixed(8, n)
		u.fixed(3, 0) // the usual number, order and marking of references
	}
	u.golomb(0, 1) // slice_qp_delta, no deblocking
	return u
}

func sameMacroblock(a, b *image.RGBA, left, top int) bool {
	for y := range macroblockSide {
		from, to := a.PixOffset(left, top+y), a.PixOffset(left+macroblockSide, top+y)
		if !bytes.Equal(a.Pix[from:to], b.Pix[from:to]) {
			return false
		}
	}
	return true
}

// samples returns a macroblock as Y'CbCr 4:2:0, in the limited range of video.
func samples(frame *image.RGBA, left, top int) []byte {
	var planes [3][]byte
	for y := range macroblockSide {
		for x := range macroblockSide {
			pixel := frame.RGBAAt(left+x, top+y)
			luma, blue, red := color.RGBToYCbCr(pixel.R, pixel.G, pixel.B)
			planes[0] = append(planes[0], byte(16+int(luma)*219/255))
			if x%2 == 0 && y%2 == 0 {
				planes[1] = append(planes[1], byte(16+int(blue)*224/255))
				planes[2] = append(planes[2], byte(16+int(red)*224/255))
			}
		}
	}
	return bytes.Join(planes[:], nil)
}
