package smalljpeg

import "math/bits"

// This file decodes the coefficients of one block. Each function stores those that fit into kept.

// sixteenZeros is the number of zeros with which a symbol without a value does not end the block.
const sixteenZeros = 15

// readMean reads the first coefficient, which is stored as its difference from the previous block's.
func (s *scan) readMean(table *huffman, kept []int16) {
	if s.refines {
		if bit := s.take(1); bit == 1 && len(kept) > 0 {
			kept[0] |= 1 << s.shift
		}
		return
	}
	window := s.peek()
	next := table.find(window)
	s.at += int(next.total)
	if len(kept) > 0 {
		s.mean += next.value(window)
		kept[0] = s.mean << s.shift
	}
}

// readSequential reads the other 63 coefficients. A photograph takes most of its time here, so each
// window is used for as long as it is sure to hold another code and value, of up to 31 bits.
func (s *scan) readSequential(table *huffman, kept []int16) {
	const spareBits = 57 - 31
	window, used := s.peek(), 0
	for k := 1; k < 64; k++ {
		if used > spareBits {
			s.at += used
			window, used = s.peek(), 0
		}
		next := table.find(window)
		used += int(next.total)
		if next.size == 0 && next.zeros != sixteenZeros {
			break
		}
		k += int(next.zeros)
		if k < len(kept) {
			kept[k] = next.value(window)
		}
		window <<= next.total & 63
	}
	s.at += used
}

// readBand reads the high bits of a band (T.81, G.1.2.2), and returns the set of nonzero coefficients.
func (s *scan) readBand(table *huffman, kept []int16) (nonzero uint64) {
	if s.empty > 0 {
		s.empty--
		return 0
	}
	for k := s.first; k <= s.last; k++ {
		window := s.peek()
		next := table.find(window)
		s.at += int(next.total)
		k += int(next.zeros)
		if next.size != 0 {
			nonzero |= 1 << (k & 63)
			if k < len(kept) {
				kept[k] = next.value(window) << s.shift
			}
		} else if next.zeros != sixteenZeros {
			s.empty = 1<<next.zeros + s.take(next.zeros) - 1
			break
		}
	}
	return nonzero
}

// refineBand reads one more bit of a band (T.81, G.1.2.3), and returns the new set of nonzero
// coefficients.
//
// Each symbol leads past some zeros to a coefficient that now becomes nonzero. One bit follows for
// each coefficient on the way that was nonzero before. To keep its place in the stream, the decoder
// must therefore know which coefficients are nonzero, but needs none of their values.
func (s *scan) refineBand(table *huffman, kept []int16, nonzero uint64) uint64 {
	ahead := ^uint64(0) >> (63 - s.last) &^ (1<<s.first - 1)
	for s.empty == 0 && ahead != 0 {
		window := s.peek()
		next := table.find(window)
		s.at += int(next.total)
		if next.size == 0 && next.zeros != sixteenZeros {
			s.empty = 1<<next.zeros + s.take(next.zeros)
			break
		}
		zeros := ahead &^ nonzero
		for range next.zeros {
			zeros &= zeros - 1
		}
		target := zeros & -zeros
		passed := ahead & (target - 1)
		s.correct(kept, passed&nonzero)
		ahead &^= passed | target
		if next.size != 0 {
			nonzero |= target
			if k := bits.TrailingZeros64(target); k < len(kept) {
				kept[k] = next.value(window) << s.shift
			}
		}
	}
	if s.empty > 0 {
		s.empty--
		s.correct(kept, ahead&nonzero)
	}
	return nonzero
}

// correct reads one bit for each of a set of coefficients, which moves it further from zero.
func (s *scan) correct(kept []int16, set uint64) {
	window := s.peek()
	s.at += bits.OnesCount64(set)
	for k := bits.TrailingZeros64(set); k < len(kept); k = bits.TrailingZeros64(set) {
		sign := kept[k]>>15 | 1
		kept[k] += sign * int16(window>>63) << (s.shift & 15)
		window <<= 1
		set &= set - 1
	}
}
