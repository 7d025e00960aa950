// Package voice synthesises babble for tests: syllables with a pitch and three formants, and pauses.
package voice

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
)

// Rate is the number of samples in a second.
const Rate = 8000

// Samples are mono, and lie between -1 and 1.
type Samples []float64

// Speak returns a recording that depends only on its seed. A longer one begins like a shorter one.
func Speak(seed uint64, seconds float64) (s Samples) {
	random := rand.New(rand.NewPCG(seed, 0)) //nolint:gosec // a test must be repeatable
	for len(s) < int(seconds*Rate) {
		s = append(s, syllable(random)...)
		s = append(s, Silence(0.06*random.Float64())...)
	}
	return s.Between(0, seconds)
}

// syllable sends a gliding train of pulses through three resonators.
func syllable(random *rand.Rand) Samples {
	between := func(low, high float64) float64 { return low + (high-low)*random.Float64() }
	s := Silence(between(0.1, 0.28))
	pitch, glide := between(100, 240), between(-40, 40)
	volume := between(0.04, 0.1)
	for _, hertz := range []float64{between(300, 900), between(900, 2000), between(2000, 3000)} {
		const decay = 0.95
		sin, cos := math.Sincos(2 * math.Pi * hertz / Rate)
		var phase, last, beforeLast float64
		for i := range s {
			progress := float64(i) / float64(len(s))
			var pulse float64
			pulse, phase = math.Modf(phase + (pitch+glide*progress)/Rate)
			last, beforeLast = pulse*sin+2*decay*cos*last-decay*decay*beforeLast, last
			s[i] += last * volume * 4 * progress * (1 - progress)
		}
	}
	return s
}

// Silence returns a recording without sound.
func Silence(seconds float64) Samples { return make(Samples, int(seconds*Rate)) }

// Between returns the samples between two times, in seconds.
func (s Samples) Between(from, to float64) Samples { return s[int(from*Rate):int(to*Rate)] }

// AtSpeed plays the recording faster or slower, which also changes its pitch.
func (s Samples) AtSpeed(speed float64) (played Samples) {
	for at := 0.0; int(at)+1 < len(s); at += speed {
		_, later := math.Modf(at)
		played = append(played, s[int(at)]*(1-later)+s[int(at)+1]*later)
	}
	return played
}

// WithHiss adds white noise with a standard deviation.
func (s Samples) WithHiss(deviation float64) (noisy Samples) {
	random := rand.New(rand.NewPCG(0, 0)) //nolint:gosec // a test must be repeatable
	for _, sample := range s {
		noisy = append(noisy, sample+deviation*random.NormFloat64())
	}
	return noisy
}

// PCM returns the samples as signed little-endian numbers of 16 bits.
func (s Samples) PCM() (data []byte) {
	for _, sample := range s {
		data = binary.LittleEndian.AppendUint16(data, uint16(int16(min(max(sample, -1), 1)*math.MaxInt16)))
	}
	return data
}

// WAV returns the recording as a file.
func (s Samples) WAV() []byte {
	const format = "WAVEfmt \x10\x00\x00\x00" +
		"\x01\x00\x01\x00" + // plain samples, in one channel
		"\x40\x1f\x00\x00\x80\x3e\x00\x00" + // 8,000 samples and 16,000 bytes a second
		"\x02\x00\x10\x00" // 2 bytes and 16 bits a sample
	chunk := func(name string, content []byte) []byte {
		return append(binary.LittleEndian.AppendUint32([]byte(name), uint32(len(content))), content...)
	}
	return chunk("RIFF", append([]byte(format), chunk("data", s.PCM())...))
}
