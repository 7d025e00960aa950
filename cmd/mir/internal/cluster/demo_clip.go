package cluster

import (
	"context"
	"image"
	"math"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/media/footage"
	"mirnode/internal/media/likeness"
	"mirnode/internal/signing"
	"mirnode/internal/stage/demopictures"
	"mirnode/iscc"
	"mirnode/protocol"
)

// The demo's videos, by their paths in the cluster's folder.
const (
	speechFile      = "speech.mp4"
	fakedSpeechFile = examplesFolder + "/4-faked-video.mp4"
)

// clipCodes are the codes of a drawn video. They are made from its frames, so the demo needs no ffmpeg.
type clipCodes struct {
	keyFrames []iscc.Code
	attached  [][]byte
}

// drawClip writes a video and a fake of it, and returns the codes of the genuine one.
func (d *demo) drawClip() (clipCodes, error) {
	genuine, fake := demopictures.Speech()
	for name, clip := range map[string]demopictures.Clip{speechFile: genuine, fakedSpeechFile: fake} {
		if err := atomicfile.WriteFile(d.picturePath(name), clip.MP4(), 0o600); err != nil {
			return clipCodes{}, err
		}
	}
	return codesOf(genuine)
}

// signClip claims the genuine video, and publishes its codes.
func (d *demo) signClip(ctx context.Context, issuer demoPublisher) error {
	signed, err := d.assert(ctx, issuer, speechFile, "video/mp4", protocol.IssuedBy, "Our CFO warns of fraud")
	if err != nil {
		return err
	}
	plan := signing.Plan{MediaType: "video/mp4", Type: signed.kind, Consent: demoConsent}
	return d.addCodes(ctx, issuer, signed, plan, signing.OfFrames(d.clip.keyFrames, d.clip.attached))
}

func codesOf(clip demopictures.Clip) (clipCodes, error) {
	size := clip[0].Rect.Size()
	var film likeness.Film
	outline := footage.Outline{Aspect: float64(size.X) / float64(size.Y)}
	squares := clip.Grey(image.Pt(likeness.FrameSide, likeness.FrameSide))
	for n := 0; n < len(squares); n += demopictures.FramesPerSecond / likeness.FramesPerSecond {
		film.Add(squares[n])
		outline.Add(squares[n])
	}
	source := func(moments []float64, reach float64, _ image.Point, take func(float64, *image.Gray)) error {
		for n, frame := range clip.Grey(size) {
			seconds := float64(n) / demopictures.FramesPerSecond
			if slices.ContainsFunc(moments, func(moment float64) bool { return math.Abs(moment-seconds) <= reach }) {
				take(seconds, frame)
			}
		}
		return nil
	}
	attached, err := footage.Encode(&outline, source)
	return clipCodes{film.KeyFrames(outline.Aspect), attached}, err
}

// awaitClip waits until the reader's node can find and compare copies of the video.
func (d *demo) awaitClip(ctx context.Context) error {
	node := d.readerNode()
	return d.await(ctx, node.Domain+" does not find copies of a video", func(ctx context.Context) (bool, error) {
		codes := client.Codes{Frames: iscc.Strings(d.clip.keyFrames)}
		found, err := d.at(node).LookUpAlike(ctx, codes, client.Filter{}, "")
		if err != nil {
			return false, err
		}
		return slices.ContainsFunc(found.Matches, func(m client.Match) bool {
			return len(m.Attachments) >= len(d.clip.attached)
		}), nil
	})
}
