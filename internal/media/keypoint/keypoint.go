// Package keypoint finds a signed picture in a crop, a collage or a screenshot.
//
// A keypoint is a light or dark blob. Its word has 64 bits that describe the patch around it, and
// hardly changes when the picture is scaled or compressed.
//
//  1. A signer publishes up to 48 keypoints beside a picture's detail code ([Encode]).
//  2. A reader sends the words of up to 128 keypoints ([Copy.Words]). It keeps their positions,
//     which would sketch its picture.
//  3. A node returns the pictures that have several near words ([Index]).
//  4. The reader looks for a scale and a shift on which six keypoints agree, and compares the detail
//     code in that place ([Copy.Compare]).
//
// Keypoints show only that two pictures share a part. Cards from one template match, and a genuine
// photograph matches the forgery that was made from it, so only step 4 may decide what a reader is told.
//
// docs/spec/protocol.md has the format. api/pages/js/keypoint takes the same steps, so change both
// together. Nothing here does I/O.
package keypoint

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"math"
	"math/bits"
	"slices"

	"mirnode/internal/base/hamming"
)

// Attachment is the name of the attachment in which a signer publishes keypoints.
const Attachment = "keypoints"

const (
	// A signer publishes between leastSigned and mostSigned keypoints. With fewer, even an honest copy
	// would often lack enough that agree.
	leastSigned, mostSigned = 12, 48
	// signedSize is the least size of those keypoints, so that a smaller copy still shows them.
	signedSize = 2.8
	// mostAsked bounds the words that a reader sends.
	mostAsked = 128

	// workingSide is the square root of the area to which every picture is scaled, in pixels.
	workingSide = 320.0
	// mostAspect bounds the longer side of a picture, as a multiple of the shorter one.
	mostAspect = 12

	headerBytes, wordBytes, pointBytes = 2, 8, 11

	// mirrorBits are the bits of a word that a mirror inverts: the odd horizontal frequencies.
	mirrorBits = 0xaaaaaaaaaaaaaaaa
)

// point is a keypoint. Its position and size are in pixels of the working picture.
type point struct {
	x, y, size float64
	word       uint64
}

// Set has the keypoints of one picture. It must not be changed.
type Set struct {
	width, height float64 // of the working picture
	points        []point
}

func newSet(aspect float64) *Set {
	return &Set{width: workingSide * math.Sqrt(aspect), height: workingSide / math.Sqrt(aspect)}
}

func distance(a, b uint64) int { return bits.OnesCount64(a ^ b) }

func isNear(a, b uint64) bool { return distance(a, b) <= hamming.Radius }

// Encode returns the keypoints that a signer publishes, in at most 530 bytes. The picture must have its
// borders. The result is nil if the picture is too small, too long or too plain.
func Encode(picture *image.Gray) []byte {
	set, blobs := detect(picture)
	blobs = slices.DeleteFunc(blobs, func(b blob) bool { return b.size < signedSize })
	points := choose(blobs, mostSigned, true)
	if len(points) < leastSigned {
		return nil
	}
	data := binary.BigEndian.AppendUint16(nil, uint16(32768.5+4096*math.Log(set.width/set.height)))
	for _, p := range points {
		data = binary.BigEndian.AppendUint64(data, p.word)
		data = append(data, byte(255*p.x/set.width+0.5), byte(255*p.y/set.height+0.5), byte(32*math.Log2(p.size)+0.5))
	}
	return data
}

// Parse reads what [Encode] wrote. The error says what is wrong with the bytes.
func Parse(data []byte) (*Set, error) {
	count := (len(data) - headerBytes) / pointBytes
	if count < leastSigned || count > mostSigned || len(data) != headerBytes+count*pointBytes {
		return nil, fmt.Errorf("the bytes are not %d to %d keypoints", leastSigned, mostSigned)
	}
	aspect := math.Exp((float64(binary.BigEndian.Uint16(data)) - 32768) / 4096)
	if max(aspect, 1/aspect) > mostAspect {
		return nil, errors.New("the picture of the keypoints is too long and narrow")
	}
	set := newSet(aspect)
	for b := range slices.Chunk(data[headerBytes:], pointBytes) {
		p := point{
			word: binary.BigEndian.Uint64(b), size: math.Exp2(float64(b[10]) / 32),
			x: float64(b[8]) * set.width / 255, y: float64(b[9]) * set.height / 255,
		}
		// Otherwise one common shape, repeated, would make a record a candidate in every search.
		if repeats(set.points, p.word) {
			return nil, errors.New("two of the keypoints have nearly the same word")
		}
		set.points = append(set.points, p)
	}
	return set, nil
}

func repeats(points []point, word uint64) bool {
	return slices.ContainsFunc(points, func(p point) bool { return isNear(p.word, word) })
}

// words returns the distinct words in ascending order, which says nothing about their positions.
func (s *Set) words() []uint64 {
	words := make([]uint64, len(s.points))
	for i, p := range s.points {
		words[i] = p.word
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// FormatWords returns a reader's words as a request has them: big-endian, in base64url.
func FormatWords(words []uint64) string {
	var data []byte
	for _, word := range words {
		data = binary.BigEndian.AppendUint64(data, word)
	}
	return base64.RawURLEncoding.EncodeToString(data)
}

// ParseWords reads what [FormatWords] wrote, and refuses more than 128 words.
func ParseWords(text string) (words []uint64, _ error) {
	data, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(data)%wordBytes != 0 || len(data) > mostAsked*wordBytes {
		return nil, fmt.Errorf("expected up to %d words of %d bytes in base64url without padding", mostAsked, wordBytes)
	}
	for word := range slices.Chunk(data, wordBytes) {
		words = append(words, binary.BigEndian.Uint64(word))
	}
	return words, nil
}
