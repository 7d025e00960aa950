package bench

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"mirnode/iscc"
	"mirnode/protocol"
)

// This file signs the records of invented files. Their codes are random, but have the sizes of real ones.

// signedFile collects the records that an issuer signs about one file.
type signedFile struct {
	issuer   *corpusIssuer
	number   int
	at       time.Time
	dice     *rand.Rand
	typ      protocol.AssertionType
	id       string // of the assertion
	records  []protocol.Record
	firstErr error
}

// newSignedFile signs the assertion about the nth file.
func newSignedFile(issuer *corpusIssuer, n int, typ protocol.AssertionType) *signedFile {
	f := &signedFile{
		issuer: issuer, number: n, typ: typ, at: time.Now().UTC().Truncate(time.Millisecond),
		dice: rand.New(rand.NewPCG(5, uint64(n))), //nolint:gosec // the same in every run
	}
	payload := payloadAbout(n, typ, issuer.record.ID, f.at)
	signed := payload.Encode()
	f.id = protocol.AssertionID(sha256.Sum256(signed))
	_, key, signature := f.sign(signed)
	f.add(protocol.NewAssertion(signed, key, signature, metadata(n, "Photo")))
	return f
}

// signedPicture returns the records that an import makes of the nth picture.
func signedPicture(issuer *corpusIssuer, n int) ([]protocol.Record, error) {
	f := newSignedFile(issuer, n, protocol.IssuedBy)
	f.addPictureCodes()
	return f.records, f.firstErr
}

// signedDenial returns the denial of the nth file, with its codes and attachments. Of seven files, five
// are pictures, one is a video, and one is a voice message.
func signedDenial(issuer *corpusIssuer, n int) ([]protocol.Record, error) {
	f := newSignedFile(issuer, n, protocol.NotIssuedBy)
	switch n % 7 {
	case 0:
		f.addVideo()
		f.addSound(2)
	case 1:
		f.addSound(4)
	default:
		f.addPictureCodes()
		payload := protocol.DetailCodePayload{AssertionID: f.id, IssuerID: issuer.record.ID, Time: f.at, Code: f.detail()}
		f.add(protocol.NewDetailCode(f.sign(payload.Encode())))
		points := []byte{0x84, 0xf6}
		for range 48 {
			points = append(append(points, f.random(10, 256)...), 60)
		}
		f.attach("keypoints", points)
	}
	return f.records, f.firstErr
}

func (f *signedFile) sign(payload []byte) (_ []byte, key string, signature []byte) {
	return payload, f.issuer.record.Keys[0].Fingerprint, ed25519.Sign(f.issuer.key, payload)
}

func (f *signedFile) add(made protocol.Record, err error) {
	if err == nil {
		f.records = append(f.records, made)
	} else if f.firstErr == nil {
		f.firstErr = err
	}
}

// addCodes adds the code of the whole file, and those of its parts.
func (f *signedFile) addCodes(whole iscc.Code, parts protocol.FurtherCodes) {
	for _, payload := range []protocol.ContentCodePayload{{Code: whole}, {Further: &parts}} {
		payload.Artifact, payload.IssuerID = artifact(f.number), f.issuer.record.ID
		payload.Timestamp = f.at.Format(time.RFC3339Nano)
		f.add(protocol.NewContentCode(f.sign(payload.Encode())))
	}
}

func (f *signedFile) addPictureCodes() {
	codes := codesOfPicture(f.number)
	f.addCodes(codes[0], protocol.FurtherCodes{Crops: codes[1:]})
}

func (f *signedFile) addVideo() {
	codes := randomCodes(f.dice, 1+64)
	codes[0].Medium = iscc.Video
	f.addCodes(codes[0], protocol.FurtherCodes{Frames: codes[1:]})
	for n := range uint32(6) {
		times := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, 5_000+n*15_000), 120_000)
		f.attach(fmt.Sprint("frame.", n), slices.Concat(times, []byte{100, 25}, f.random(425, 40), f.detail()))
	}
}

func (f *signedFile) addSound(parts byte) {
	for n := range parts {
		marks := make([]uint64, 48)
		for i := range marks {
			marks[i] = f.dice.Uint64()
		}
		slices.Sort(marks)
		data, _ := binary.Append([]byte{n, parts, 1, 48, 0, 0}, binary.BigEndian, marks) // they have a fixed size
		f.attach(fmt.Sprint("sound.", n), append(data, f.random(1_600, 256)...))
	}
}

func (f *signedFile) attach(name string, data []byte) {
	payload := protocol.AttachmentPayload{
		AssertionID: f.id, AssertionType: f.typ, IssuerID: f.issuer.record.ID, Time: f.at, Name: name, Data: data,
	}
	f.add(protocol.NewAttachment(f.sign(payload.Encode())))
}

// detail returns a detail code of 45 by 33 cells.
func (f *signedFile) detail() []byte {
	return append([]byte{45, 33, 0x84, 0xf6, 20, 20}, f.random(45*33, 243)...)
}

// random returns so many bytes whose values are below a limit.
func (f *signedFile) random(count, limit int) []byte {
	data := make([]byte, count)
	for i := range data {
		data[i] = byte(f.dice.IntN(limit))
	}
	return data
}
