// Package sound finds copies of a recording, and shows which seconds of a copy were changed.
//
// A word has 64 bits that say how the spectrum moves around one moment. A sound code has two kinds.
// Checks are short words at a fixed step, and marks are long words at loud moments.
//
//  1. Signer and reader turn their samples into a [Sound] (listen.go).
//  2. The signer publishes its checks and marks in up to eight attachments ([Sound.Encode]).
//  3. The reader may send its own marks ([Sound.Marks]), and a node returns the recordings that have
//     near ones ([Index]).
//  4. The reader aligns the signed checks with its own sound (align.go), and judges each of them
//     ([Sound.Compare]). Only this step may decide what a reader is told.
//
// Using the signs of changes in band energy goes back to Haitsma and Kalker (2002), and taking words at
// landmarks to Wang (2003). docs/spec/sound.md has the format. Nothing here does I/O.
package sound

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"math/cmplx"
	"sync"
)

const (
	// Rate is the number of samples in a second.
	Rate = 8000
	// MostMinutes bounds the length of a recording.
	MostMinutes = MostParts * mostStretch

	frameSize, hop = 512, 120 // in samples
	frameSeconds   = float64(hop) / Rate
	sampleBytes    = 2
	bands, shapes  = 64, 32
	compression    = 0.4  // the exponent for a band's power
	silence        = 0.02 // a frame whose mean band is below this has no sound
)

// ErrTooLong refuses a recording of more than [MostMinutes].
var ErrTooLong = fmt.Errorf("its sound is longer than the limit of %d minutes", MostMinutes)

// Sound is the course of a recording's spectrum, which takes about half a megabyte for each minute. The
// zero value is an empty recording. It is not safe for concurrent use.
type Sound struct {
	// Delay is how many seconds after a video's first picture its container starts the first sample. It
	// is negative if the sound begins first.
	Delay float64

	rows    track
	pending []byte // the samples from the start of the next frame
	latest  *view  // is reused, since most candidates have the same stretch
}

// Write adds mono samples at [Rate], as signed little-endian numbers of 16 bits. The bytes may be
// split anywhere. The only error is [ErrTooLong].
func (s *Sound) Write(samples []byte) (int, error) {
	s.latest = nil
	s.pending = append(s.pending, samples...)
	rest := s.pending
	for ; len(rest) >= frameSize*sampleBytes; rest = rest[hop*sampleBytes:] {
		if s.rows.length() == MostMinutes*partFrames {
			s.pending = nil
			return 0, ErrTooLong
		}
		s.addFrame(rest)
	}
	s.pending = append(s.pending[:0], rest...)
	return len(samples), nil
}

// Seconds returns the length of the recording.
func (s *Sound) Seconds() float64 { return float64(s.rows.length()) * frameSeconds }

// bandOf places 300 Hz at band 0 and 3,000 Hz at band 63, on the mel scale.
func bandOf(hertz float64) float64 { return (bands - 1) * math.Log((hertz+700)/1000) / math.Log(3.7) }

func hertzOf(band float64) float64 { return 1000*math.Pow(3.7, band/(bands-1)) - 700 }

// analyser has the tables for turning samples into a frame.
type analyser struct {
	window  [frameSize]float64 // also scales the samples to between -1 and 1
	roots   [frameSize]complex128
	place   [frameSize]float64 // of each frequency among the bands, counting a spare band below the first
	cosines *[shapes + 1][bands]float32
}

var sharedAnalyser = sync.OnceValue(func() *analyser {
	a := &analyser{cosines: cosinesAt(1)}
	for i := range frameSize {
		angle := 2 * math.Pi * float64(i) / frameSize
		a.window[i] = (0.5 - 0.5*math.Cos(angle)) / (1 << 15)
		a.roots[i] = cmplx.Rect(1, -angle)
		a.place[i] = bandOf(float64(i)*Rate/frameSize) + 1
	}
	return a
})

// cosinesAt returns each row's weights for the bands of a sound whose pitch was multiplied by a factor.
func cosinesAt(pitch float64) *[shapes + 1][bands]float32 {
	var cosines [shapes + 1][bands]float32
	for b := range bands {
		at := (bandOf(hertzOf(float64(b))/pitch) + 0.5) / bands
		if at <= 0 || at >= 1 {
			continue
		}
		for v := range cosines {
			cosines[v][b] = float32(math.Cos(math.Pi*float64(v)*at) / bands)
		}
	}
	return &cosines
}

func (s *Sound) addFrame(samples []byte) {
	a := sharedAnalyser()
	spectrum := a.transform(samples)
	var power [bands + 2]float64 // with a spare band at each end
	for i := 0; a.place[i] < bands+1; i++ {
		if a.place[i] < 0 {
			continue
		}
		kilohertz := float64(i) * Rate / frameSize / 1000
		x := spectrum[i]
		weighted := (real(x)*real(x) + imag(x)*imag(x)) * kilohertz
		band := int(a.place[i])
		upper := a.place[i] - float64(band)
		power[band] += weighted * (1 - upper)
		power[band+1] += weighted * upper
	}
	var frame [bands]float32
	for b := range frame {
		frame[b] = float32(math.Exp(compression * math.Log(power[b+1])))
	}
	for v := range s.rows {
		s.rows[v] = append(s.rows[v], dot(a.cosines[v][:], frame[:]))
	}
}

// transform returns the Fourier transform of the first frame of some samples.
func (a *analyser) transform(samples []byte) (x [frameSize]complex128) {
	const unusedBits = 7 // of a position in a frame, as a uint16
	for i := range x {
		sample := int16(binary.LittleEndian.Uint16(samples[i*sampleBytes:]))
		x[bits.Reverse16(uint16(i))>>unusedBits] = complex(float64(sample)*a.window[i], 0)
	}
	for half := 1; half < frameSize; half *= 2 {
		stride := frameSize / (2 * half)
		for k := range half {
			root := a.roots[k*stride]
			for i := k; i+half < frameSize; i += 2 * half {
				turned := root * x[i+half]
				x[i], x[i+half] = x[i]+turned, x[i]-turned
			}
		}
	}
	return x
}
