package sound

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"mirnode/internal/base/hamming"
	"mirnode/internal/media/attachment"
)

const (
	// Attachment is the family of the attachments in which a signer publishes a sound code.
	Attachment = "sound"
	// MostParts bounds the attachments of one code, and leaves room for those of a video's frames.
	MostParts = 8

	step                   = 20 // frames from one check to the next
	partChecks, partMarks  = 200, 48
	partFrames             = partChecks * step // a minute
	mostStretch            = 16
	headerBytes, wordBytes = 6, 8
	delayUnit              = 0.01 // seconds
)

// Code is what a signer has published about one recording.
type Code struct {
	checks  []uint64
	stretch int     // the minutes in a part, and the frames that are averaged into one for the checks
	delay   float64 // as in Sound
}

// Part is the content of one attachment.
type Part struct {
	Number         int // from 0
	count, stretch int
	delay          float64
	marks, checks  []uint64
}

// Steady reports whether the recording has nothing but silence or an even tone, apart from a click.
func (s *Sound) Steady() bool { return countLoud(s.signersChecks())*s.stretch() < leastShared/2 }

func (s *Sound) stretch() int { return 1 + (s.rows.length()-1)/(MostParts*partFrames) }

func (s *Sound) signersChecks() (checks []uint64) {
	all := s.view(pace{float64(s.stretch()), 1}).checks
	for t := step / 2; t < len(all); t += step {
		checks = append(checks, all[t])
	}
	return checks
}

// Encode returns the data of up to [MostParts] attachments, each of at most 1,990 bytes. It returns nil
// for silence, for a steady tone, and for less than about two seconds of speech.
func (s *Sound) Encode() (parts [][]byte) {
	frames, stretch := s.rows.length(), s.stretch()
	checks := s.signersChecks()
	if countLoud(checks) < leastShared {
		return nil
	}
	count := (len(checks) + partChecks - 1) / partChecks
	delay := int16(min(max(math.Round(s.Delay/delayUnit), math.MinInt16), math.MaxInt16))
	for chunk := range slices.Chunk(checks, partChecks) {
		from := len(parts) * partFrames * stretch
		marks := s.rows.marks(from, min(from+partFrames*stretch, frames), signedReach, partMarks)
		part := []byte{byte(len(parts)), byte(count), byte(stretch), byte(len(marks))}
		part = binary.BigEndian.AppendUint16(part, uint16(delay))
		for _, word := range slices.Concat(marks, chunk) {
			part = binary.BigEndian.AppendUint64(part, word)
		}
		parts = append(parts, part)
	}
	return parts
}

// ParsePart reads one of the parts that [Sound.Encode] wrote. The error says what is wrong with it.
func ParsePart(data []byte) (*Part, error) {
	if len(data)%wordBytes != headerBytes {
		return nil, errors.New("the bytes are not a part of a sound code")
	}
	p := &Part{Number: int(data[0]), count: int(data[1]), stretch: int(data[2])}
	p.delay = delayUnit * float64(int16(binary.BigEndian.Uint16(data[4:])))
	marks := int(data[3])
	checks := len(data)/wordBytes - marks
	switch {
	case p.Number >= p.count || p.count > MostParts:
		return nil, fmt.Errorf("a sound code has 1 to %d parts, which are numbered from 0", MostParts)
	case p.stretch < 1 || p.stretch > mostStretch:
		return nil, fmt.Errorf("a part of a sound code covers 1 to %d minutes", mostStretch)
	case marks > partMarks || checks < 1 || checks > partChecks:
		return nil, fmt.Errorf("a part of a sound code has up to %d marks, and 1 to %d checks", partMarks, partChecks)
	case checks < partChecks && p.Number < p.count-1:
		return nil, fmt.Errorf("only the last part of a sound code can have fewer than %d checks", partChecks)
	}
	var words []uint64
	for word := range slices.Chunk(data[headerBytes:], wordBytes) {
		words = append(words, binary.BigEndian.Uint64(word))
	}
	p.marks, p.checks = words[:marks], words[marks:]
	for i, mark := range p.marks {
		// Otherwise one common sound, repeated, would give a record a high score in many searches.
		if hamming.Nearness(mark, p.marks[:i]) > 0 {
			return nil, errors.New("two marks of the sound code have nearly the same word")
		}
	}
	return p, nil
}

// CheckPart returns an error unless the data of an attachment is the part that its name says.
func CheckPart(name string, data []byte) error {
	p, err := ParsePart(data)
	if err != nil {
		return err
	}
	if want := attachment.Name(Attachment, p.Number); name != want {
		return fmt.Errorf("this part of a sound code belongs in the attachment %s", want)
	}
	return nil
}

var errIncomplete = errors.New("a part of the sound code is missing, or belongs to another code")

// Parse reads all the parts that [Sound.Encode] wrote, in their order. The error says what is wrong.
func Parse(parts [][]byte) (*Code, error) {
	if len(parts) == 0 {
		return nil, errIncomplete
	}
	c := new(Code)
	for i, data := range parts {
		p, err := ParsePart(data)
		if err != nil {
			return nil, err
		}
		if p.Number != i || p.count != len(parts) || i > 0 && p.stretch != c.stretch {
			return nil, errIncomplete
		}
		c.stretch = p.stretch
		c.delay = p.delay
		c.checks = append(c.checks, p.checks...)
	}
	return c, nil
}
